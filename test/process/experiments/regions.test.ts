/** Measures the message delays between regions, in the simulator and over TCP. */
import { rmSync, writeFileSync } from 'node:fs';
import { expect } from 'chai';
import { afterEach, beforeEach, describe, it } from 'mocha';
import { run } from '../../../pkg/lab/index.ts';
import { ProcessWorkspace, readTrace } from '../../support/processes/lab-process.ts';

const TABLE = `from;a;b;c
a;900;300;600
b;0;900;0
c;300;600;900
`;

/** The delays in `TABLE`, listed by link. They differ enough to be distinguishable even on a busy machine. */
const LINKS = [
  ['n1', 'n2', 300],
  ['n1', 'n3', 600],
  ['n2', 'n1', 0],
  ['n2', 'n3', 0],
  ['n3', 'n1', 300],
  ['n3', 'n2', 600],
] as const;

describe('messages between regions', () => {
  let bench: ProcessWorkspace;
  beforeEach(() => {
    bench = new ProcessWorkspace();
  });
  afterEach(() => bench.clear());

  async function pass(file: string, out: string): Promise<void> {
    const { verdict, cause } = await run(file, { out: bench.path(out) });
    expect(verdict, cause).to.equal('pass');
  }

  /** Returns the latency, in milliseconds, of each message from `sender` to `receiver`. */
  function times(out: string, sender: string, receiver: string): readonly number[] {
    const records = readTrace(bench.path(out));
    const came = records.filter(
      ({ kind, node, from }) => kind === 'receive' && node === receiver && from === sender,
    );
    return records
      .filter(({ kind, node, to }) => kind === 'send' && node === sender && to === receiver)
      .flatMap((sent) => came.filter(({ id }) => id === sent['id']).map(({ at }) => at - sent.at));
  }

  for (const engine of ['sim', 'tcp']) {
    it(`are delayed by the latencies in the CSV file (${engine})`, async () => {
      writeFileSync(bench.path('latencies.csv'), TABLE);
      const experiment = {
        experiment: 'agreement',
        engine,
        seed: 1,
        nodes: { inputs: [0, 1, 5] },
        agreement: { f: 0, stop: 'rounds', epsilon: 0.1 },
        network: { delayMs: { regions: 'latencies.csv' } },
        trace: { level: 'full' },
      };
      await pass(bench.experiment('regions.yaml', experiment), 'out');
      for (const [from, to, ms] of LINKS) {
        // Allow a message to appear up to 5 ms early, because the processes' clocks are aligned only to within about a
        // millisecond.
        const shortest = Math.min(...times('out', from, to));
        expect(shortest, `${from} to ${to}`).to.be.within(ms - 5, ms + 250);
      }
    });
  }

  it('keep the same delays in a rerun of the saved config.yaml, even if the CSV file has been deleted', async () => {
    writeFileSync(bench.path('latencies.csv'), TABLE);
    const experiment = {
      experiment: 'gossip',
      engine: 'sim',
      nodes: { count: 5 },
      gossip: { messages: { count: 3 } },
      network: { delayMs: { regions: { file: 'latencies.csv' }, jitter: 0.2 } },
      trace: { level: 'full' },
    };
    await pass(bench.experiment('regions.yaml', experiment), 'out');
    rmSync(bench.path('latencies.csv'));
    await pass(bench.path('out/config.yaml'), 'again');
    expect(readTrace(bench.path('again'))).to.deep.equal(readTrace(bench.path('out')));
  });
});
