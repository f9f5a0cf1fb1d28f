/** `node.sample`, which custom gossip modes and averaging protocols share. */
import { type PeerList, samplePeers } from '../../algorithms/gossip/fan-out.ts';
import type { NodeId } from '../../core/ids.ts';
import type { Random } from '../../core/random.ts';

interface Sampler {
  readonly random: Random;
  readonly peers: PeerList;
  readonly self: NodeId;
}

export function sampleFor(
  { random, peers, self }: Sampler,
  count: unknown,
  except: unknown = [],
): readonly NodeId[] {
  if (typeof count !== 'number' || !Number.isInteger(count) || count < 0) {
    throw new RangeError(
      `node.sample(count): count must be a non-negative integer, but got ${String(count)}`,
    );
  }
  const unwanted = new Set(isIterable(except) ? except : [except]);
  unwanted.delete(undefined);
  // Sample extra peers to make up for the excluded ones. They come in random order, so the result stays uniform.
  const drawn = samplePeers(random, { peers, self, count: count + unwanted.size });
  return drawn.filter((peer) => !unwanted.has(peer)).slice(0, count);
}

function isIterable(value: unknown): value is Iterable<unknown> {
  return typeof value === 'object' && value !== null && Symbol.iterator in value;
}
