/** The `twins` Byzantine strategy with real processes. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run } from '../../../pkg/lab/index.ts';
import { temporaryFolders } from '../../support/temporary.ts';

/** Every node broadcasts its input, and decides on whatever n1 told it. */
const BELIEVE = `export default {
  start: (node) => node.broadcast(node.input),
  message(node, input, from) { if (from === 'n1') node.decide(input); },
};`;

describe('the twins strategy over TCP', () => {
  const folder = temporaryFolders();

  it('connects each side of the partition to a different copy of the Byzantine node', async () => {
    const baseFolder = folder();
    writeFileSync(join(baseFolder, 'believe.mjs'), BELIEVE);
    const { nodes } = await run(
      {
        experiment: 'protocol',
        protocol: { file: './believe.mjs', f: 1 },
        nodes: { inputs: ['x', 'y', 'y', 'y'] },
        faults: {
          liars: { nodes: ['n1'], strategy: 'twins' },
          schedule: [{ fault: 'twins', nodes: ['n2'], atMs: 0, forMs: 20_000, hold: false }],
        },
      },
      { engine: 'tcp', seed: 1, baseFolder },
    );
    expect(nodes.slice(1).map(({ decision }) => decision)).to.deep.equal(['y', 'x', 'x']);
  });
});
