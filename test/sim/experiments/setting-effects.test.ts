/**
 * Changes one setting at a time, and requires a different result, a configuration error, or a warning. The settings come
 * from the schema, so a new setting fails here until it has an effect, a rule in `ignored-settings.ts`, or an exemption.
 */
import { isDeepStrictEqual } from 'node:util';
import { expect } from 'chai';
import { describe } from 'mocha';
import { configOf } from '../../../pkg/config/load.ts';
import { settingNotes } from '../../../pkg/config/setting-notes.ts';
import { isSameJson } from '../../../pkg/core/json.ts';
import type { ExperimentConfig } from '../../../pkg/experiment/experiment.ts';
import { KIND_LIST } from '../../../pkg/kinds/kind-lookup.ts';
import { ConfigError, run, type ExperimentInput } from '../../../pkg/lab/index.ts';
import { BASE_EXPERIMENTS } from '../../support/experiments/base-experiments.ts';
import {
  otherValues,
  pathsOfKind,
  settingsOf,
  type Setting,
} from '../../support/experiments/schema-walk.ts';
import { everyNth, long } from '../../support/effort.ts';

/**
 * Explicit values to try for some settings. We need these when the schema yields no values, or only values that are too
 * mild to have an effect or that equal the default.
 */
const VALUES: Readonly<Record<string, readonly unknown[]>> = {
  'nodes.inputs': [{ uniform: { min: 5, max: 9 } }],
  'network.delayMs.min': [19],
  'network.latencyMs': [3000, 50],
  'network.deliveries': [1, 2].map((message) => [{ message, from: 'n1', to: 'n2', atMs: 50 }]),
  'faults.plan': [[{ node: 'n2', afterSends: 1 }]],
  'faults.schedule': [[{ fault: 'crash', nodes: 1, atMs: 0 }]],
  'faults.crash.ladder': [[1], [0, 1]],
  'faults.liars': [{ nodes: 1 }],
  'faults.liars.lastRound': [0],
  'faults.scheduler': [{ strategy: 'slow-node', node: 'n1' }],
  'faults.scheduler.node': ['n1'],
  'faults.random': [{ pauses: 3, restarts: 3, forMs: 100 }],
  'faults.random.churn': [{ stayMs: 50, awayMs: 50 }],
  gossip: [{ mode: 'spec' }],
  membership: [{}],
  averaging: [{}],
  'gossip.messages.from': [['n3']],
  'gossip.roundsMax': [1],
  'gossip.settleMs': [0, 20_000],
  'gossip.stop': [{ counter: 1 }],
  'gossip.stop.counter': [1, 31, 1000],
  'averaging.stop': [{ below: 0.1, cycles: 1 }],
  'agreement.weights': ['metropolis'],
  'agreement.fPer': ['neighbourhood'],
  'vectors.fPer': ['neighbourhood'],
  'agreement.maxRounds': [1, 100],
  'agreement.mixed': [{ benign: 1 }],
  'agreement.delphi': [{ rho0: 0.5, delta: 1 }],
  'vectors.maxRounds': [1],
  'vectors.stop': [{ after: 1 }],
  'faults.liars.sends': [[{ from: 'n6', to: 'n1', point: [9, 9] }]],
  'protocol.requests': [[{ atMs: 0, node: 'n1', name: 'read', args: { key: 'a' } }]],
  'protocol.load.operations': [{ write: 1 }],
};

/** The settings that these tests skip, grouped by the reason. Listing a section skips all of its settings. */
const NOT_TRIED: Readonly<Record<string, readonly string[]>> = {
  'Its effect shows over many seeds, which custom-protocols.test.ts covers.': [
    'faults.liars.placement',
  ],
  'They only name things or choose what is written.': [
    'name',
    'nodes.ids',
    'fromFiles',
    'trace.level',
  ],
  'They say where and how processes run.': [
    'engine',
    'master',
    'security',
    'protocol.resimulate',
    'nodes.ip',
    'nodes.hosts',
    'nodes.ports',
  ],
  'It only shows with nondeterministic code, which mistakes.test.ts covers.': ['protocol.twice'],
  'Small runs never reach these limits.': ['network.frameBytesMax', 'network.queueBytesMax'],
  'They only permit experiments that would otherwise be rejected.': [
    'agreement.outsideModel',
    'vectors.outsideModel',
    'clocks.outsideModel',
    'faults.allowOverBudget',
  ],
  "Their effect depends on the user's code.": [
    'measures',
    'gossip.mode.file',
    'gossip.mode.settings',
    'protocol.file',
    'protocol.program',
    'protocol.checks',
    'protocol.settings',
    'protocol.watch',
    'protocol.hideDeaths',
    'protocol.programChecks',
  ],
  "It changes only a graph that wouldn't be connected.": ['gossip.topology.connected'],
  'A single run has no sweep.': ['sweep'],
};

