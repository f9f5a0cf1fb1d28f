/**
 * The attacks on a protocol with `protocol.epsilon`. Each is an ordinary experiment within the user's own model, with a
 * fixed delay for each link. An attack treats the nodes of a group alike. In a small cluster, each node is a group.
 */
import type { CrashPoint } from '../../core/crash-point.ts';
import type { NodeId } from '../../core/ids.ts';
import { itemAt } from '../../core/item-at.ts';
import type { Json } from '../../core/json.ts';
import { type Random, pick } from '../../core/random.ts';
import { roomForCrashes } from '../../experiment/crashes.ts';
import { regionsOf } from '../../experiment/delays.ts';
import { byzantineIds, inputsIfAny, nodeIds } from '../../experiment/schema/nodes.ts';
import { faultCount } from '../../experiment/schema/sections/random-faults.ts';
import { LATENCY_MS } from '../../sim/latency.ts';
import type { ProtocolConfig } from './schema.ts';

/** A larger cluster's nodes are grouped, because a climb couldn't tune the delay of every link. */
const SINGLE_NODES_MAX = 24;

/**
 * In a `plain` split, each side hears the f most distant values last. `graded` orders all senders, for a protocol that
 * doesn't wait for n - f of them. In `crossed`, each side hears the other first, which is worse for a protocol that
 * leaves out its own value.
 */
const SHAPES = ['plain', 'graded', 'crossed'] as const;

/** How many times its mean an exponential delay gets, and how many times the shortest delay the longest is, if it can be 0. */
const [MEANS_MAX, SLOWDOWN] = [3, 20];

export interface SpreadAttack {
  /** For each group, where its inputs lie in the file's range, from 0 to 1. It's ignored if the file has no range. */
  readonly heights: readonly number[];
  /** For each receiving group, how slow each sending group's links are, from 0 to 1. */
  readonly slowness: readonly (readonly number[])[];
  readonly crashes: readonly CrashPoint[];
  /** How many honest nodes the Byzantine nodes pull up. */
  readonly highSide: number;
  /** Whether the run keeps the file's lossy links and random faults, which usually only mix the values. */
  readonly isNoisy: boolean;
}

type Range = readonly [min: number, max: number];

export class AttackSpace {
  readonly #config: ProtocolConfig;
  readonly #ids: readonly NodeId[];
  /** The honest nodes, from the lowest input to the highest. */
  readonly #honest: readonly NodeId[];
  /** The honest groups, in that order, and then the Byzantine ones. */
  readonly #groups: readonly (readonly NodeId[])[];
  readonly #honestGroups: number;
  readonly #groupOf: ReadonlyMap<NodeId, number>;
  /** For each receiving group, the delays that the file allows from each sending group. */
  readonly #delays: readonly (readonly Range[])[];
  /** Set if the file leaves the inputs open. */
  readonly #inputRange: Range | undefined;
  readonly #crashesMax: number;

  /** @param inputs The inputs that the seed drew. */
  constructor(config: ProtocolConfig, inputs: readonly Json[]) {
    const { crash, random, plan, schedule } = config.faults;
    const [ids, given, liars] = [nodeIds(config), inputsIfAny(config), byzantineIds(config)];
    const range = given !== undefined && 'uniform' in given ? given.uniform : undefined;
    // We place a crash by its sends, so we couldn't keep it within a window of time.
    const isAnyTime = random?.fromMs === 0 && random.forMs === undefined;
    const allowed =
      crash.probability > 0 ? Infinity : isAnyTime ? faultCount(random, 'crashes') : 0;
    this.#config = config;
    this.#ids = ids;
    this.#inputRange = range && [range.min, range.max];
    this.#crashesMax =
      !plan && schedule.length === 0 ? Math.min(allowed, roomForCrashes(config)) : 0;
    this.#honest = ids
      .map((id, i) => ({ id, input: range ? 0 : Number(inputs[i]) || 0 }))
      .toSorted((a, b) => a.input - b.input)
      .flatMap(({ id }) => (liars.includes(id) ? [] : id));
    const regions = regionsIn(config);
    const honest = this.#grouped(this.#honest, regions);
    this.#honestGroups = honest.length;
    this.#groups = [...honest, ...this.#grouped(liars, regions)];
    this.#groupOf = new Map(this.#groups.flatMap((group, i) => group.map((id) => [id, i])));
    const places = this.#groups.map((group) => regions?.get(itemAt(group, 0)) ?? '');
    this.#delays = places.map((to) => places.map((from) => delayRange(config, from, to)));
  }

