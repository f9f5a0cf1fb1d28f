/** Validates the `test` options and converts them to settings. */
import { readFileSync } from 'node:fs';
import { randomInt } from 'node:crypto';
import { errorText } from '../../core/errors.ts';
import { CONSISTENCY_MODELS } from '../../maelstrom/workbench/checkers/transactions/models.ts';
import { FAULTS } from '../../maelstrom/workbench/nemesis/nemesis.ts';
import { SERVICES } from '../../maelstrom/workbench/services.ts';
import type { TestSettings } from '../../maelstrom/workbench/settings.ts';
import { WORKLOADS, findWorkload } from '../../maelstrom/workbench/workloads/registry.ts';
import type { Workload } from '../../maelstrom/workbench/workloads/workload.ts';
import { UsageError } from '../shell/command.ts';
import { parseOptions, TEST_OPTIONS } from './options.ts';
import { suggest } from '../../config/suggest.ts';

type TestArguments = Awaited<ReturnType<typeof parseOptions<typeof TEST_OPTIONS>>>;

const MS_PER_SECOND = 1000;
/** The node count is capped because each node is a separate process. */
const NODES_MAX = 1000;
const WORKERS_MAX = 100_000;
const KEYS_MAX = 1_000_000;
const INTEGER_MAX = Number.MAX_SAFE_INTEGER;

/** @throws {UsageError} if an option is invalid. */
export function testSettingsOf(args: TestArguments): {
  readonly settings: TestSettings;
  readonly workload: Workload;
} {
  const workload = workloadOf(args.workload);
  const nodes = nodesOf(args);
  const settings = {
    workload: workload.name,
    nodes,
    concurrency: concurrencyOf(
      args.concurrency ?? (workload.name === 'lin-kv' ? '2n' : '1n'),
      nodes,
    ),
    timeLimitMs: MS_PER_SECOND * numberIn('time-limit', args['time-limit'], 0.1, 1e6),
    rate: numberIn('rate', args.rate, 0, 1e6),
    latency: {
      mean: numberIn('latency', args.latency, 0, 1e6),
      distribution: args['latency-dist'],
    },
    nemesis: splitList(args.nemesis ?? '').map((name) => parseChoice('nemesis', name, FAULTS)),
    nemesisIntervalMs:
      MS_PER_SECOND * numberIn('nemesis-interval', args['nemesis-interval'], 1e-3, 1e6),
    recoveryMs: MS_PER_SECOND * numberIn('recovery-time', args['recovery-time'], 0, 1e6),
    topology: args.topology,
    availability: availabilityOf(args.availability),
    consistencyModels: modelsOf(args['consistency-models']),
    keyCount: integerIn('key-count', args['key-count'], 1, KEYS_MAX),
    maxTxnLength: integerIn('max-txn-length', args['max-txn-length'], 1, 1000),
    maxWritesPerKey: integerIn('max-writes-per-key', args['max-writes-per-key'], 1, INTEGER_MAX),
    seed:
      args.seed === undefined
        ? randomInt(1, 1_000_000)
        : integerIn('seed', args.seed, -INTEGER_MAX, INTEGER_MAX),
  };
  const objection = workload.validate?.(settings);
  if (objection !== undefined) throw new UsageError(objection);
  return { settings, workload };
}

/** Returns the settings that `test` would use for these arguments. */
export async function parseTestSettings(
  argv: readonly string[],
  script: string,
): Promise<ReturnType<typeof testSettingsOf>> {
  return testSettingsOf(await parseOptions(argv, script, { spec: TEST_OPTIONS, usage: '' }));
}

/** @throws {UsageError} if `name` isn't in `known`. The message suggests the closest match. */
export function parseChoice<Name extends string>(
  option: string,
  name: string,
  known: readonly Name[],
): Name {
  const found = known.find((other) => other === name);
  if (found !== undefined) return found;
  const hint = suggest(name, known) || '.';
  throw new UsageError(
    `Unknown --${option} value "${name}"${hint} Choose from ${known.join(', ')}.`,
  );
}

