/** Simulated runs whose trace would outgrow the heap. `lag.test.ts` has the same test for TCP. */
import { existsSync, writeFileSync } from 'node:fs';
import { expect } from 'chai';
import { afterEach, beforeEach, describe } from 'mocha';
import { EXIT } from '../../../pkg/cli/shell/exit-codes.ts';
import { everyNth, long } from '../../support/effort.ts';
import { ProcessWorkspace } from '../../support/processes/lab-process.ts';

const EVENTS = {
  numbers: 'n',
  strings: '`${n}`.padEnd(200)',
  'lists of objects': 'Array.from({ length: 200 }, (_, i) => ({ i, n }))',
  'wide characters': '`${n} → `.repeat(600)',
  pairs: 'Array.from({ length: 50 }, (_, i) => [i % 10, n % 10])',
  'very long lists': 'Array.from({ length: 20_000 }, (_, i) => ({ i, n }))',
};

describe('a run with a small heap', () => {
  let bench: ProcessWorkspace;
  beforeEach(() => void (bench = new ProcessWorkspace()));
  afterEach(() => bench.clear());

  async function emit(event: string, forMs: number, flags = '') {
    writeFileSync(
      bench.path('emitter.mjs'),
      `export default {
        state: () => ({ ticks: 0 }),
        start(node) { node.after(1, 'tick'); },
        timer(node) { const n = ++node.state.ticks; node.emit('tick', ${event}); node.after(1, 'tick'); },
        checks: { emitted: ({ facts }) => facts.length > 0 },
      };`,
    );
    const file = bench.experiment('emitter.yaml', {
      experiment: 'protocol',
      engine: 'sim',
      protocol: { file: './emitter.mjs', forMs },
      nodes: { count: 5 },
    });
    const env = { NODE_OPTIONS: `--max-old-space-size=128 ${flags}` };
    const command = bench.lab('run', [file, '--json', '--out', 'run'], { env });
    const { code } = await command.end();
    expect(existsSync(bench.path('run/report.html')), command.transcript()).to.equal(true);
    return { code, cause: (await command.result()).cause };
  }

  for (const [row, [name, event]] of Object.entries(EVENTS).entries()) {
    everyNth(6, row + 3)(
      `ends in time to check and report the ${name} that it emitted`,
      async () => {
        const { code, cause } = await emit(event, 100_000);
        expect(code).to.equal(EXIT.unknown);
        expect(cause).to.include('--max-old-space-size=256');
      },
    );
  }

  long('knows its limit if V8 reserves more space for young objects', async () => {
    const { code, cause } = await emit(EVENTS.strings, 100_000, '--max-semi-space-size=64');
    expect(code).to.equal(EXIT.unknown);
    expect(cause).to.include('--max-old-space-size=256');
  });

  long('passes if its events fit', async () => {
    const members =
      "Array.from({ length: 20 }, (_, i) => ({ sequenceNumber: i, lastHeartbeatTime: n, memberStatus: 'alive' }))";
    expect((await emit(members, 3300)).code).to.equal(EXIT.pass);
  });
});