  /** The attacks from the lower-bound proofs. The plainest come first, because they also replay best over TCP. */
  starts(): readonly [SpreadAttack, ...SpreadAttack[]] {
    const [{ f }, count] = [this.#config.protocol, this.#honestGroups];
    const ends = [f, this.#honest.length - f].map((nodes) => this.#groupsWithin(nodes));
    const splits = SHAPES.flatMap((shape) =>
      Array.from({ length: count - 1 }, (_, i) => i + 1).flatMap((low) =>
        [...new Set(this.#inputRange ? [low, ...ends] : [low])].map((lowInputs) =>
          Object.assign(this.#even(lowInputs), this.#split(low, shape)),
        ),
      ),
    );
    const ladders = this.#crashesMax === 0 ? [] : [this.#ladder(false), this.#ladder(true)];
    const even = this.#even(count >> 1);
    const noisy = this.#hasNoise ? [even, ...splits.slice(0, count)] : [];
    return [even, ...splits, ...ladders, ...noisy.map((attack) => ({ ...attack, isNoisy: true }))];
  }

  get #hasNoise(): boolean {
    const [{ loss, duplicate, reorder }, { random }] = [this.#config.network, this.#config.faults];
    return loss + duplicate + reorder > 0 || random !== undefined;
  }

  /** Changes one thing, or sometimes a few. */
  changed(attack: SpreadAttack, random: Random): SpreadAttack {
    const { heights, slowness } = attack;
    const { length } = this.#groups;
    const [to, from, other] = [
      random.integer(length),
      random.integer(length),
      random.integer(length),
    ];
    const [links, level] = [itemAt(slowness, to), pick([0, 1, random.float()], random)];
    const heard = (row: readonly number[]): Partial<SpreadAttack> => ({
      slowness: slowness.with(to, row),
    });
    const moves = [
      () => heard(links.with(from, level)),
      () => heard(links.with(from, itemAt(links, other)).with(other, itemAt(links, from))),
      () => heard(itemAt(slowness, other)),
      () => heard(links.map(() => level)),
      () => ({ slowness: slowness.map((row) => row.with(from, level)) }),
      this.#inputRange && (() => ({ heights: heights.with(to, level) })),
      this.#honestGroups < length &&
        (() => ({ highSide: 1 + random.integer(this.#honest.length) })),
      this.#hasNoise && (() => ({ isNoisy: !attack.isNoisy })),
      this.#crashesMax > 0 && (() => ({ crashes: this.#withMovedCrash(attack.crashes, random) })),
    ].filter((move) => typeof move === 'function');
    const next = { ...attack, ...pick(moves, random)() };
    return random.chance(1 / 2) ? this.changed(next, random) : next;
  }

  experimentOf({ heights, slowness, crashes, highSide, isNoisy }: SpreadAttack): ProtocolConfig {
    const [{ nodes, network, faults }, range] = [this.#config, this.#inputRange];
    const random = isNoisy ? faults.random : undefined;
    // The file's random faults may already have all of the crashes that it allows.
    const { liars, plan = random ? [] : crashes, schedule } = faults;
    const { deliveries: _, ...links } = network;
    const strategy = liars?.strategy ?? 'split-brain';
    const inputs = range && this.#ids.map((id) => within(range, itemAt(heights, this.#group(id))));
    return {
      ...this.#config,
      nodes: inputs && 'count' in nodes ? { ...nodes, inputs } : nodes,
      network: {
        ...links,
        delayMs: this.#delayTable(slowness),
        latencyMs: 0,
        ...(!isNoisy && { loss: 0, duplicate: 0, reorder: 0 }),
      },
      faults: {
        crash: { probability: 0 },
        plan,
        schedule,
        ...(random && { random }),
        ...(liars && { liars: { ...liars, strategy } }),
        ...(liars && strategy === 'split-brain' && { highSide: faults.highSide ?? highSide }),
      },
    };
  }

  /** Each group is a region that's named after its first node. */
  #delayTable(slowness: SpreadAttack['slowness']): ProtocolConfig['network']['delayMs'] {
    const nameOf = (id: NodeId): NodeId => itemAt(itemAt(this.#groups, this.#group(id)), 0);
    const names = this.#ids.filter((id) => nameOf(id) === id);
    const delayMs = (from: number, to: number): number =>
      within(itemAt(itemAt(this.#delays, to), from), itemAt(itemAt(slowness, to), from));
    const rows = names.map(
      (from) => [from, names.map((to) => delayMs(this.#group(from), this.#group(to)))] as const,
    );
    const others = this.#ids.flatMap((id) =>
      nameOf(id) === id ? [] : [[id, nameOf(id)] as const],
    );
    return {
      regions: Object.fromEntries(rows),
      jitter: 0,
      ...(others.length > 0 && { nodes: Object.fromEntries(others) }),
    };
  }

  #group(id: NodeId): number {
    return this.#groupOf.get(id) ?? 0;
  }

  /** Cuts a large cluster where the proofs do: after the f lowest nodes, in the middle, and before the f highest. */
  #grouped(
    ids: readonly NodeId[],
    regions: ReadonlyMap<NodeId, string> | undefined,
  ): readonly (readonly NodeId[])[] {
    if (this.#ids.length <= SINGLE_NODES_MAX) return ids.map((id) => [id]);
    const [{ f }, { length }] = [this.#config.protocol, ids];
    const cuts = [1, f, length >> 1, length - f, length - 1];
    const keyOf = (id: NodeId, i: number): string =>
      `${cuts.filter((cut) => cut <= i).length} ${regions?.get(id)}`;
    return [...Map.groupBy(ids, keyOf).values()];
  }

  /** How many groups the lowest honest nodes take up. */
  #groupsWithin(nodes: number): number {
    return new Set(this.#honest.slice(0, Math.max(0, nodes)).map((id) => this.#group(id))).size;
  }

  /** Every link is fast, and the first `low` groups have the lowest input. */
  #even(low: number): SpreadAttack {
    return {
      heights: this.#groups.map((_, i) => Number(i >= low)),
      slowness: this.#groups.map(() => this.#groups.map(() => 0)),
      crashes: [],
      highSide: 1,
      isNoisy: false,
    };
  }

  /** The first `low` groups hear the highest values last, and the others hear the lowest values last. */
  #split(low: number, shape: (typeof SHAPES)[number]): Pick<SpreadAttack, 'slowness' | 'highSide'> {
    const [{ f }, honest] = [this.#config.protocol, this.#groups.slice(0, this.#honestGroups)];
    const slowness = this.#groups.map((_, to) => {
      const isLow = to < low || to >= honest.length;
      const senders = honest.map((group, from) => ({
        from,
        size: group.length - Number(from === to),
      }));
      const row = this.#groups.map(() => 0);
      const all = senders.reduce((sum, { size }) => sum + size, 0);
      let later = 0;
      for (const { from, size } of isLow === (shape === 'crossed')
        ? senders
        : senders.toReversed()) {
        if (size > 0) row[from] = shape === 'graded' ? 1 - later / all : Number(later < f);
        later += size;
      }
      return row;
    });
    return { slowness, highSide: honest.slice(low).flat().length };
  }

  /** An extreme value passes down a chain of nodes. Each crashes during a broadcast, once that has reached the next. */
  #ladder(isHigh: boolean): SpreadAttack {
    const [ids, first] = [this.#ids, this.#honest.at(isHigh ? -1 : 0)];
    const others = ids.filter((id) => id !== first && this.#group(id) < this.#honestGroups);
    const chain = first === undefined ? others : [first, ...others];
    const crashes = chain
      .slice(0, Math.min(this.#crashesMax, chain.length - 1))
      .map((node, round) => {
        const [own, next] = [ids.indexOf(node), ids.indexOf(itemAt(chain, round + 1))];
        return { node, afterSends: round * (ids.length - 1) + next + Number(next < own) };
      });
    return { ...this.#even(isHigh ? this.#honestGroups - 1 : 1), crashes };
  }

  /** The first crash is in the first broadcast, the second one in the second, and so on. */
  #withMovedCrash(crashes: SpreadAttack['crashes'], random: Random): SpreadAttack['crashes'] {
    const [place, peers] = [random.integer(this.#crashesMax), this.#ids.length - 1];
    const other = pick(this.#honest, random);
    const node = pick([other, crashes[place]?.node ?? other], random);
    const added = { node, afterSends: place * peers + 1 + random.integer(peers + 1) };
    const rest = crashes.toSpliced(place, 1).filter((crash) => crash.node !== node);
    return random.chance(1 / 5) ? rest : rest.toSpliced(place, 0, added);
  }
}

function regionsIn(config: ProtocolConfig): ReadonlyMap<NodeId, string> | undefined {
  const { delayMs } = config.network;
  return typeof delayMs === 'object' && 'regions' in delayMs
    ? regionsOf(delayMs, nodeIds(config))
    : undefined;
}

/** The delays that the file allows between two regions. */
function delayRange({ network }: ProtocolConfig, from: string, to: string): Range {
  const { delayMs: delay, latencyMs = LATENCY_MS } = network;
  let [min, max] = [0, 0];
  if (typeof delay === 'number') [min, max] = [delay, delay];
  else if ('min' in delay) ({ min, max } = delay);
  else if ('mean' in delay) max = MEANS_MAX * delay.mean;
  else {
    min = delay.regions[from]?.[Object.keys(delay.regions).indexOf(to)] ?? 0;
    max = min * (1 + delay.jitter);
  }
  // A message never takes quite as long as its bound, so it arrives before a timer of that length.
  if (latencyMs === 0) max -= (max - min) / 1000;
  // The latency is the only room that a constant delay leaves.
  max = Math.max(max, min + latencyMs / 2);
  // A delay of 0 would let a busy protocol stop the clock.
  return [min || max / SLOWDOWN, max];
}

/** Rounds a level between the ends, so that the saved experiment is easy to read. */
function within([min, max]: Range, level: number): number {
  return level === 1 ? max : Math.min(max, min + Number((level * (max - min)).toPrecision(3)));
}
