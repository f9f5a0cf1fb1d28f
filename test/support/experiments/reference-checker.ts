/**
 * A model checker without state space reduction, for the protocols in `test/fixtures/explore/table.mjs`. It shares no
 * code with the real checker. It copies whole states, and tries every event, clock tick, and fault at every point.
 */
import { join } from 'node:path';
import { REPO_ROOT } from '../repository.ts';

export const TABLE_FILE = join(REPO_ROOT, 'test/fixtures/explore/table.mjs');
const { default: protocol, outcomeOf, momentOf } = await import(TABLE_FILE);

export interface TableSettings {
  readonly seed: number;
  readonly n: number;
  /** How many messages and timers a process may create. */
  readonly fuel: number;
  readonly f?: number;
  readonly timers?: boolean;
  readonly coins?: boolean;
  /** Whether nodes also send to themselves. */
  readonly loopback?: boolean;
  readonly facts?: boolean;
  readonly ordered?: boolean;
  readonly loss?: boolean;
  readonly duplicate?: boolean;
  readonly restart?: boolean;
  /** Whether peers get `down` and `back` notices when a node restarts. They always get `down` for a permanent crash. */
  readonly notices?: boolean;
  /** The target node of each request, in chronological order. */
  readonly requests?: readonly string[];
}

interface Node {
  life: 'new' | 'on' | 'off' | 'dead';
  timers: [name: string, ticks: number][];
  /** The protocol's state. A crash clears it, except in `referenceMoments()`, which needs the state as of the crash. */
  state: unknown;
  decision: unknown;
  saved?: unknown;
}

type Notice = 'down' | 'back';

interface World {
  nodes: Node[];
  net: [from: number, to: number, body: number | Notice][];
  requests: { isPending: boolean; answer?: unknown }[];
  facts: { node: string; name: string }[];
  crashes: number;
  restarts: number;
  duplicates: number;
}

/**
 * We divide each millisecond into three ticks, so that two messages can arrive at different times between one whole
 * millisecond and the next.
 */
const TICKS_PER_MS = 3;

const notifyPeers = (world: World, from: number, notice: Notice): void => {
  for (const [to, { life }] of world.nodes.entries())
    if (to !== from && (life === 'new' || life === 'on')) world.net.push([from, to, notice]);
};

/** Returns the outcomes of all runs that become quiescent. */
export function referenceOutcomes(settings: TableSettings): readonly string[] {
  return search(settings, false).outcomes;
}

/** All combinations of node states that an invariant can see. */
export function referenceInvariantStates(settings: TableSettings): readonly string[] {
  return search(settings, true).moments;
}

