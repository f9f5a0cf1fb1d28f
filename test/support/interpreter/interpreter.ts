/**
 * A reference interpreter for custom protocols that shares no code with Murmuration's engines. It calls handlers
 * directly on mutable state objects, and simulates a crash by throwing an exception inside the handler.
 */
import { runInThisContext } from 'node:vm';

export interface Scenario {
  /** JavaScript source for an object literal that contains the protocol's handlers. */
  readonly source: string;
  readonly inputs: Readonly<Record<string, number>>;
  /** Returns more members for a node's `node` object, or replacements. */
  readonly membersOf?: (id: string) => object;
}

export interface Action {
  readonly node: string;
  /** A handler's name and arguments. If omitted, the node crashes between two steps. */
  readonly call?: readonly [handler: string, ...args: unknown[]];
  /** The node crashes just after this many sends, saves, and decisions, or for 0, just before the first. */
  readonly crashAfter?: number;
}

interface LiveNode {
  id: string;
  input: number;
  dead: boolean;
  state: unknown;
  decided: boolean;
  decision: unknown;
}

export interface World {
  readonly nodes: Record<string, LiveNode>;
  readonly saved: Record<string, unknown>;
  /** The in-flight messages and pending timers. */
  pending: Action[];
}

const isLoopback = ({ node, call }: Action) => call?.[0] === 'message' && call[2] === node;

/** A node's messages to itself arrive in order. */
const isNextInOrder = (action: Action, pending: readonly Action[]) =>
  !isLoopback(action) || pending.find((it) => isLoopback(it) && it.node === action.node) === action;

const CRASH = new Error('crash');

export const textOf = (value: unknown): string =>
  JSON.stringify(value, (_, part) => (typeof part?.has === 'function' ? { set: [...part] } : part));

export class Interpreter {
  readonly #handlers;
  readonly #inputs;
  readonly #membersOf;

  constructor({ source, inputs, membersOf }: Scenario) {
    this.#membersOf = membersOf;
    this.#handlers = runInThisContext(`(${source})`);
    this.#inputs = inputs;
  }

