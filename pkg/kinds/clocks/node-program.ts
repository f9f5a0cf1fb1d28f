/** The node program of clock synchronization: an honest clock, or a two-faced clock for a liar. */
import { ClockNode, parseClockMessage } from '../../algorithms/clocks/clock-node.ts';
import type { ClocksPlan } from '../../algorithms/clocks/plan.ts';
import { TwoFacedClock } from '../../algorithms/clocks/two-faced.ts';
import { badShape } from '../../wire/schema.ts';
import { type NodeProgram, roundStatus } from '../../experiment/node-program.ts';
import type { RunSetup } from '../../experiment/plan.ts';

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
