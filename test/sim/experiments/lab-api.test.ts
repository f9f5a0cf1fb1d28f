/** `run` of `murmuration/lab`, in the simulator. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { errorText } from '../../../pkg/core/errors.ts';
import { loadConfig } from '../../../pkg/config/load.ts';
import { ConfigError, LabError, run, type ExperimentInput } from '../../../pkg/lab/index.ts';
import { expectRefusal } from '../../support/experiments/refusal.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const FIVE = {
  experiment: 'agreement',
  engine: 'sim',
  nodes: { inputs: [0, 0.25, 0.5, 0.75, 1] },
  agreement: { f: 1, epsilon: 0.01 },
} as const satisfies ExperimentInput;

/** A day in virtual time, which takes minutes. */
const ENDLESS = {
  experiment: 'gossip',
  engine: 'sim',
  nodes: { count: 5 },
  membership: {},
  forMs: 86_000_000,
  master: { runMs: 86_400_000 },
} as const satisfies ExperimentInput;

/** Ten events a second. */
const SLOW = `
import json, sys, time
for line in sys.stdin:
    time.sleep(0.1)
    print(json.dumps({"effects": [{"after": 1, "timer": "again"}]}), flush=True)
`;

/** What a promise is rejected with. */
async function rejection(promise: Promise<unknown>): Promise<unknown> {
  const outcome = await promise.then(
    () => ({}),
    (error: unknown) => ({ error }),
  );
  expect(outcome, 'it was not rejected').to.have.property('error');
  return 'error' in outcome ? outcome.error : undefined;
}

/** The mistakes that a file with this text has, without the name of the file and the lines. */
function mistakesInFile(text: string): string[] {
  try {
    loadConfig({ file: 'x.yaml', text });
    return [];
  } catch (error) {
    return errorText(error)
      .split('\n')
      .map((line) => line.replace(/^x\.yaml(:\d+)?/, 'experiment'));
  }
}

describe('run, for programs', () => {
  const folder = temporaryFolders();

  it('returns the result of the kind of experiment', async () => {
    const result = await run(FIVE);
    expect(result.verdict).to.equal('pass');
    // Compiles only if the type follows from the argument.
    const decisions: readonly unknown[] = result.nodes.map(({ decision }) => decision);
    expect(decisions).to.have.length(5);
    const gossip = await run({ experiment: 'gossip', nodes: { count: 5 }, gossip: {} }, FIVE);
    expect(gossip.experiment).to.equal('gossip');
  });

  it('counts the nodes where a list says what each starts with', async () => {
    const inputs = [
      [0, 1],
      [1, 0],
      [1, 1],
    ];
    const result = await run({ experiment: 'vectors', vectors: { inputs, f: 0 } }, FIVE);
    expect(result.nodes).to.have.length(3);
    // @ts-expect-error: agreement needs inputs, which stand in nodes.
    const error = await rejection(run({ experiment: 'agreement', agreement: { f: 0 } }));
    expect(errorText(error)).to.match(/^experiment: nodes is missing/);
  });

  it('takes seed and engine from the options first', async () => {
    const tcp = { ...FIVE, engine: 'tcp', seed: 1 } as const;
    const { seed, engine } = await run(tcp, { engine: 'sim', seed: 9 });
    expect({ seed, engine }).to.deep.equal({ seed: 9, engine: 'sim' });
  });

  it('gives the same results one after the other and at once', async () => {
    const seeds = [1, 2, 3, 4, 5, 6];
    const alone = [];
    for (const seed of seeds) alone.push(await run(FIVE, { seed }));
    expect(await Promise.all(seeds.map((seed) => run(FIVE, { seed })))).to.deep.equal(alone);
  });

  it('names every mistake as the command line does', async () => {
    const wrong = {
      experiment: 'agreement',
      nodes: { inputs: [0, 1] },
      agreement: { f: 'one', epsilom: 3 },
      trace: { level: 'all' },
    };
    // @ts-expect-error: f is a number.
    const error = await rejection(run(wrong));
    expect(error).to.be.instanceOf(ConfigError);
    const found = errorText(error).split('\n');
    expect(found).to.have.members(mistakesInFile(JSON.stringify(wrong)));
    expect(found).to.have.length(3);
  });

  it('names what no file can say, and wrong options', async () => {
    const loop: Record<string, unknown> = { ...FIVE, agreement: { f: 1n } };
    loop['trace'] = loop;
    const strange = await rejection(run(loop as unknown as ExperimentInput));
    expect(errorText(strange)).to.match(/^experiment: agreement\.f: .*\bbigint\b/m);
    expect(errorText(strange)).to.match(/^experiment: trace: /m);
    const options = await rejection(run(FIVE, { seed: -1 }));
    expectRefusal(options, 'ERR_CONFIG', 'seed', -1, 0);
  });

  it('refuses a sweep, which is many experiments', async () => {
    const swept = { ...FIVE, sweep: { 'agreement.f': [0, 1] } };
    expect(errorText(await rejection(run(swept)))).to.match(/^experiment: sweep: /);
  });

  it('is rejected with the reason of the signal', async () => {
    const reason = new Error('enough');
    expect(await rejection(run(FIVE, { signal: AbortSignal.abort(reason) }))).to.equal(reason);
    const controller = new AbortController();
    const running = rejection(run(ENDLESS, { signal: controller.signal }));
    setImmediate(() => controller.abort(reason));
    expect(await running).to.equal(reason);
  });

  it('ends soon after the signal, however long a program takes for each event', async () => {
    const baseFolder = folder();
    writeFileSync(join(baseFolder, 'slow.py'), SLOW);
    const experiment = {
      experiment: 'protocol',
      engine: 'sim',
      nodes: { count: 1 },
      protocol: { program: ['python3', './slow.py'], forMs: 1e6, twice: false },
      master: { runMs: 2e6 },
    } as const;
    const signal = AbortSignal.timeout(1000);
    await rejection(run(experiment, { baseFolder, signal }));
  }).timeout(60_000);

  it('writes a run folder where it is asked to, and only once', async () => {
    const out = join(folder(), 'kept');
    const result = await run(FIVE, { out });
    expect(JSON.parse(readFileSync(join(out, 'result.json'), 'utf8'))).to.deep.equal(
      JSON.parse(JSON.stringify(result)),
    );
    expect(existsSync(join(out, 'logs', 'master.log'))).to.equal(true);
    const again = await rejection(run(FIVE, { out }));
    expect(again).to.be.instanceOf(LabError).with.property('code', 'ERR_RUN_FOLDER');
    const repeated = await run(join(out, 'config.yaml'));
    expect(repeated).to.deep.include({ seed: result.seed, verdict: 'pass' });
  });

  it('finds files from the base folder', async () => {
    const baseFolder = folder();
    writeFileSync(join(baseFolder, 'data.csv'), 'price\n1\n2\n3\n');
    const result = await run({ ...FIVE, nodes: { inputs: 'data.csv' } }, { baseFolder });
    expect(result.nodes.map(({ input }) => input)).to.deep.equal([1, 2, 3]);
  });
});
