/** However a run ends and whatever fault it has, lag can make its verdict `unknown`, but never wrong. */
import { join } from 'node:path';
import { expect } from 'chai';
import { after, describe, it } from 'mocha';
import { run } from '../../../pkg/lab/index.ts';
import { quickOrLong } from '../../support/effort.ts';
import { ProcessWorkspace } from '../../support/processes/lab-process.ts';
import { REPO_ROOT } from '../../support/repository.ts';

const fixture = (name: string) => join(REPO_ROOT, 'test/fixtures/lag', name);
const BUSY = { NODE_OPTIONS: `--require ${JSON.stringify(fixture('busy.cjs'))}`, LAG_MS: '20' };

const requests = [{ atMs: 1600, node: 'n2', name: 'ping' }];
const ENDINGS = {
  forMs: { forMs: 1500 },
  settleMs: { settleMs: 700 },
  decisions: {},
  responses: { requests },
  answerMs: { requests, answerMs: 1000 },
};

const during = { nodes: ['n1'], atMs: 800, forMs: 300 };
const FAULTS = [
  undefined,
  { fault: 'crash', nodes: ['n1'], atMs: 800 },
  ...['restart', 'pause', 'burn', 'partition'].map((fault) => ({ fault, ...during })),
  ...['loss', 'duplicate', 'reorder'].map((fault) => ({ fault, share: 0.9, ...during })),
  { fault: 'delay', ms: 2000, ...during },
  { fault: 'cut', edges: [['n1', 'n2']], atMs: 800, forMs: 300 },
  { fault: 'clock', nodes: ['n1'], atMs: 800, ms: 500 },
];

describe('a TCP run compared with the simulator', () => {
  const bench = new ProcessWorkspace();
  after(() => bench.clear());

  const cases = Object.entries(ENDINGS).flatMap(([ending, fields]) =>
    FAULTS.flatMap((fault) => [false, true].map((bug) => ({ ending, fields, fault, bug }))),
  );
  for (const [i, { ending, fields, fault, bug }] of cases.entries()) {
    if (i % quickOrLong(cases.length, 1) !== quickOrLong(77, 0)) continue;
    it(`never contradicts it for a ${bug ? 'broken' : 'correct'} protocol that ends by ${ending}, with ${fault?.fault ?? 'no'} faults`, async () => {
      const file = bench.experiment(`${i}.yaml`, {
        experiment: 'protocol',
        protocol: {
          file: fixture('copy.mjs'),
          f: 1,
          settings: { bug, decides: ending === 'decisions' },
          ...fields,
        },
        nodes: { count: 2 },
        network: { delayMs: 5 },
        faults: { schedule: fault === undefined ? [] : [fault] },
      });
      const { verdict: expected } = await run(file, { engine: 'sim' });
      expect(expected).to.equal(bug ? 'fail' : 'pass');
      for (const [name, env] of Object.entries({ quiet: {}, busy: BUSY })) {
        const out = bench.path(`${i}-${name}`);
        const { verdict, checks } = await bench
          .lab('run', [file, '--json', '--out', out], { env })
          .result();
        const details = checks.map(({ detail }) => detail).join('\n');
        if (name === 'busy' && verdict === 'unknown')
          expect(details).to.match(/sim command|--engine sim/);
        else expect(verdict, details).to.equal(expected);
      }
    });
  }
});
