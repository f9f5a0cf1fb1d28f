/** Swarm testing (`--swarm`) for custom protocols. Each seed gets a random variant of the experiment. */
import { pick, type Random } from '../../core/random.ts';
import type { Swarm } from '../../experiment/search/kind-search.ts';
import { unmetPrecondition } from './needs.ts';
import type { ProtocolConfig } from './schema.ts';
import { nodeCount } from '../../experiment/schema/nodes.ts';
import { faultCount } from '../../experiment/schema/sections/random-faults.ts';

const DELAYS = [1, { min: 1, max: 5 }, { min: 1, max: 20 }, { min: 1, max: 60 }, { mean: 15 }];

/** Multipliers for the numbers of requests and faults. */
const LOAD_FACTORS = [0.1, 0.3, 1];
const FAULT_FACTORS = [0.3, 1, 2];

/** How much to relax `answerMs` in a variant, because the deadline was tuned for the original network delays. */
const DEADLINE_FACTOR = 10;

/**
 * Varies the cluster size, the delays, and the numbers of requests and faults. The fault types stay the same, because
 * they're what the protocol claims to tolerate. Many bugs appear only in certain variants. For example, losing a vote
 * in a leader election matters only with two simultaneous candidates, which needs slow messages and a small cluster.
 */
export const protocolSwarm: Swarm<'protocol'> = {
  draw: drawVariant,
  admits: (experiment) => unmetPrecondition(experiment) === undefined,
};

function drawVariant(base: ProtocolConfig, seed: number, random: Random): object {
  const { sweep: _, protocol, network, faults, ...others } = { sweep: undefined, ...base };
  const f = protocol.f === 0 ? 0 : 1 + random.integer(protocol.f);
  const { liars, random: randomFaults } = faults;
  return {
    ...others,
    seed,
    engine: 'sim',
    protocol: {
      ...protocol,
      f,
      ...(protocol.load && {
        load: { ...protocol.load, rate: protocol.load.rate * pick(LOAD_FACTORS, random) },
      }),
      ...(protocol.answerMs && { answerMs: DEADLINE_FACTOR * protocol.answerMs }),
    },
    nodes: drawNodes(base, f),
    network: { ...network, delayMs: random.chance(0.2) ? network.delayMs : pick(DELAYS, random) },
    faults: {
      ...faults,
      ...(liars && { liars: { ...liars, nodes: limitLiars(liars.nodes, f) } }),
      ...(randomFaults && {
        random: {
          ...randomFaults,
          restarts: scaleFaults(faultCount(randomFaults, 'restarts'), random),
          partitions: scaleFaults(faultCount(randomFaults, 'partitions'), random),
          pauses: scaleFaults(faultCount(randomFaults, 'pauses'), random),
          lastMs: pick([10, 100, randomFaults.lastMs], random),
          splits: scaleFaults(faultCount(randomFaults, 'splits'), random),
          clockJumps: scaleFaults(faultCount(randomFaults, 'clockJumps'), random),
        },
      }),
    },
  };
}

/** Scales the cluster size with `f`, unless an explicit list of nodes or inputs fixes the size. */
function drawNodes(base: ProtocolConfig, f: number): ProtocolConfig['nodes'] {
  const { nodes, protocol } = base;
  if (
    f === protocol.f ||
    !('count' in nodes) ||
    Array.isArray(nodes.inputs) ||
    nodes.ids !== undefined
  )
    return nodes;
  const count = Math.ceil(((nodeCount(base) - 1) * f) / protocol.f) + 1;
  return { ...nodes, count };
}

const limitLiars = (nodes: number | readonly string[], f: number): number | readonly string[] =>
  typeof nodes === 'number' ? Math.min(nodes, f) : nodes.slice(0, f);

const scaleFaults = (count: number, random: Random): number =>
  Math.min(100, Math.ceil(count * pick(FAULT_FACTORS, random)));
