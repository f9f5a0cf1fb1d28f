/** The node program of clock synchronization: an honest clock, or a two-faced clock for a liar. */
import { ClockNode, parseClockMessage } from '../../agreement/clocks/clock-node.ts';
import type { ClocksPlan } from '../../agreement/clocks/plan.ts';
import { TwoFacedClock } from '../../agreement/clocks/two-faced.ts';
import { badShape } from '../../wire/schema.ts';
import { type NodeProgram, roundStatus } from '../node-program.ts';
import type { RunSetup } from '../plan.ts';

export function clocksProgram({ plan }: RunSetup<ClocksPlan>): NodeProgram {
  return {
    parse: (body) => {
      const message = parseClockMessage(body);
      if (message !== undefined) return message;
      throw badShape(body, 'clocks', 'a message {kind: tick, round}');
    },
    process: (self) =>
      plan.liars.includes(self) ? new TwoFacedClock(self, plan) : new ClockNode(self, plan),
    status: () => roundStatus(),
  };
}
