import { expect } from 'chai';
import { describe, it } from 'mocha';
import { LabError } from '../../../../pkg/core/errors.ts';
import { collectParts, type ShardResult } from '../../../../pkg/lab/shards/shard-results.ts';
import { parseShard, shardText } from '../../../../pkg/lab/shards/shard.ts';
import { expectMentions, type Mention } from '../../../support/facts.ts';

/** Fakes reading a shard. The folder's name describes its contents, as in `3/8` or `3/8 lacks 2`. */
function read(folder: string): ShardResult {
  const [text = '', missing = '0'] = folder.split(' lacks ');
  const shard = parseShard(text);
  if (shard === undefined) throw new LabError('ERR_PARTS', 'is no part');
  return { shard, missing: Number(missing) };
}

function problems(...folders: readonly string[]): readonly string[] {
  try {
    collectParts(folders, read);
    return [];
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    expect(error.code).to.equal('ERR_PARTS');
    return error.message.split('\n  ').slice(1);
  }
}

/** Asserts that the error has one line per problem, in order, and that each line mentions the expected values. */
function expectProblems(
  folders: readonly string[],
  ...want: readonly (readonly [Mention, ...Mention[]])[]
): void {
  const found = problems(...folders);
  expect(found).to.have.length(want.length);
  for (const [i, told] of want.entries()) expectMentions(found[i] ?? '', ...told);
}

describe('collectParts', () => {
  it('returns the shards in order', () => {
    const parts = collectParts(['2/3', '3/3', '1/3'], read);
    expect(parts.map(({ shard }) => shardText(shard))).to.deep.equal(['1/3', '2/3', '3/3']);
    expect(problems('1/1')).to.deep.equal([]);
  });

  it('reports every missing, duplicate, invalid, or unfinished shard', () => {
    expectProblems(
      ['1/5', 'log', '3/5 lacks 2', '1/5'],
      ['log', 'is no part'],
      ['3/5 lacks 2', 'part 3/5', 2],
      ['1/5, 1/5'],
      [5, 2, 4],
    );
  });

  it('rejects shards that disagree on the total number of shards', () => {
    expectProblems(['1/2', '2/2', '1/1', '3/4'], ['1/2', '2/2'], ['1/1'], ['3/4']);
  });
});
