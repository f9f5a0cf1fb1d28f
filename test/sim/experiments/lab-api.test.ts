/** Tests `run` from `murmuration/lab` in the simulator. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { errorText } from '../../../pkg/core/errors.ts';
import { loadConfig } from '../../../pkg/config/load.ts';
import { ConfigError, LabError, run, type ExperimentInput } from '../../../pkg/lab/index.ts';
import { expectLabError } from '../../support/experiments/refusal.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const FIVE = {
  experiment: 'agreement',
  engine: 'sim',
  nodes: { inputs: [0, 0.25, 0.5, 0.75, 1] },
  agreement: { f: 1, epsilon: 0.01 },
} as const satisfies ExperimentInput;

/** An experiment that lasts a day in virtual time, and takes minutes to simulate. */
const ENDLESS = {
  experiment: 'gossip',
  engine: 'sim',
  nodes: { count: 5 },
  membership: {},
  forMs: 86_000_000,
  master: { runMs: 86_400_000 },
} as const satisfies ExperimentInput;

/** A Python program that handles only ten events per second. */
const SLOW = `
import json, sys, time
for line in sys.stdin:
    time.sleep(0.1)
    print(json.dumps({"effects": [{"after": 1, "timer": "again"}]}), flush=True)
`;

/** Returns the error that a promise rejects with. */
async function rejection(promise: Promise<unknown>): Promise<unknown> {
  const outcome = await promise.then(
    () => ({}),
    (error: unknown) => ({ error }),
  );
  expect(outcome, 'it was not rejected').to.have.property('error');
  return 'error' in outcome ? outcome.error : undefined;
}

/** Returns the configuration errors for a file with this text, without the file name and line numbers. */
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

describe('the run() API in the simulator', () => {
  const folder = temporaryFolders();

  it('returns a result whose type matches the kind of experiment', async () => {
    const result = await run(FIVE);
    expect(result.verdict).to.equal('pass');
    // This compiles only if the result type is inferred from the argument.
    const decisions: readonly unknown[] = result.nodes.map(({ decision }) => decision);
    expect(decisions).to.have.length(5);
    const gossip = await run({ experiment: 'gossip', nodes: { count: 5 }, gossip: {} }, FIVE);
    expect(gossip.experiment).to.equal('gossip');
  });

  it('infers the node count from vectors.inputs, but requires a "nodes" section for agreement', async () => {
    const inputs = [
      [0, 1],
      [1, 0],
      [1, 1],
    ];
    const result = await run({ experiment: 'vectors', vectors: { inputs, f: 0 } }, FIVE);
    expect(result.nodes).to.have.length(3);
    // @ts-expect-error: agreement needs nodes.inputs.
    const error = await rejection(run({ experiment: 'agreement', agreement: { f: 0 } }));
    expect(errorText(error)).to.match(/^experiment: nodes is missing/);
  });

  it("lets its options override the experiment's seed and engine", async () => {
    const tcp = { ...FIVE, engine: 'tcp', seed: 1 } as const;
    const { seed, engine } = await run(tcp, { engine: 'sim', seed: 9 });
    expect({ seed, engine }).to.deep.equal({ seed: 9, engine: 'sim' });
  });

  it('gives the same results whether runs are sequential or concurrent', async () => {
    const seeds = [1, 2, 3, 4, 5, 6];
    const alone = [];
    for (const seed of seeds) alone.push(await run(FIVE, { seed }));
    expect(await Promise.all(seeds.map((seed) => run(FIVE, { seed })))).to.deep.equal(alone);
  });

  it('reports the same configuration errors as the command line', async () => {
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

  it('rejects bigints, circular references, and invalid options', async () => {
    const loop: Record<string, unknown> = { ...FIVE, agreement: { f: 1n } };
    loop['trace'] = loop;
    const strange = await rejection(run(loop as unknown as ExperimentInput));
    expect(errorText(strange)).to.match(/^experiment: agreement\.f: .*\bbigint\b/m);
    expect(errorText(strange)).to.match(/^experiment: trace: /m);
    const options = await rejection(run(FIVE, { seed: -1 }));
    expectLabError(options, 'ERR_CONFIG', 'seed', -1, 0);
  });

  it('rejects an experiment that defines a sweep', async () => {
    const swept = { ...FIVE, sweep: { 'agreement.f': [0, 1] } };
    expect(errorText(await rejection(run(swept)))).to.match(/^experiment: sweep: /);
  });

  it("rejects with the signal's reason when it's aborted before or during a run", async () => {
    const reason = new Error('enough');
    expect(await rejection(run(FIVE, { signal: AbortSignal.abort(reason) }))).to.equal(reason);
    const controller = new AbortController();
    const running = rejection(run(ENDLESS, { signal: controller.signal }));
    setImmediate(() => controller.abort(reason));
    expect(await running).to.equal(reason);
  });

  it("stops when it's aborted, even if an external program is slow to handle each event", async () => {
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
  });

  it('writes a run folder to the path in the "out" option, and won\'t overwrite an existing folder', async () => {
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

  it('resolves relative paths against baseFolder', async () => {
    const baseFolder = folder();
    writeFileSync(join(baseFolder, 'data.csv'), 'price\n1\n2\n3\n');
    const result = await run({ ...FIVE, nodes: { inputs: 'data.csv' } }, { baseFolder });
    expect(result.nodes.map(({ input }) => input)).to.deep.equal([1, 2, 3]);
  });
});
