import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { BigJsonObject } from '../../../../../pkg/maelstrom/json.ts';
import { checkLinearizable } from '../../../../../pkg/maelstrom/workbench/checkers/linearizable.ts';
import { historyOf, sequence, type Step } from '../../../../support/maelstrom/histories.ts';

describe('checkLinearizable', () => {
  const cases: readonly { name: string; steps: readonly Step[]; valid: boolean }[] = [
    {
      name: 'accepts a read of the last written value',
      steps: sequence([
        [0, 'write', [0, 3]],
        [1, 'read', [0, null], [0, 3]],
      ]),
      valid: true,
    },
    {
      name: 'detects a stale read',
      steps: sequence([
        [0, 'write', [0, 1]],
        [0, 'write', [0, 2]],
        [1, 'read', [0, null], [0, 1]],
      ]),
      valid: false,
    },
    {
      name: 'checks each key independently',
      steps: sequence([
        [0, 'write', [0, 1]],
        [0, 'write', [1, 2]],
        [1, 'read', [0, null], [0, 1]],
      ]),
      valid: true,
    },
    {
      name: "treats a register's initial value as null",
      steps: sequence([
        [1, 'read', [0, null], [0, null]],
        [0, 'cas', [0, [null, 2]]],
        [1, 'read', [0, null], [0, 2]],
      ]),
      valid: true,
    },
    {
      name: 'detects a compare-and-set that succeeded despite a mismatched value',
      steps: sequence([
        [0, 'write', [0, 1]],
        [0, 'cas', [0, [2, 3]]],
      ]),
      valid: false,
    },
    {
      name: 'allows an indeterminate write to take effect after a later write',
      steps: [
        { process: 0, type: 'invoke', f: 'write', value: [0, 1] },
        { process: 0, type: 'info', f: 'write', value: [0, 1], error: ['timeout'] },
        ...sequence([
          [1, 'write', [0, 2]],
          [1, 'read', [0, null], [0, 1]],
        ]),
      ],
      valid: true,
    },
    {
      name: 'rejects a read of a value whose write failed',
      steps: [
        { process: 0, type: 'invoke', f: 'write', value: [0, 1] },
        { process: 0, type: 'fail', f: 'write', value: [0, 1] },
        ...sequence([[1, 'read', [0, null], [0, 1]]]),
      ],
      valid: false,
    },
  ];
  for (const { name, steps, valid } of cases) {
    it(name, () => {
      expect(checkLinearizable(historyOf(steps))['valid?']).to.equal(valid);
    });
  }

  it("reports the operation that can't be linearized and the register's possible values at that point", () => {
    const history = historyOf([
      ...sequence([[0, 'write', ['k', 1]]]),
      { process: 2, type: 'invoke', f: 'write', value: ['k', 4] },
      ...sequence([[1, 'read', ['k', null], ['k', 3]]]),
    ]);
    const result = checkLinearizable(history);
    expect(result['failures']).to.deep.equal(['k']);
    const { k } = result['results'] as Readonly<Record<string, BigJsonObject>>;
    expect(k?.['op']).to.include({ process: 1, f: 'read' });
    expect(k?.['could-hold']).to.have.members([1, 4]);
    expect(k?.['previous-ok']).to.include({ process: 0, f: 'write' });
    expect(k?.['concurrent']).to.have.length(1);
  });
});
