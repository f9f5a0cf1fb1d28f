/**
 * Generates small protocols and crash schedules, and records what Murmuration passes to their invariants and checks.
 */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { configOf } from '../../../pkg/config/load.ts';
import type { ExperimentConfig } from '../../../pkg/experiment/experiment.ts';
import { engineFor } from '../../../pkg/lab/engine-for.ts';
import { runExperiment } from '../../../pkg/lab/run.ts';
import type { TraceRecord } from '../../../pkg/trace/record.ts';
import { CheckModule } from '../../../pkg/user-code/sandbox/check-module.ts';
import { textOf, type Action, type Scenario, type SeenArguments } from './interpreter.ts';
import { pick, Random } from '../../../pkg/core/random.ts';
import { paced } from '../../../pkg/lab/sim/waits.ts';

const STATEMENTS = [
  'node.state.count += 1;',
  'node.state.seen.add(value);',
  'node.state.last = { value };',
  'node.state = { ...node.state, count: 0 };',
  'node.save(node.state.count);',
  'if (!node.state.done) { node.state.done = true; node.decide(node.input); }',
];

/**
 * Generates a protocol from a seed. Each handler logs its own invocation, and then runs state assignments and effects
 * in a random order.
 */
export function randomProtocolScenario(seed: number): Scenario {
  const random = Random.fromSeed(seed);
  const body = (...required: string[]) =>
    random
      .shuffle([...required, ...random.shuffle([...STATEMENTS]).slice(0, random.integer(4))])
      .join(' ');
  const isLarge = random.chance(0.3);
  const reply = isLarge ? '' : 'if (value > 0) node.send(from, 0);';
  const [atStart = '', atTimer = ''] = random.shuffle(['node.broadcast(value);', '']);
  const toSelf = random.chance(0.4) ? 'node.send(node.id, 0);' : '';
  const source = `{
    state: () => ({ count: 0, seen: new Set() }),
    start(node, saved) {
      node.log(['start']);
      const value = node.input;
      node.state.saved = saved;
      if (node.id === 'n1') { ${body(atStart, "node.after(5, 'go');")} }
    },
    timer(node, name) { node.log(['timer', name]); const value = 7; ${body(atTimer, toSelf)} },
    message(node, value, from) { node.log(['message', value, from]); ${body(reply)} },
    invariants: { moments: () => true },
    checks: { ends: () => true },
  }`;
  return { source, inputs: { n1: 1, n2: 2, ...(isLarge && { n3: 3 }) } };
}

/** Generates one crash and at most one restart, each at a fixed time or in the middle of a handler. */
export function randomCrashSchedule({ inputs }: Scenario, random: Random): object {
  const [first, second] = random.shuffle(Object.keys(inputs));
  const when = () => ({
    atMs: pick([0, random.uniform(0, 15)], random),
    ...pick([{}, { after: 'send' }, { after: 'save' }], random),
  });
  const restarts = random.chance(0.7)
    ? [{ fault: 'restart', nodes: [second], forMs: random.uniform(11, 20), ...when() }]
    : [];
  return pick(
    [
      { plan: [{ node: first, afterSends: 1 + random.integer(2) }], schedule: restarts },
      { schedule: [{ fault: 'crash', nodes: [first], ...when() }, ...restarts] },
      { crash: { probability: 0.5 } },
      { random: { crashes: 1, forMs: 15 } },
    ],
    random,
  );
}

export function experimentFor(
  { source, inputs }: Scenario,
  folder: string,
  fields: object = {},
): ExperimentConfig {
  const file = join(folder, 'protocol.mjs');
  if (!existsSync(file)) writeFileSync(file, `export default ${source};`);
  return configOf(
    {
      experiment: 'protocol',
      engine: 'sim',
      protocol: {
        file,
        f: 1,
        ...('engine' in fields && fields.engine === 'tcp' ? { settleMs: 500 } : { forMs: 1500 }),
      },
      nodes: { inputs: Object.values(inputs) },
      network: { delayMs: { min: 0, max: 8 } },
      trace: { level: 'full' },
      ...fields,
    },
    { folder },
  );
}

/** Records the argument passed to each invariant and check while `task` runs, skipping consecutive duplicates. */
export async function spyOnChecks(task: () => unknown, show = textOf): Promise<SeenArguments> {
  const seen: SeenArguments = { moments: [], ends: [] };
  const original = Reflect.get(CheckModule.prototype, 'call');
  CheckModule.prototype.call = function (judge, ...rest) {
    const list = judge.name === 'ends' ? seen.ends : seen.moments;
    const spy = (argument: unknown) => {
      const { ids, inputs, settings, f, nodes, living } = argument as Record<string, unknown>;
      const text = show({ ids, inputs, settings, f, nodes, living });
      if (text !== list.at(-1)) list.push(text);
    };
    return original.call(this, spy, ...rest);
  };
  try {
    await task();
    return seen;
  } finally {
    CheckModule.prototype.call = original;
  }
}

/**
 * Runs an experiment and returns the arguments that its checks received, along with the schedule of handler calls and
 * crashes. The schedule is rebuilt from the trace without using any recorded node state.
 */
export async function observeRun(
  config: ExperimentConfig,
  seed: number,
  logFolder?: string,
  show = textOf,
) {
  const records: TraceRecord[] = [];
  const engine = await engineFor(config, logFolder, undefined);
  const { signal } = new AbortController();
  const seen = await spyOnChecks(
    () =>
      runExperiment({
        // At the full pace, a run with a restart is simulated more than once.
        config: paced(config, 'hurried'),
        seed,
        engine,
        signal,
        log: () => {},
        observe: (event) => void (event.kind === 'record' && records.push(event.record)),
      }),
    show,
  );
  const schedule: Action[] = [];
  const latest = new Map<unknown, { action: Action; at: number; points: number }>();
  for (const { kind, node, at, text, id } of records.toSorted((a, b) => a.at - b.at)) {
    const step = latest.get(kind === 'gone' ? id : node);
    if (kind === 'log') {
      schedule.push({ node, call: JSON.parse(text as string) });
      latest.set(node, { action: schedule.at(-1)!, at, points: 0 });
    } else if (step !== undefined && ['send', 'save', 'decide'].includes(kind)) {
      step.points += 1;
    } else if (step !== undefined && (kind === 'crash' || (kind === 'gone' && at === step.at))) {
      Object.assign(step.action, { crashAfter: step.points });
    }
    if (kind === 'gone') schedule.push({ node: id as string });
  }
  return { seen, schedule };
}
