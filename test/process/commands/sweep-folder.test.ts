/** What happens to a sweep's folder when a command uses it again. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { expect } from 'chai';
import { afterEach, beforeEach, describe, it } from 'mocha';
import { ProcessWorkspace } from '../../support/processes/lab-process.ts';

const SWEEP = {
  experiment: 'agreement',
  engine: 'sim',
  seed: 1,
  nodes: { count: 3 },
  agreement: { model: 'async-crash', f: 1 },
  sweep: { 'nodes.count': [3, 5], repeat: 2 },
};

describe("a sweep's folder", () => {
  let bench: ProcessWorkspace;
  beforeEach(() => {
    bench = new ProcessWorkspace();
  });
  afterEach(() => bench.clear());

  async function sweep(...args: string[]): Promise<number | null> {
    const file = bench.experiment('a.yaml', SWEEP);
    return (await bench.lab('run', [file, '--out', 'out', ...args]).end()).code;
  }

  it('keeps its exported figures only until the results change', async () => {
    await sweep();
    await bench.lab('murmuration', ['report', 'out', '--to', 'svg']).end();
    const figure = bench.path('out/figures/1-lines.svg');
    await sweep();
    expect(existsSync(figure)).to.equal(true);
    await sweep('--set', 'sweep.repeat=3');
    expect(existsSync(figure)).to.equal(false);
  });

  it('accepts another sweep only if it has no runs', async () => {
    await sweep();
    expect(await sweep('--set', 'network.delayMs=5')).to.equal(65);
    const journal = bench.path('out/runs.jsonl');
    writeFileSync(journal, readFileSync(journal, 'utf8').replace(/\n.*/s, '\n'));
    expect(await sweep('--set', 'network.delayMs=5')).to.equal(0);
  });
});