/**
 * Settings that are allowed to have no effect, without a warning, in the experiments that match `bases`. The code does
 * read them, but they make no difference in those runs.
 */
const EXEMPTIONS: readonly { path: string; bases: RegExp; reason: string }[] = [
  {
    path: 'network.ordered',
    bases: /^(?!.* sums)/,
    reason: 'It matters only if a message would arrive before an earlier one on the same link.',
  },
  {
    path: 'network.roundMs',
    bases: /^agreement sync/,
    reason: 'This timeout expires only if a node is silent.',
  },
  {
    path: 'vectors.epsilon',
    bases: /^vectors of fixed length/,
    reason: 'A run of fixed length only uses it for its figures and the digits that it prints.',
  },
  {
    path: 'gossip.roundMs',
    bases: /^gossip spec on a graph$/,
    reason: 'It sets a timeout that expires only if a rumor stalls.',
  },
  {
    path: 'agreement.maxRounds',
    bases: /with loss|silent node|delphi/,
    reason: 'With `stop: rounds`, this limit only rejects experiments that need more rounds.',
  },
  {
    path: 'network.delayMs',
    bases: /ladder/,
    reason: 'Every round waits for the crashed node until it times out, which hides the delays.',
  },
  {
    path: 'agreement.rule',
    bases: /^agreement sync-graph$/,
    reason: 'With f = 0, the rules discard nothing, so they compute the same mean.',
  },
];

type Outcome = 'changes' | 'rejected' | 'warned' | 'false warning' | 'silent' | 'no values';
type Changes = Readonly<Record<string, unknown>>;

function isWithin(path: string, section: string): boolean {
  return `${path}.`.startsWith(`${section}.`);
}

function isTried(path: string): boolean {
  return !Object.values(NOT_TRIED)
    .flat()
    .some((section) => isWithin(path, section));
}

function load(base: unknown, changes: Changes = {}): ExperimentConfig {
  const sets = Object.entries(changes).map(([path, value]) => `${path}=${JSON.stringify(value)}`);
  return configOf(base, { folder: '.', overrides: { sets } });
}

function loadIfValid(base: unknown, changes: Changes): ExperimentConfig | undefined {
  try {
    return load(base, changes);
  } catch (error) {
    if (error instanceof ConfigError) return undefined;
    throw error;
  }
}

/** Runs an experiment, and leaves out the fields of the result that only repeat the input. */
async function resultOf(base: ExperimentInput, set: Changes = {}): Promise<object> {
  const { config: _config, name: _name, seed: _seed, ...result } = await run(base, { set });
  return result;
}

/**
 * Looks for a "has no effect" warning about this setting or a section that contains it, and returns the path that the
 * warning names.
 */
function warnedSetting(config: ExperimentConfig, path: string): string | undefined {
  return settingNotes(config)
    .flatMap((note) => /^(.*) ha(?:s|ve) no effect/.exec(note)?.[1]?.split(/,? /) ?? [])
    .find((named) => isWithin(path, named));
}

function valuesFor(setting: Setting): readonly unknown[] {
  const values = VALUES[setting.path] ?? otherValues(setting);
  return values.filter((value) => !isSameJson(value, setting.value));
}

/**
 * Classifies the effect of changing a setting. Every value that triggers a no-effect warning is run to verify the
 * warning. Other values are run only until one changes the result.
 */
