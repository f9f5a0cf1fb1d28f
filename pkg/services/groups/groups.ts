/**
 * This node's view of the groups and their members. Other nodes may have a different view. When a node crashes or
 * leaves, we remember which groups it was in, in case the node comes back.
 */
import { LabError } from '../../core/errors.ts';
import { getOrInsert, setBounded } from '../../core/maps.ts';
import type { KeyOf, NodeInfo } from '../node-info.ts';
import { addressText } from '../../core/ip.ts';

/** A group's nodes, keyed by short ID. */
export type Group = Readonly<Record<string, NodeInfo>>;

/** The maximum length of a group name. */
export const GID_MAX = 256;

/** The group that contains only this node. It always exists and can't be changed. */
export const LOCAL = 'local';

/** The group of all known nodes. Adding a node to any group also adds it to this one. */
export const ALL = 'all';

/**
 * Names that groups can't use, because they're already properties of the API object (`api.ts`). `then` is reserved
 * because it would make that object look like a promise.
 */
const RESERVED_NAMES: readonly string[] = [LOCAL, 'node', 'util', 'templates', 'then'];

/** The maximum number of nodes to remember after the user removes them from `all`. */
const EXCLUDED_MAX = 10_000;

/** The maximum number of short IDs to cache. */
const SIDS_MAX = 10_000;

interface GroupsOptions {
  readonly self: NodeInfo;
  /** Computes a node's short ID. */
  readonly sidOf: (node: NodeInfo) => string;
  readonly keyOf: KeyOf;
}

export class Groups {
  /** The groups whose members users can't change. */
  readonly managed = new Set<string>();
  readonly #groups = new Map<string, Record<string, NodeInfo>>();
  readonly #self: NodeInfo;
  readonly #computeSid: (node: NodeInfo) => string;
  readonly #keyOf: KeyOf;
  /** Caches short IDs by address, because hashing is the most expensive thing that this class does with a node. */
  readonly #sids = new Map<string, string>();
  readonly #listeners: ((gid: string) => void)[] = [];
  readonly #lost: LostMemberships;
  /** The nodes that the user has removed from `all`, by key. Only the user can add them back. */
  readonly #excluded = new Map<string, NodeInfo>();

  constructor({ self, sidOf, keyOf }: GroupsOptions) {
    this.#self = self;
    this.#computeSid = sidOf;
    this.#keyOf = keyOf;
    this.#lost = new LostMemberships(keyOf);
    for (const gid of [LOCAL, ALL]) this.#groups.set(gid, { [sidOf(self)]: self });
  }

  /** Registers a listener to call whenever a group is created or deleted, or its members change. */
  onChange(changed: (gid: string) => void): void {
    this.#listeners.push(changed);
  }

  has(gid: string): boolean {
    return this.#groups.has(gid);
  }

