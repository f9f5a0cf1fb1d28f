import { expect } from 'chai';
import {
  array,
  assert,
  boolean,
  constantFrom,
  nat,
  property,
  record,
  type Arbitrary,
} from 'fast-check';
import { describe, it } from 'mocha';
import { checkSetFull } from '../../../../../pkg/maelstrom/workbench/checkers/set-full.ts';
import type { OperationHistory } from '../../../../../pkg/maelstrom/workbench/history.ts';
import { historyOf, sequence, type Step } from '../../../../support/maelstrom/histories.ts';
import { setFullByDefinition } from '../../../../support/maelstrom/set-full-by-definition.ts';

const BROADCAST = { add: 'broadcast' } as const;

/**
 * Builds a history that broadcasts 7 and ends with the given final reads, and returns the elements reported as lost.
 */
const lostBy = (...reads: readonly (readonly number[])[]) => {
  const steps = sequence([
    [0, 'broadcast', 7],
    ...reads.map((read, process) => [process, 'read', null, read] as const),
  ]);
  const history = historyOf(steps).map((op) =>
    op.f === 'read' ? { ...op, final: true as const } : op,
  );
  return checkSetFull(history, BROADCAST)['lost'];
};

describe('checkSetFull', () => {
  const cases: readonly {
    readonly name: string;
    readonly steps: readonly Step[];
    readonly expected: Readonly<Record<string, unknown>>;
  }[] = [
    {
      name: 'returns "unknown" when no elements were added',
      steps: sequence([[0, 'read', null, []]]),
      expected: { 'valid?': 'unknown', 'attempt-count': 0, 'stable-count': 0 },
    },
    {
      name: 'passes when an added element appears in a later read',
      steps: sequence([
        [0, 'broadcast', 7],
        [1, 'read', null, [7]],
      ]),
      expected: { 'valid?': true, 'stable-count': 1, 'stable-latencies': flat(0), stale: [] },
    },
    {
      name: 'reports an element as lost when it disappears from a later read',
      steps: sequence([
        [0, 'broadcast', 7],
        [1, 'read', null, [7]],
        [1, 'read', null, []],
      ]),
      expected: { 'valid?': false, 'lost-count': 1, lost: [7], 'lost-latencies': flat(1) },
    },
    {
      name: 'reports an acknowledged element as lost when no read contains it',
      steps: sequence([
        [0, 'broadcast', 7],
        [1, 'read', null, []],
      ]),
      expected: { 'valid?': false, lost: [7], 'lost-latencies': flat(0) },
    },
    {
      name: 'passes but reports an element as stale when it appears late',
      steps: sequence([
        [0, 'broadcast', 7],
        [1, 'read', null, []],
        [1, 'read', null, []],
        [1, 'read', null, [7]],
      ]),
      expected: { 'valid?': true, 'stale-count': 1, stale: [7], 'stable-latencies': flat(3) },
    },
    {
      name: 'reports an element as "never-read", not lost, when the only read is concurrent with the add',
      steps: [
        { process: 0, type: 'invoke', f: 'broadcast', value: 7 },
        { process: 1, type: 'invoke', f: 'read' },
        { process: 0, type: 'ok', f: 'broadcast', value: 7 },
        { process: 1, type: 'ok', f: 'read', value: [] },
      ],
      expected: { 'valid?': 'unknown', 'never-read': [7], 'never-read-count': 1 },
    },
    {
      name: "doesn't report an element as lost when it was never acknowledged or read",
      steps: [
        { process: 0, type: 'invoke', f: 'broadcast', value: 7 },
        { process: 0, type: 'info', f: 'broadcast', value: 7 },
        { process: 1, type: 'invoke', f: 'read' },
        { process: 1, type: 'ok', f: 'read', value: [] },
      ],
      expected: { 'valid?': 'unknown', 'never-read': [7], lost: [] },
    },
    {
      name: 'ignores duplicates in a read, as Jepsen does',
      steps: sequence([
        [0, 'broadcast', 7],
        [1, 'read', null, [7, 7]],
      ]),
      expected: { 'valid?': true, 'duplicated-count': 0, duplicated: {} },
    },
  ];
  for (const { name, steps, expected } of cases) {
    it(name, () => {
      expect(checkSetFull(historyOf(steps), BROADCAST)).to.deep.include(expected);
    });
  }

  it('reports an element as lost if any of the final reads is missing it', () => {
    expect([lostBy([7], []), lostBy([], [7]), lostBy([7], [7])]).to.deep.equal([[7], [7], []]);
  });

  it('lists the eight stalest elements, worst first', () => {
    const adds = sequence(Array.from({ length: 10 }, (_, i) => [0, 'broadcast', i] as const));
    const reads = sequence([
      [1, 'read', null, []],
      [1, 'read', null, Array.from({ length: 10 }, (_, i) => i)],
    ]);
    const worst = checkSetFull(historyOf([...adds, ...reads]), BROADCAST)['worst-stale'];
    const elements = (worst as unknown as readonly { element: number }[]).map((e) => e.element);
    expect(elements).to.deep.equal([0, 1, 2, 3, 4, 5, 6, 7]);
  });

  it('agrees with a reference implementation on random concurrent histories with failures', async () => {
    await assert(
      property(randomHistories(), (history) => {
        const slow = setFullByDefinition(history, 'broadcast');
        const fast = checkSetFull(history, BROADCAST);
        const byOutcome = (outcome: string): unknown =>
          slow
            .filter((e) => e.outcome === outcome)
            .map(({ element }) => element)
            .toSorted((a, b) => Number(a) - Number(b));
        expect(fast['lost']).to.deep.equal(byOutcome('lost'));
        expect(fast['never-read']).to.deep.equal(byOutcome('never-read'));
        const latencies = slow
          .filter(({ outcome }) => outcome === 'stable')
          .map(({ latencyMs }) => latencyMs ?? -1)
          .toSorted((a, b) => a - b);
        expect(fast['stable-count']).to.equal(latencies.length);
        if (latencies.length > 0) {
          const table = fast['stable-latencies'] as Readonly<Record<string, number>>;
          expect(table['0']).to.equal(latencies[0]);
          expect(table['0.5']).to.equal(latencies[Math.floor(latencies.length / 2)]);
          expect(table['1']).to.equal(latencies.at(-1));
        }
      }),
      { numRuns: 300 },
    );
  });

  it('handles 10,000 elements and 10,000 reads when each read is missing most elements @slow', () => {
    const steps: Step[] = [];
    for (let i = 0; i < 10_000; i += 1) {
      const seen = i % 25 === 0 ? Math.min(i + 1, 2000) : 1;
      const value = Array.from({ length: seen }, (_, k) => i - k);
      steps.push(...sequence([[0, 'broadcast', i]]), ...sequence([[1, 'read', null, value]]));
    }
    const result = checkSetFull(historyOf(steps), BROADCAST);
    expect(result).to.include({ 'attempt-count': 10_000, 'lost-count': 9999 });
  });
});