  newWorld(): World {
    const nodes = Object.entries(this.#inputs).map(([id, input]) => [
      id,
      { id, input, dead: false, state: null, decided: false, decision: null },
    ]);
    return { nodes: Object.fromEntries(nodes), saved: {}, pending: [] };
  }

  /** Performs an action, and returns the number of points during it at which the node could have crashed. */
  perform(world: World, { node: id, call, crashAfter }: Action): number {
    const own = world.nodes[id]!;
    const crash = () => {
      own.dead = true;
      world.saved[id] ??= null;
      world.pending = world.pending.filter(({ node }) => node !== id);
    };
    let points = 0;
    const effect =
      <Args extends unknown[]>(act: (...args: Args) => unknown) =>
      (...args: Args) => {
        if (crashAfter === 0) throw CRASH;
        act(...structuredClone(args));
        if (++points === crashAfter) throw CRASH;
      };
    const peers = Object.keys(this.#inputs).filter((other) => other !== id);
    const send = effect(
      (to: string, message: unknown) =>
        world.nodes[to]!.dead || world.pending.push({ node: to, call: ['message', message, id] }),
    );
    const node = {
      id,
      peers,
      input: own.input,
      state: own.state,
      // A message to the node itself isn't traffic, so it isn't a crash point.
      send: (to: string, message: unknown) =>
        to === id
          ? world.pending.push({ node: id, call: ['message', message, id] })
          : send(to, message),
      broadcast: (message: unknown) => peers.map((to) => send(to, message)),
      after: (_: number, name: string) => world.pending.push({ node: id, call: ['timer', name] }),
      save: effect((value: unknown) => (world.saved[id] = value)),
      decide: effect(
        (decision: unknown) => own.decided || Object.assign(own, { decided: true, decision }),
      ),
      log: () => {},
    };
    Object.defineProperties(node, Object.getOwnPropertyDescriptors(this.#membersOf?.(id) ?? {}));
    try {
      if (call === undefined) throw CRASH;
      const [handler, ...args] = call;
      if (handler === 'start') [own.dead, node.state] = [false, this.#handlers.state(node)];
      this.#handlers[handler](node, ...(handler === 'start' ? [world.saved[id]] : args));
    } catch (error) {
      if (error !== CRASH) throw error;
      crash();
    }
    own.state = node.state;
    return points;
  }

  /** Returns the argument that an invariant or a check should receive in this state, serialized as JSON. */
  argumentIn(world: World, kind: 'invariant' | 'check'): string {
    const all = Object.values(world.nodes);
    const started = all.filter(({ state }) => state !== null);
    const inputs = this.#inputs;
    return textOf({
      ids: Object.keys(inputs),
      inputs,
      settings: {},
      f: 1,
      nodes:
        kind === 'check'
          ? all.map((it) => ({ ...it, state: it.state ?? this.#handlers.state(it) }))
          : started,
      living: started.filter(({ dead }) => !dead),
    });
  }

  /**
   * Runs a schedule and returns the arguments that invariants and checks should receive, skipping consecutive
   * duplicates.
   */
  follow(schedule: readonly Action[]): SeenArguments {
    const world = this.newWorld();
    const moments: string[] = [];
    for (const action of schedule) {
      this.perform(world, action);
      const moment = this.argumentIn(world, 'invariant');
      if (hasStarted(world) && moment !== moments.at(-1)) moments.push(moment);
    }
    return { moments, ends: [this.argumentIn(world, 'check')] };
  }

  /**
   * Explores every schedule with at most one crash and one restart, and returns all arguments that invariants and
   * checks could receive.
   */
  exploreAll(): SeenArguments {
    const [visited, moments, ends] = [new Set<string>(), new Set<string>(), new Set<string>()];
    const visit = (world: World, gone: string | undefined, hasRestarted: boolean): void => {
      const key = textOf([
        world.nodes,
        world.saved,
        world.pending.map(textOf).toSorted(),
        world.pending.filter(isLoopback).map(textOf),
        gone,
        hasRestarted,
      ]);
      if (visited.has(key)) return;
      visited.add(key);
      if (hasStarted(world)) moments.add(this.argumentIn(world, 'invariant'));
      const nodes = Object.values(world.nodes).filter(({ id }) => id !== gone);
      const idle = nodes.filter(({ dead, state }) => dead || state === null).map(({ id }) => id);
      const steps = [
        ...idle.map((node): Action => ({ node, call: ['start'] })),
        ...world.pending.filter(
          (action) => !idle.includes(action.node) && isNextInOrder(action, world.pending),
        ),
      ];
      if (steps.length === 0) ends.add(this.argumentIn(world, 'check'));
      const attempt = (step: Action, crash = {}) => {
        const next = structuredClone({
          ...world,
          pending: world.pending.filter((it) => it !== step),
        });
        return { next, points: this.perform(next, { ...step, ...crash }) };
      };
      const visitCrash = (step: Action, crashAfter: number) => {
        if (gone === undefined) visit(attempt(step, { crashAfter }).next, step.node, hasRestarted);
        if (!hasRestarted) visit(attempt(step, { crashAfter }).next, gone, true);
      };
      for (const { id, dead } of nodes) if (!dead) visitCrash({ node: id }, 0);
      for (const step of steps) {
        const { next, points } = attempt(step);
        visit(next, gone, hasRestarted);
        for (let point = 1; point <= points; point++) visitCrash(step, point);
      }
    };
    visit(this.newWorld(), undefined, false);
    return { moments: [...moments], ends: [...ends] };
  }
}

export interface SeenArguments {
  readonly moments: string[];
  readonly ends: string[];
}

function hasStarted({ nodes }: World): boolean {
  return Object.values(nodes).some(({ state }) => state !== null);
}
