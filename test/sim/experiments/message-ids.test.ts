/** In a full trace, every receive record must identify its send record, whatever faults occur in between. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { loadConfig } from '../../../pkg/config/load.ts';
import type { TraceRecord } from '../../../pkg/trace/record.ts';
import { expectReceivesMatchSends } from '../../support/network/links.ts';
import { faultOf } from '../../support/experiments/repeated-faults.ts';
import { simulateResult } from '../../support/experiments/simulate-result.ts';

const CASES: Readonly<Record<string, object>> = {
  'lost, duplicated, delayed, and reordered': {
    network: { delayMs: { mean: 5 }, loss: 0.2, duplicate: 0.3, reorder: 0.3 },
  },
  'in flight while both endpoints restart': {
    network: { delayMs: 40, duplicate: 0.2 },
    faults: {
      schedule: [
        faultOf('restart', { node: 'n1', atMs: 50, forMs: 0.2 }),
        faultOf('restart', { node: 'n2', atMs: 51, forMs: 30 }),
        faultOf('restart', { node: 'n1', atMs: 120, forMs: 5 }),
      ],
    },
  },
  'queued for a paused node while their sender restarts': {
    faults: {
      schedule: [
        faultOf('pause', { node: 'n3', atMs: 2, forMs: 100 }),
        faultOf('restart', { node: 'n1', atMs: 20, forMs: 10 }),
      ],
    },
  },
};

async function recordsOf(fields: object, seed: number): Promise<readonly TraceRecord[]> {
  const text = JSON.stringify({
    experiment: 'gossip',
    engine: 'sim',
    nodes: { count: 5 },
    gossip: { messages: { count: 30, perSecond: 100 } },
    membership: {},
    forMs: 1500,
    trace: { level: 'full' },
    ...fields,
  });
  return (await simulateResult(loadConfig({ file: 'test.yaml', text }), seed)).records;
}

const total = (records: readonly TraceRecord[], field: string): number =>
  records
    .filter(({ kind }) => kind === 'counts')
    .reduce((sum, counts) => sum + Number(counts[field]), 0);

describe('message IDs', () => {
  for (const [name, fields] of Object.entries(CASES)) {
    it(`link each "receive" record to its "send" record when messages are ${name}`, async () => {
      for (const seed of [1, 2, 3]) {
        const records = await recordsOf(fields, seed);
        expect(expectReceivesMatchSends(records).received).to.be.above(100);
      }
    });
  }

  it('account for every counted message, including those that arrive after the run ends', async () => {
    const records = await recordsOf(CASES['lost, duplicated, delayed, and reordered'] ?? {}, 4);
    const { sent, received } = expectReceivesMatchSends(records);
    expect(received).to.equal(total(records, 'received'));
    expect(sent).to.equal(total(records, 'sent') - total(records, 'droppedByFault'));
    const runMs = records.find(({ kind }) => kind === 'end')?.['runMs'];
    const late = records.filter(({ kind, over }) => kind === 'receive' && over === true);
    expect(late.length).to.be.above(0);
    for (const { at } of late) expect(at).to.be.at.least(Number(runMs));
  });
});
