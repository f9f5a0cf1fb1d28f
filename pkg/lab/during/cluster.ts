/** The public types for the `during` option of `run`, which lets a test drive a running cluster. */
/* oxlint-disable typescript/no-explicit-any -- Only a test knows the types of its protocol's values. */
import type * as z from 'zod';
import type { MemberState } from '../../algorithms/membership/claims.ts';
import type { GroupAnswer, GroupServices, LocalServices } from '../../services/api.ts';
import type { scheduleSchema } from '../../experiment/schema/sections/schedule.ts';

/** A node's status keys in an experiment. Reading a key that the experiment doesn't have is an error. */
export interface ClusterStatus {
  /** A custom protocol's state, as JSON. A Set is an array, and a Map is an array of entries. */
  readonly state: any;
  /** What the node decided in a custom protocol, agreement, or vectors. It's null until then. */
  readonly decision: any;
  /** The node's current value in agreement or vectors, or its estimate in averaging. It's null until it has one. */
  readonly value: any;
  /** The node's round in agreement, vectors, or clocks. It's null until the node has started one. */
  readonly round: number | null;
  /** In agreement, the spread of the values that the node last averaged. */
  readonly spread: number | null;
  /** In agreement or vectors, how many messages are waiting for a later round. */
  readonly buffered: number;
  /** With `membership`, what the node's failure detector thinks of each other node. */
  readonly members: Readonly<Record<string, MemberState>>;
  /** In gossip or broadcast, how many rumors or values the node has received. Its own rumors don't count. */
  readonly delivered: number;
  /** The node's clock, in ms. Only the difference between two readings means the same in both engines. */
  readonly clock: number;
}

/** An entry of `faults.schedule` without its times. A fault on messages affects all nodes, unless you list some. */
export type InjectedEntry = Untimed<NonNullable<z.input<typeof scheduleSchema>>[number]>;

type Untimed<Entry> = Entry extends { fault: 'split' | 'clock' | 'twins' }
  ? never
  : { readonly [Key in keyof Entry as Exclude<Key, Timing>]: Listed<Key, Entry[Key]> };

type Timing =
  | 'atMs'
  | 'atRound'
  | 'whenDecided'
  | 'forMs'
  | 'after'
  | 'times'
  | 'latestMs'
  | 'aimed';

/** A test makes its own choices, so it lists its nodes and edges. */
type Listed<Key, Value> = Key extends 'nodes'
  ? readonly string[] | 'all'
  : Key extends 'edges'
    ? readonly string[]
    : Value;

type Falsy = false | 0 | '' | null | undefined;

/**
 * A running cluster. Each fault is saved in the run's `faults.schedule`, and its promise resolves once it has taken
 * effect on all nodes. If the experiment doesn't allow the fault or is already over, the promise rejects with a
 * `LabError` whose code is `ERR_FAULT`. When your callback returns, any `restart` or `hold` ends, and the other faults
 * that it didn't heal are permanent.
 *
 * In the simulator, all times are virtual, and `nodes.status.get` with a key of `ClusterStatus` is the only service.
 */
export interface Cluster {
  /** The master's own services. */
  readonly local: LocalServices;
  /** The services of the `nodes` group, whose members are the live nodes. Calls bypass partitions. */
  readonly nodes: {
    readonly status: {
      get<K extends keyof ClusterStatus>(key: K): Promise<GroupAnswer<ClusterStatus[K]>>;
    };
  } & GroupServices;
  /**
   * Starts a fault, such as `{ fault: 'cut', edges: ['n1 <> n2'] }`. Resolves to a function that heals only this fault,
   * and does nothing if it's already healed. The next five methods are shorthand for it.
   */
  readonly inject: (entry: InjectedEntry) => Promise<() => Promise<void>>;
  /** Kills these nodes' processes permanently. */
  readonly crash: (...ids: string[]) => Promise<void>;
  /** Kills these nodes' processes. They restart when you call `heal`, or when your callback returns. */
  readonly restart: (...ids: string[]) => Promise<void>;
  /** Starts nodes whose `join` entries in `faults.schedule` have no time. Any others join when your callback returns. */
  readonly join: (...ids: string[]) => Promise<void>;
  /** Stops these nodes' processes. Calls to `nodes` list them in `errors`, and a rumor's `delivered` waits for them. */
  readonly pause: (...ids: string[]) => Promise<void>;
  /** Cuts these nodes off from the others. */
  readonly partition: (...ids: string[]) => Promise<void>;
  /** Ends all of your faults except crashes. */
  readonly heal: () => Promise<void>;
  /**
   * Sends a client request to a custom protocol's node, and resolves to the response. The request is checked and saved
   * like one in `protocol.requests`. Rejects with `ERR_REQUEST` if the node crashes or `timeoutMs` (10 s) passes first.
   */
  readonly request: (id: string, name: string, args?: unknown, timeoutMs?: number) => Promise<any>;
  /**
   * Reads a status key every 20 ms until `holds` returns a truthy value, and resolves to that value. `holds` gets the
   * values by node ID, without the nodes that are down, paused, or Byzantine. Rejects with `ERR_UNTIL`, which shows the
   * last values, if `timeoutMs` (10 s) passes first.
   */
  readonly until: <K extends keyof ClusterStatus, T>(
    key: K,
    holds: (values: Readonly<Record<string, ClusterStatus[K]>>) => T,
    timeoutMs?: number,
  ) => Promise<Exclude<T, Falsy>>;
  /** Lets this much of the run's time pass. Rejects with `ERR_DURING` if the run ends first. */
  readonly sleep: (ms: number) => Promise<void>;
}

/** If your protocol throws an error, `request`, `until`, and `sleep` stop waiting, but faults still work. */
export type During = (cluster: Cluster) => unknown;