  get names(): readonly string[] {
    return [...this.#groups.keys()];
  }

  /** Returns a node's short ID, from the cache if possible. */
  sidOf(node: NodeInfo): string {
    // Include any assigned ID in the key, because a restarted node can get another node's old port.
    const key = `${addressText(node)} ${typeof node['id'] === 'string' ? node['id'] : ''}`;
    const known = this.#sids.get(key);
    if (known !== undefined) return known;
    const sid = this.#computeSid(node);
    setBounded(this.#sids, key, sid, SIDS_MAX);
    return sid;
  }

  /**
   * Returns a copy of a group.
   * @throws {LabError} `ERR_NO_GROUP`.
   */
  get(gid: string): Group {
    return { ...this.#require(gid) };
  }

  /** Looks up one member in constant time. */
  member(gid: string, sid: string): NodeInfo | undefined {
    const group = this.#groups.get(gid) ?? {};
    return Object.hasOwn(group, sid) ? group[sid] : undefined;
  }

  /** Like `get`, but without this node. */
  othersIn(gid: string): Group {
    const members = Object.entries(this.#require(gid));
    return Object.fromEntries(members.filter(([, node]) => !this.#isSame(node, this.#self)));
  }

  /** Whether a group has a member with this short ID, including members that crashed or left. */
  includes(gid: string, sid: string): boolean {
    return Object.hasOwn(this.#groups.get(gid) ?? {}, sid) || sid in this.lostMembers(gid);
  }

  /** Returns the members that crashed or left. They rejoin the group if they come back. */
  lostMembers(gid: string): Group {
    return this.#lost.nodesOf(gid);
  }

  /** Like `get`, but throws `ERR_EMPTY_GROUP` if the group is empty. */
  getNonEmpty(gid: string): Group {
    this.demandMembers(gid);
    return this.get(gid);
  }

  /**
   * Checks that a group exists and isn't empty. Runs in constant time.
   * @throws {LabError} `ERR_NO_GROUP`, `ERR_EMPTY_GROUP`.
   */
  demandMembers(gid: string): void {
    for (const _ in this.#require(gid)) return;
    throw new LabError(
      'ERR_EMPTY_GROUP',
      `Group "${gid}" is empty. Add nodes to it with groups.add.`,
    );
  }

  /**
   * Checks whether `put` would succeed.
   * @throws {LabError} `ERR_RESERVED` or `ERR_SID_COLLISION`.
   */
  checkPut(gid: string, group: Group): void {
    if (RESERVED_NAMES.includes(gid) || gid in Object.prototype) {
      throw new LabError(
        'ERR_RESERVED',
        `The name "${gid}" is reserved. Choose a different group name.`,
      );
    }
    const existing = gid === ALL ? [] : Object.values(this.#require(ALL));
    const bySid = new Map(existing.map((node) => [this.sidOf(node), node]));
    for (const node of Object.values(group)) {
      const sid = this.sidOf(node);
      this.#demandNoCollision(bySid.get(sid) ?? node, node, sid, gid);
      bySid.set(sid, node);
    }
  }

  /** Creates a group or replaces its nodes. If `checkPut` throws, nothing changes. */
  put(gid: string, group: Group): Group {
    this.checkPut(gid, group);
    if (gid === ALL) for (const node of Object.values(this.#require(ALL))) this.#exclude(node);
    for (const node of Object.values(group)) this.#include(gid, node);
    this.#lost.forgetGroup(gid);
    this.#groups.set(gid, { ...group });
    this.#notifyChange(gid);
    return this.get(gid);
  }

  /**
   * Adds a node. Does nothing if the group doesn't exist or already contains the node.
   * @returns the node's short ID, or undefined if it wasn't added.
   * @throws {LabError} `ERR_SID_COLLISION` if another node in the group has the same short ID. Five-digit IDs can
   *   collide, and overwriting the entry would silently remove a node.
   */
  add(gid: string, node: NodeInfo): string | undefined {
    if (gid === LOCAL || !this.#groups.has(gid)) return undefined;
    this.#include(gid, node);
    return this.#insert(gid, node);
  }

  /** Adds or replaces the member with an assigned ID. Unlike `add`, it takes constant time. */
  assign(gid: string, id: string, node: NodeInfo): void {
    for (const name of [gid, ALL]) {
      this.#require(name)[id] = node;
      this.#notifyChange(name);
    }
  }

  /** Removes a node and returns it. Returns undefined if the group or the node doesn't exist. */
  rem(gid: string, sid: string): NodeInfo | undefined {
    const group = gid === LOCAL ? undefined : this.#groups.get(gid);
    this.#lost.forget(gid, sid);
    if (group === undefined || !Object.hasOwn(group, sid)) return undefined;
    const node = group[sid];
    delete group[sid];
    if (gid === ALL && node !== undefined) this.#exclude(node);
    this.#notifyChange(gid);
    return node;
  }

  /** Removes a node that crashed or left from every group except `local`. */
  markLost(node: NodeInfo): void {
    for (const [gid, group] of this.#groups) {
      if (gid === LOCAL) continue;
      for (const [key, other] of Object.entries(group)) {
        if (!this.#isSame(other, node)) continue;
        delete group[key];
        this.#lost.add({ gid, key, node: other });
        this.#notifyChange(gid);
      }
    }
  }

  /**
   * Adds a live node back to its former groups. The node also rejoins `all`, unless the user removed it from `all`.
   * @throws {LabError} `ERR_SID_COLLISION` if another node has the same short ID, in which case no group changes.
   */
  restore(node: NodeInfo): void {
    const sid = this.sidOf(node);
    this.#demandNoCollision(this.#require(ALL)[sid] ?? node, node, sid, ALL);
    const memberships = [...this.#lost.take(node), { gid: ALL, key: sid, node }];
    const isExcluded = this.#excluded.has(this.#keyOf(node));
    for (const { gid, key, node: known } of memberships) {
      const group = gid === ALL && isExcluded ? undefined : this.#groups.get(gid);
      if (group === undefined || Object.hasOwn(group, key)) continue;
      if (Object.values(group).some((other) => this.#isSame(other, node))) continue;
      group[key] = known;
      this.#notifyChange(gid);
    }
  }

  /** Removes a node's duplicate entries from each group. Called when two addresses turn out to be the same node. */
  deduplicate(nodeKey: string): void {
    for (const [gid, group] of this.#groups) {
      const [first, ...more] = Object.entries(group).filter(
        ([, at]) => this.#keyOf(at) === nodeKey,
      );
      for (const [key] of more) delete group[key];
      if (first !== undefined) this.#notifyChange(gid);
    }
  }

  /**
   * Deletes a group and returns its nodes.
   * @throws {LabError} `ERR_NO_GROUP`, `ERR_RESERVED`.
   */
  del(gid: string): Group {
    if (gid === LOCAL || gid === ALL) {
      throw new LabError('ERR_RESERVED', `Group "${gid}" is built in and can't be deleted.`);
    }
    const group = this.#require(gid);
    this.#groups.delete(gid);
    this.#lost.forgetGroup(gid);
    this.#notifyChange(gid);
    return group;
  }

  #notifyChange(gid: string): void {
    for (const changed of this.#listeners) changed(gid);
  }

  /** Called when the user adds a node to a group, which also puts the node back in `all`. */
  #include(gid: string, node: NodeInfo): void {
    this.#excluded.delete(this.#keyOf(node));
    if (gid !== ALL) this.#insert(ALL, node);
  }

  #exclude(node: NodeInfo): void {
    setBounded(this.#excluded, this.#keyOf(node), node, EXCLUDED_MAX);
  }

  /** @returns the node's short ID, or undefined if it was already in the group. */
  #insert(gid: string, node: NodeInfo): string | undefined {
    const group = this.#require(gid);
    const sid = this.sidOf(node);
    const existing = group[sid];
    this.#demandNoCollision(existing ?? node, node, sid, gid);
    // Check for the node under other keys too, because `put` keeps whatever keys the caller used.
    const isOther = (other: NodeInfo): boolean => !this.#isSame(other, node);
    if (existing === undefined && !Object.values(group).every(isOther)) return undefined;
    group[sid] = node;
    this.#notifyChange(gid);
    return existing === undefined ? sid : undefined;
  }

  #isSame(a: NodeInfo, b: NodeInfo): boolean {
    return a === b || this.#keyOf(a) === this.#keyOf(b);
  }

  #demandNoCollision(existing: NodeInfo, node: NodeInfo, sid: string, gid: string): void {
    if (this.#isSame(existing, node)) return;
    const nodes = `${addressText(existing)} and ${addressText(node)}`;
    throw new LabError(
      'ERR_SID_COLLISION',
      `${nodes} have the same short ID (${sid}), so they can't both be in group "${gid}". ` +
        'Use a different port for one of them.',
    );
  }

  #require(gid: string): Record<string, NodeInfo> {
    const group = this.#groups.get(gid);
    if (group !== undefined) return group;
    const known = [...this.#groups.keys()].join(', ');
    throw new LabError(
      'ERR_NO_GROUP',
      `This node has no group "${gid}". Available groups: ${known}.`,
    );
  }
}

/** The group entry of a node that crashed or left. */
interface LostMembership {
  readonly gid: string;
  /** The node's key in that group. */
  readonly key: string;
  readonly node: NodeInfo;
}

/** The maximum number of lost nodes to remember per group. The oldest are forgotten first. */
const LOST_MAX = 1024;

/** Remembers the groups of nodes that crashed or left, in case they come back. */
class LostMemberships {
  readonly #keyOf: KeyOf;
  /** Keyed by group name, then by node key. */
  readonly #byGroup = new Map<string, Map<string, LostMembership>>();

  constructor(keyOf: KeyOf) {
    this.#keyOf = keyOf;
  }

  add(membership: LostMembership): void {
    const memberships = getOrInsert(this.#byGroup, membership.gid, () => new Map());
    setBounded(memberships, this.#keyOf(membership.node), membership, LOST_MAX);
  }

  /** Returns a group's lost nodes, under the keys that they had in the group. */
  nodesOf(gid: string): Record<string, NodeInfo> {
    const memberships = [...(this.#byGroup.get(gid)?.values() ?? [])];
    return Object.fromEntries(memberships.map(({ key, node }) => [key, node]));
  }

  /** Removes and returns a node's entries for all groups. */
  take(node: NodeInfo): LostMembership[] {
    const nodeKey = this.#keyOf(node);
    return [...this.#byGroup.values()].flatMap((memberships) => {
      const membership = memberships.get(nodeKey);
      memberships.delete(nodeKey);
      return membership === undefined ? [] : [membership];
    });
  }

  /** Forgets the lost node that had this key in the group. */
  forget(gid: string, key: string): void {
    const memberships = this.#byGroup.get(gid);
    for (const [nodeKey, membership] of memberships ?? [])
      if (membership.key === key) memberships?.delete(nodeKey);
  }

  forgetGroup(gid: string): void {
    this.#byGroup.delete(gid);
  }
}
