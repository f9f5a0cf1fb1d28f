/** Nodes that use `async` and `await` get the same verdict in virtual time and as real processes. */
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { shellWords } from '../../support/documents.ts';
import { long } from '../../support/effort.ts';
import { maelstromIn } from '../../support/maelstrom/command.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const maelstrom = maelstromIn(temporaryFolders());

const ECHO = '-w echo --node-count 1 --time-limit 0.5 --rate 20';
const IDS = '-w unique-ids --node-count 2 --concurrency 4n --time-limit 1 --rate 200';
const COUNTER = '-w g-counter --node-count 3 --time-limit 2 --rate 100 --recovery-time 1';
const BROADCAST =
  '-w broadcast --node-count 3 --time-limit 3 --rate 50 --nemesis partition --nemesis-interval 1 --recovery-time 2';
const STORE = '-w lin-kv --node-count 2 --concurrency 2n --time-limit 3 --rate 100';

/** Each program with its options and, if it's buggy, a pattern that the failure explanation must match. */
const NODES: readonly (readonly [string, string, RegExp?])[] = [
  ['echo-after-timeout.mjs', ECHO],
  ['ids-from-oracle.mjs', IDS],
  ['../../../examples/glomers/counter.mjs', COUNTER],
  ['broadcast-with-retries.mjs', BROADCAST],
  ['kv-proxy.mjs', STORE],
  ['echo-catching-late.mjs', ECHO, /RpcError: key does not exist/],
  ['ids-with-race.mjs', IDS, /generated the ID "n\d-\d+" twice/],
  ['counter-without-cas.mjs', COUNTER, /An update was lost in lin-kv/],
  ['broadcast-without-retries.mjs', BROADCAST, /The value \d+ was lost/],
  ['kv-with-cache.mjs', STORE, /could only have been/],
];

describe('a node that uses async and await', () => {
  for (const [file, options, explanation] of NODES) {
    const expectVerdict = async (...engine: readonly string[]): Promise<void> => {
      const bin = join(REPO_ROOT, 'test/fixtures/glomers', file);
      const args = ['test', '--seed', '1', '--bin', bin, ...engine, ...shellWords(options)];
      const { code, stdout, stderr } = await maelstrom(args);
      expect(code, stdout + stderr).to.equal(explanation === undefined ? 0 : 1);
      if (explanation !== undefined) expect(stdout).to.match(explanation);
    };
    const title = `${explanation === undefined ? 'passes' : 'fails'} with ${file}`;
    it(`${title} in virtual time`, () => expectVerdict('--engine', 'sim'));
    (options === ECHO ? it : long)(`${title} as a process`, () => expectVerdict());
  }
});
