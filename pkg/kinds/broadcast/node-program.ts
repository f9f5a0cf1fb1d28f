/** The node program for broadcast experiments: a Gossip Glomers node together with its clients. */
import type { BroadcastPlan } from '../../maelstrom/glomers/load/plan.ts';
import { LoadedNode } from '../../maelstrom/glomers/load/loaded-node.ts';
import { parseEnvelope } from '../../maelstrom/node/envelope.ts';
import { type NodeProgram, deliveryStatus } from '../../experiment/node-program.ts';
import type { RunSetup } from '../../experiment/plan.ts';
import { strictParser } from '../strict-parser.ts';

export function broadcastProgram({ plan }: RunSetup<BroadcastPlan>): NodeProgram {
  return {
    parse: strictParser('broadcast', 'a message {body: {type, ...}}', parseEnvelope),
    process: (self, { random }) =>
      new LoadedNode({ self, plan, random: random.fork(`node:${self}`) }),
    status: () => deliveryStatus(),
  };
}