async function outcomeOf(
  base: ExperimentInput,
  before: object,
  setting: Setting,
): Promise<Outcome> {
  const { path } = setting;
  const values = valuesFor(setting);
  if (values.length === 0) return 'no values';
  const seen = new Set<Outcome>();
  let reference: object | undefined;
  for (const value of values) {
    const config = loadIfValid(base, { [path]: value });
    // Skip invalid values, and values that resolve to the base experiment, as `f: max` can.
    if (config === undefined || isDeepStrictEqual(config, load(base))) continue;
    const warned = warnedSetting(config, path);
    if (warned === undefined && seen.has('changes')) continue;
    const result = await resultOf(base, { [path]: value });
    if (warned === undefined) {
      seen.add(isDeepStrictEqual(result, before) ? 'silent' : 'changes');
      continue;
    }
    // To verify the warning, compare with a run that omits the setting. If the setting can't be omitted, compare with
    // the first value that triggered the warning.
    const without = { [warned]: null };
    reference ??= loadIfValid(base, without) === undefined ? result : await resultOf(base, without);
    seen.add(isDeepStrictEqual(result, reference) ? 'warned' : 'false warning');
  }
  const order = ['false warning', 'changes', 'silent', 'warned'] as const;
  return order.find((outcome) => seen.has(outcome)) ?? 'rejected';
}

async function walk(base: ExperimentInput): Promise<ReadonlyMap<string, Outcome>> {
  const settings = settingsOf(load(base));
  const before = await resultOf(base);
  const outcomes = new Map<string, Outcome>();
  for (const setting of settings.filter(({ path }) => isTried(path))) {
    const outcome = await outcomeOf(base, before, setting);
    // Don't report a setting as having no values to try if its nested fields are tested separately.
    const hasFields = settings.some(({ path }) => path.startsWith(`${setting.path}.`));
    if (outcome !== 'no values' || !hasFields) outcomes.set(setting.path, outcome);
  }
  return outcomes;
}

const BASES = Object.entries(BASE_EXPERIMENTS).map(([name, base]) => {
  let outcomes: ReturnType<typeof walk> | undefined;
  return { name, base, outcomes: () => (outcomes ??= walk(base)) };
});

/** Lists the settings that have the given outcome in at least one of the base experiments. */
async function pathsWith(wanted: Outcome, bases: typeof BASES): Promise<readonly string[]> {
  const paths: string[] = [];
  for (const { outcomes } of bases)
    for (const [path, outcome] of await outcomes()) if (outcome === wanted) paths.push(path);
  return paths;
}

describe('changing one setting', () => {
  for (const [row, one] of BASES.entries()) {
    everyNth(3, row)(
      `changes the result, is rejected, or triggers an accurate no-effect warning (${one.name})`,
      async () => {
        expect(settingNotes(load(one.base)), 'warnings about the base experiment').to.deep.equal(
          [],
        );
        const exempt = EXEMPTIONS.filter(({ bases }) => bases.test(one.name)).map(
          ({ path }) => path,
        );
        const silent = await pathsWith('silent', [one]);
        expect({
          ignoredWithoutWarning: silent.filter(
            (path) => !exempt.some((section) => isWithin(path, section)),
          ),
          falseWarnings: await pathsWith('false warning', [one]),
          missingFromValues: await pathsWith('no values', [one]),
        }).to.deep.equal({ ignoredWithoutWarning: [], falseWarnings: [], missingFromValues: [] });
        expect(await pathsWith('changes', [one])).to.include('nodes.count');
      },
    );
  }

  for (const [kind] of KIND_LIST) {
    long(`is tested for every setting of ${kind} experiments`, async () => {
      const bases = BASES.filter(({ base }) => base.experiment === kind);
      const reached = new Set<string>();
      for (const { outcomes } of bases)
        for (const path of (await outcomes()).keys()) reached.add(path);
      // Require coverage of `faults.random.*` only for protocol experiments. All kinds of experiment share that code,
      // and `tolerated-faults.test.ts` covers the other kinds.
      const isShared = (path: string): boolean =>
        kind !== 'protocol' && path.startsWith('faults.random.');
      const missed = pathsOfKind(kind)
        .filter((path) => !isShared(path))
        .filter((path) => isTried(path) && ![...reached].some((other) => isWithin(other, path)));
      expect(reached).to.include('seed');
      expect(missed, 'settings in a section that no base experiment has').to.deep.equal([]);
    });
  }

  for (const { path, bases } of EXEMPTIONS) {
    long(
      `has no effect in an exempt experiment, but changes the result of another experiment (${path})`,
      async () => {
        const matching = BASES.filter(({ name }) => bases.test(name));
        expect(await pathsWith('silent', matching)).to.include(path);
        expect(await pathsWith('changes', BASES)).to.include(path);
      },
    );
  }
});
