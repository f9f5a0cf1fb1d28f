import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { main } from '../../../../../pkg/cli/main.ts';
import { captured } from '../../../../support/processes/capture.ts';
import { temporaryFolders } from '../../../../support/temporary.ts';

const COUNTER = `export default {
  state: () => ({ sent: 0, got: 0 }),
  start: (node) => node.after(10, 'tick'),
  timer(node) {
    node.broadcast(++node.state.sent);
    if (node.state.sent < 40) node.after(10, 'tick');
  },
  message: (node) => void node.state.got++,
  checks: { counted: ({ nodes }) => nodes.every(({ state }) => state.got === 40) },
};`;

describe("a long failure's steps", () => {
  const folder = temporaryFolders();

  for (const [fault, text] of [
    ['loss', '(lost)'],
    ['duplicate', '(duplicate)'],
  ])
    it(`include an early ${fault} @slow`, async () => {
      const here = folder();
      const experiment = {
        experiment: 'protocol',
        engine: 'sim',
        seed: 1,
        nodes: { count: 2 },
        protocol: { file: 'counter.mjs', forMs: 500 },
        faults: { schedule: [{ fault, share: 0.9, nodes: ['n1'], atMs: 25, forMs: 10 }] },
      };
      writeFileSync(join(here, 'counter.mjs'), COUNTER);
      writeFileSync(join(here, 'a.yaml'), JSON.stringify(experiment));
      const { out, err } = await captured(() =>
        main('murmuration', ['run', join(here, 'a.yaml'), '--out', join(here, 'out')]),
      );
      expect(out, err).to.include(text);
    });
});
