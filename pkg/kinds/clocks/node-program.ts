/** The node program for clock synchronization. Byzantine nodes report different times to different nodes. */
import { ClockNode, parseClockMessage } from '../../algorithms/clocks/clock-node.ts';
import type { ClocksPlan } from '../../algorithms/clocks/plan.ts';
import { TwoFacedClock } from '../../algorithms/clocks/two-faced.ts';
import { type NodeProgram, roundStatus } from '../../experiment/node-program.ts';
import type { RunSetup } from '../../experiment/plan.ts';
import { strictParser } from '../strict-parser.ts';

export function clocksProgram({ plan }: RunSetup<ClocksPlan>): NodeProgram {
  return {
    parse: strictParser('clocks', 'a message {kind: tick, round}', parseClockMessage),
    process: (self) =>
      plan.liars.includes(self) ? new TwoFacedClock(self, plan) : new ClockNode(self, plan),
    status: () => roundStatus(),
  };
}