function workloadOf(name: string): Workload {
  const workload = findWorkload(name);
  if (workload !== undefined) return workload;
  const names = WORKLOADS.map((known) => known.name);
  throw new UsageError(
    `Unknown workload "${name}"${suggest(name, names) || '.'} Choose one of ${names.join(', ')}.`,
  );
}

function nodesOf(args: TestArguments): readonly string[] {
  const nodes = nodeNamesOf(args);
  if (nodes.length === 0 || nodes.length > NODES_MAX) {
    throw new UsageError(
      `A run must have 1 to ${NODES_MAX} nodes, but this one has ${nodes.length}.`,
    );
  }
  const duplicate = nodes.find((node, i) => nodes.indexOf(node) < i);
  if (duplicate !== undefined) throw new UsageError(`Node ${duplicate} is listed more than once.`);
  const service = nodes.find((node) => Object.hasOwn(SERVICES, node));
  if (service !== undefined) {
    throw new UsageError(`A node can't be named ${service}, because a service has that name.`);
  }
  const client = nodes.find((node) => node.startsWith('c'));
  if (client === undefined) return nodes;
  throw new UsageError(`Invalid node name ${client}. Only client names can start with "c".`);
}

/** As in Maelstrom, `--node-count` overrides any names. Otherwise, the names from all options are combined. */
function nodeNamesOf(args: TestArguments): readonly string[] {
  const { 'node-count': count, 'nodes-file': file } = args;
  if (count !== undefined) {
    return Array.from({ length: integerIn('node-count', count, 1, NODES_MAX) }, (_, i) => `n${i}`);
  }
  const given = [
    ...(file === undefined ? [] : readNodesFile(file)),
    ...splitList(args.nodes ?? ''),
    ...(args.node ?? []),
  ];
  const anyGiven = file !== undefined || args.nodes !== undefined || args.node !== undefined;
  return anyGiven ? given : ['n1', 'n2', 'n3', 'n4', 'n5'];
}

function readNodesFile(file: string): readonly string[] {
  try {
    return readFileSync(file, 'utf8')
      .split('\n')
      .map((line) => line.trim())
      .filter((line) => line !== '');
  } catch (error) {
    throw new UsageError(`Can't read --nodes-file ${file}: ${errorText(error)}`);
  }
}

function concurrencyOf(text: string, nodes: readonly string[]): number {
  const [, number, perNode] = /^(\d+)(n?)$/.exec(text) ?? [];
  const workers = Number(number) * (perNode === 'n' ? nodes.length : 1);
  if (workers >= 1 && workers <= WORKERS_MAX) return workers;
  throw new UsageError(
    `--concurrency must be from 1 to ${WORKERS_MAX} workers, but got ${text}. Use a number, or 2n for two workers per node.`,
  );
}

/** Parses the consistency models. We reject unknown models, which would otherwise accept every history. */
function modelsOf(text: string): readonly string[] {
  const models = splitList(text);
  if (models.length > 0)
    return models.map((name) => parseChoice('consistency-models', name, CONSISTENCY_MODELS));
  throw new UsageError(
    `--consistency-models requires at least one model. Choose from ${CONSISTENCY_MODELS.join(', ')}.`,
  );
}

function availabilityOf(text: string | undefined): TestSettings['availability'] {
  if (text === undefined || text === 'total') return text;
  const share = Number(text);
  if (share >= 0 && share <= 1) return share;
  throw new UsageError(`--availability must be "total" or a number from 0 to 1, but got ${text}.`);
}

function splitList(text: string): readonly string[] {
  return [...new Set(text.split(',').map((item) => item.trim()))].filter((item) => item !== '');
}

export function integerIn(name: string, value: number, min: number, max: number): number {
  if (Number.isSafeInteger(value) && value >= min && value <= max) return value;
  throw new UsageError(`--${name} must be an integer from ${min} to ${max}, but got ${value}.`);
}

function numberIn(name: string, value: number, min: number, max: number): number {
  if (value >= min && value <= max) return value;
  throw new UsageError(`--${name} must be a number from ${min} to ${max}, but got ${value}.`);
}
