import { expect } from 'chai';
import { describe, it } from 'mocha';
import { nodeId } from '../../../../pkg/core/ids.ts';
import { actionOf, scheduleEntryOf } from '../../../../pkg/experiment/schema/schedule-entry.ts';
import { scheduleSchema } from '../../../../pkg/experiment/schema/sections/schedule.ts';
import type { ScheduledAction } from '../../../../pkg/faults/schedule.ts';

const [n1, n2, n3] = [nodeId('n1'), nodeId('n2'), nodeId('n3')];

const ACTIONS: readonly ScheduledAction[] = [
  { kind: 'restart' },
  { kind: 'burn' },
  { kind: 'partition', direction: 'in' },
  { kind: 'loss', share: 0.5 },
  { kind: 'delay', ms: 5 },
  { kind: 'twins', hold: false },
  { kind: 'cut', edges: 0.5, seed: 0 },
  {
    kind: 'cut',
    edges: [
      [n1, n2],
      [n2, n1],
      [n1, n3],
    ],
    seed: 0,
  },
];

describe('scheduleEntryOf', () => {
  for (const action of ACTIONS)
    it(`writes a valid entry that means ${JSON.stringify(action)}`, () => {
      const entry = scheduleEntryOf({
        action,
        nodes: [n1],
        when: { kind: 'time', ms: 7 },
        forMs: 9,
      });
      const [parsed] = scheduleSchema.parse([entry]);
      expect(parsed).to.include({ atMs: 7, forMs: 9 });
      expect(actionOf(parsed!)).to.deep.equal(action);
    });
});
