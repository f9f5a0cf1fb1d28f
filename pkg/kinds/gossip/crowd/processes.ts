/**
 * In a large-scale simulation, all nodes share a single process object, and `at` selects the current node. Nodes run in
 * a deterministic order, so they can also share one random stream.
 */
import { GossipAveraging } from '../../../algorithms/gossip/averaging/averaging.ts';
import type { SubProtocolMessage } from '../../../algorithms/gossip/node/message.ts';
import { createRumorsProcess } from '../../../algorithms/gossip/node/rumors.ts';
import type { AveragingPlan, CrowdPlan, RumorsPlan } from '../../../algorithms/gossip/plan.ts';
import type { Process } from '../../../core/process.ts';
import type { Random } from '../../../core/random.ts';
import type { UserModeSupport } from '../node-program.ts';
import type { Neighbourhood } from './neighbourhood.ts';

export class SeatedProcess<P> {
  readonly length: number;
  readonly #seat: Neighbourhood;
  readonly #process: P;

  constructor(seat: Neighbourhood, process: P) {
    this.length = seat.count;
    this.#seat = seat;
    this.#process = process;
  }

  /** Returns the process for this node. It's only valid until the next call. */
  at(number: number): P {
    this.#seat.number = number;
    return this.#process;
  }
}

export function spreadersOf(
  plan: RumorsPlan,
  seat: Neighbourhood,
  random: Random,
  userMode: UserModeSupport | undefined,
): SeatedProcess<Process<SubProtocolMessage>> {
  const { self, origin } = seat;
  const node = { self, origin, seat, peers: seat, random: random.fork('nodes') };
  const makeOwn = userMode?.make({ memory: undefined, isReal: false }, seat);
  return new SeatedProcess(seat, createRumorsProcess(plan, node, makeOwn));
}

export function averagersOf(
  { protocol: mode, cycleMs, cycles, topology, stop }: AveragingPlan,
  { inputs = { min: 0, max: 0 } }: CrowdPlan,
  seat: Neighbourhood,
  random: Random,
): SeatedProcess<GossipAveraging> {
  const values = random.fork('inputs');
  const process = new GossipAveraging({
    mode,
    cycleMs,
    cycles,
    stop,
    seat,
    self: seat.self,
    peers: seat,
    value: () => values.uniform(inputs.min, inputs.max),
    random: random.fork('nodes'),
    isOnGraph: topology !== undefined,
  });
  return new SeatedProcess(seat, process);
}