function flat(ms: number): Readonly<Record<string, number>> {
  return { '0': ms, '0.5': ms, '0.95': ms, '0.99': ms, '1': ms };
}

/**
 * Generates histories in which three processes add 0, 1, ... and read subsets of the elements attempted so far. An
 * operation can end in ok, info, or fail.
 */
function randomHistories(): Arbitrary<OperationHistory> {
  const choice = record({
    process: nat({ max: 2 }),
    adds: boolean(),
    end: constantFrom('ok', 'ok', 'ok', 'info', 'fail'),
    subset: nat(),
  });
  return array(choice, { maxLength: 40 }).map((choices) => {
    const open = new Map<number, Step>();
    const steps: Step[] = [];
    let next = 0;
    for (const { process, adds, end, subset } of choices) {
      const begun = open.get(process);
      if (begun === undefined) {
        const step: Step = adds
          ? { process, type: 'invoke', f: 'broadcast', value: next++ }
          : { process, type: 'invoke', f: 'read' };
        open.set(process, step);
        steps.push(step);
      } else {
        const all = Array.from({ length: next }, (_, i) => i);
        const value =
          begun.f === 'read' ? all.filter((i) => (subset >> (i % 31)) & 1) : begun.value;
        steps.push({ ...begun, type: end, value: value ?? null });
        open.delete(process);
      }
    }
    return historyOf(steps.map((step, i) => ({ ...step, ms: 3 * i })));
  });
}
