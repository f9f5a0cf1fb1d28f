/**
 * Gossip and broadcast runs with random inputs and faults. The protocols are correct, so no check should fail. When a
 * check passes, we confirm its claim independently from the result and the trace.
 */
import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import { AVERAGING_PROTOCOLS, GOSSIP_MODES } from '../../../pkg/algorithms/gossip/plan.ts';
import type { Finding } from '../../../pkg/checkers/check.ts';
import type { TraceRecord } from '../../../pkg/trace/record.ts';
import { loadConfig } from '../../../pkg/config/load.ts';
import { quickOrLong } from '../../support/effort.ts';
import { simulateResult } from '../../support/experiments/simulate-result.ts';
import type { Result } from '../../../pkg/experiment/experiment.ts';

const NODES = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6', 'n7'];

/**
 * Ordinary, huge, and tiny values, including pairs that cancel out. The list is short so that duplicates occur by
 * chance.
 */
const input = fc.constantFrom(0, 0.1, 0.1, 3, 1e16, -1e16, 1, 1e-300, 5e-324, 1e308, -1e308);

/** A nonempty proper subset of the nodes. */
const some = fc.subarray(NODES.slice(1), { minLength: 1, maxLength: 4 });
const time = {
  atMs: fc.integer({ min: 0, max: 4000 }),
  forMs: fc.integer({ min: 100, max: 5000 }),
};
const share = fc.constantFrom(0.1, 0.5, 0.9);

const fault = fc.oneof(
  fc.record({ fault: fc.constant('crash'), nodes: some, atMs: time.atMs }),
  fc.record({
    fault: fc.constantFrom('restart', 'pause', 'burn', 'partition'),
    nodes: some,
    ...time,
  }),
  fc.record({
    fault: fc.constantFrom('loss', 'duplicate', 'reorder'),
    nodes: some,
    share,
    ...time,
  }),
  fc.record({ fault: fc.constant('delay'), nodes: some, ms: fc.constantFrom(20, 300), ...time }),
);

const network = fc.record({
  delayMs: fc.constantFrom<unknown>(0, 5, { min: 1, max: 40 }),
  loss: fc.constantFrom(0, 0, 0.1, 0.3),
  duplicate: fc.constantFrom(0, 0, 0.2),
});

const surroundings = {
  faults: fc.record({ schedule: fc.array(fault, { maxLength: 1 }) }),
  network,
};

const count = { count: fc.constant(NODES.length) };
const messages = fc.record({ count: fc.constantFrom(1, 20), perSecond: fc.constant(20) });

const KINDS = {
  rumors: fc.record({
    ...surroundings,
    experiment: fc.constant('gossip'),
    nodes: fc.record(count),
    gossip: fc.record({ mode: fc.constantFrom(...GOSSIP_MODES), messages }),
  }),
  membership: fc.record({
    ...surroundings,
    experiment: fc.constant('gossip'),
    nodes: fc.record(count),
    membership: fc.constant({ detectMs: 3000 }),
    gossip: fc.record({ messages }),
  }),
  averaging: fc.record({
    ...surroundings,
    experiment: fc.constant('gossip'),
    nodes: fc.record({
      ...count,
      inputs: fc.array(input, { minLength: NODES.length, maxLength: NODES.length }),
    }),
    averaging: fc.record({ protocol: fc.constantFrom(...AVERAGING_PROTOCOLS) }),
  }),
  broadcast: fc.record({
    ...surroundings,
    experiment: fc.constant('broadcast'),
    nodes: fc.record(count),
    broadcast: fc.record({
      // `flood` is excluded because it isn't designed to recover lost values.
      variant: fc.constantFrom('direct', 'batched', 'star', 'tree', 'topology'),
      rate: fc.constant(30),
      loadMs: fc.constant(2000),
      recoveryMs: fc.constantFrom(1000, 10_000),
    }),
  }),
};

interface Judged {
  readonly result: Result;
  readonly records: readonly TraceRecord[];
}

/** The evidence that a run must contain when a check passes, keyed by check name. */
const EVIDENCE: Readonly<Record<string, (run: Judged, finding: Finding) => boolean>> = {
  coverage: ({ records }) => records.some(({ kind }) => kind === 'publish'),
  reunion: ({ result }) => survivors(result).length > 1,
  // If any node crashed permanently, the check's message must name a node.
  detection: ({ records }, { detail }) => {
    const back = new Set(records.flatMap(({ kind, id }) => (kind === 'back' ? [id] : [])));
    const isLost = ({ kind, id }: TraceRecord): boolean => kind === 'gone' && !back.has(id);
    return /\bn\d+\b/.test(detail) || !records.some(isLost);
  },
  average: ({ result }) => {
    const ends = survivors(result).map((node) => ('average' in node ? node.average : null));
    const inputs =
      'nodes' in result
        ? result.nodes.flatMap((node) => ('input' in node ? [Number(node.input)] : []))
        : [];
    const [low, high] = [Math.min(...inputs), Math.max(...inputs)];
    // Values within the tolerance of a common value are within twice the tolerance of each other. The other terms allow
    // for rounding.
    const near = 0.002 * high - 0.002 * low + 1e-9 * Math.max(high, -low) + 1e-290;
    const numbers = ends.flatMap((end) => (typeof end === 'number' ? [end] : []));
    return numbers.length === ends.length && Math.max(...numbers) - Math.min(...numbers) <= near;
  },
  'nothing-lost': ({ records }) => {
    const dead = new Set(records.flatMap(({ kind, id }) => (kind === 'gone' ? [id] : [])));
    const reads = records.filter(
      ({ kind, f, node }) => kind === 'operation' && f === 'read' && !dead.has(node),
    );
    const last = new Map<string, number>();
    for (const { node, value, isAddition } of reads)
      last.set(node, (isAddition === true ? last.get(node)! : 0) + (value as number[]).length);
    return last.size > 1 && new Set(last.values()).size === 1;
  },
};

function survivors(result: Result) {
  return 'nodes' in result
    ? result.nodes.filter((node) => 'fate' in node && node.fate !== 'crashed')
    : [];
}

describe('checks on randomly generated runs', () => {
  for (const [kind, experiments] of Object.entries(KINDS)) {
    it(`never fail for a correct protocol, and pass only with supporting evidence: ${kind}`, async () => {
      await fc.assert(
        fc.property(experiments, fc.integer({ min: 1, max: 1e6 }), async (fields, seed) => {
          const text = JSON.stringify({ engine: 'sim', ...fields });
          const run = await simulateResult(loadConfig({ file: 'drawn.yaml', text }), seed);
          for (const finding of run.result.checks) {
            const { name, verdict, detail } = finding;
            expect(verdict, `${name}: ${detail}`).to.not.equal('fail');
            if (verdict !== 'pass') continue;
            expect(EVIDENCE[name]?.(run, finding) ?? true, `${name}: ${detail}`).to.equal(true);
          }
        }),
        { seed: 7, numRuns: quickOrLong(12, 40) },
      );
    });
  }
});