function search(settings: TableSettings, keepsStates: boolean) {
  const moments = new Set<string>();
  const ids = Array.from({ length: settings.n }, (_, i) => `n${i + 1}`);
  const [seen, found] = [new Set<string>(), new Set<string>()];
  // Assign each packet to a FIFO queue. `down` and `back` notices about a node have a separate queue, so they stay in
  // order with each other, but not with that node's messages.
  const queueOf = ([from, to, body]: World['net'][number]) =>
    [from, to, typeof body === 'string' ? 'notice' : settings.ordered ? 'message' : body].join();
  const add = (world: World): void => {
    world.net.sort((a, b) => queueOf(a).localeCompare(queueOf(b)));
    seen.add(JSON.stringify(world));
  };
  const edit = (key: string, change: (world: World) => unknown): void => {
    const world: World = JSON.parse(key);
    change(world);
    add(world);
  };
  const die = (key: string, i: number): void => {
    const { crashes, restarts }: World = JSON.parse(key);
    for (const life of [...(crashes ? ['dead'] : []), ...(restarts ? ['off'] : [])])
      edit(key, (world) => {
        const saved = world.nodes[i]!.saved ?? null;
        const state = keepsStates ? world.nodes[i]!.state : null;
        Object.assign(world.nodes[i]!, { life, timers: [], state, saved });
        world[life === 'dead' ? 'crashes' : 'restarts'] -= 1;
        world.net = world.net.filter(([, to]) => to !== i);
        if (life === 'dead' || settings.notices) notifyPeers(world, i, 'down');
      });
  };
  const step = (
    key: string,
    i: number,
    prepare: (world: World, me: Node) => unknown,
    call: (node: object) => void,
  ): void => {
    for (const coin of settings.coins ? [0, 1, 2] : [0]) {
      const world: World = JSON.parse(key);
      const me = world.nodes[i]!;
      const crashPoints: string[] = [];
      const effect =
        <A extends unknown[]>(change: (...args: A) => unknown) =>
        (...args: A): void => {
          change(...args);
          crashPoints.push(JSON.stringify(world));
        };
      const cancel = (name: string) => (me.timers = me.timers.filter(([other]) => other !== name));
      prepare(world, me);
      call({
        self: ids[i],
        peers: ids.filter((id) => id !== ids[i]),
        settings,
        state: me.state,
        cancel,
        pick: (items: unknown[]) => items[coin],
        after: (ms: number, name: string) => cancel(name).push([name, TICKS_PER_MS * ms]),
        send(id: string, body: number) {
          const to = ids.indexOf(id);
          if (to === i) me.timers.push([`self ${body}`, 0]);
          else
            effect(
              () => ['new', 'on'].includes(world.nodes[to]!.life) && world.net.push([i, to, body]),
            )();
        },
        emit: effect((name: string) => world.facts.push({ node: ids[i]!, name })),
        save: effect((value: unknown) => settings.restart && (me.saved = value)),
        answer: effect(
          ({ id }: { id: number }, value: unknown) => (world.requests[id]!.answer = value),
        ),
        decide: effect((value: unknown) => (me.decision ??= value)),
      });
      for (const point of crashPoints) die(point, i);
      add(world);
    }
  };
  const boot = (world: World, me: Node): void => {
    const i = world.nodes.indexOf(me);
    if (me.life === 'off' && settings.notices) {
      notifyPeers(world, i, 'back');
      // The node missed all notices while it was down, so it's told which peers are gone.
      for (const [from, { life }] of world.nodes.entries())
        if (life === 'dead') world.net.push([from, i, 'down']);
    }
    Object.assign(me, { life: 'on', state: protocol.state({ settings }) });
  };
  const nextRequest = (world: World, i: number): number =>
    world.requests.findIndex(
      ({ isPending }, id) => isPending && settings.requests?.[id] === ids[i],
    );

  add({
    nodes: ids.map(() => ({ life: 'new', timers: [], state: null, decision: null })),
    net: [],
    requests: (settings.requests ?? []).map(() => ({ isPending: true })),
    facts: [],
    crashes: settings.f ?? 0,
    restarts: Number(settings.restart === true),
    duplicates: Number(settings.duplicate === true),
  });
  for (const key of seen) {
    const world: World = JSON.parse(key);
    const started = world.nodes.flatMap(({ state }, i) => (state ? [{ id: ids[i], state }] : []));
    if (started.length > 0) moments.add(momentOf({ nodes: started }));
    for (const [i, { life, timers, saved }] of world.nodes.entries()) {
      if (life === 'new' || life === 'off')
        step(key, i, boot, (node) => protocol.start(node, saved));
      if (life === 'new' || life === 'on') die(key, i);
      const id = nextRequest(world, i);
      const take = (next: World) => (next.requests[id]!.isPending = false);
      if (id >= 0 && life === 'on') step(key, i, take, (node) => protocol.request(node, { id }));
      // A request is lost if it arrives while its node is down.
      if (id >= 0 && life === 'off') edit(key, take);
      const due = timers.findIndex(([, ticks]) => ticks === 0);
      if (due >= 0)
        step(
          key,
          i,
          (_, me) => me.timers.splice(due, 1),
          (node) => {
            const [name] = timers[due]!;
            if (name.startsWith('self ')) protocol.message(node, Number(name.slice(5)), ids[i]);
            else protocol.timer(node, name);
          },
        );
      else if (timers.length > 0)
        edit(key, (next) => next.nodes[i]!.timers.forEach((timer) => timer[1]--));
    }
    for (const [at, [from, to, body]] of world.net.entries()) {
      if (world.nodes[to]!.life !== 'on') continue;
      if (at > 0 && queueOf(world.net[at - 1]!) === queueOf([from, to, body])) continue;
      const call = (node: object) =>
        typeof body === 'string'
          ? protocol[body](node, ids[from])
          : protocol.message(node, body, ids[from]);
      step(key, to, (next) => next.net.splice(at, 1), call);
      if (typeof body === 'string') continue;
      if (world.duplicates > 0) step(key, to, (next) => next.duplicates--, call);
      if (settings.loss) edit(key, (next) => next.net.splice(at, 1));
    }
    const isResting = ({ life, timers }: Node, i: number) =>
      life === 'dead' || (life === 'on' && timers.length === 0 && nextRequest(world, i) < 0);
    if (world.net.length > 0 || !world.nodes.every(isResting)) continue;
    const nodes = world.nodes.map((node) => ({ ...node, dead: node.life === 'dead' }));
    found.add(outcomeOf({ settings, nodes, facts: world.facts, requests: world.requests }));
  }
  return { outcomes: [...found], moments: [...moments] };
}
