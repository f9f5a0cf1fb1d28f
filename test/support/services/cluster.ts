/**
 * A cluster interface and helpers that let the services library's test suites run on either simulated or real nodes.
 */
import { expect } from 'chai';
import type { GroupServices, LocalServices, MemberChange } from '../../../pkg/services/api.ts';
import type { Template } from '../../../pkg/services/built-in-parts.ts';
import type { Group } from '../../../pkg/services/groups/groups.ts';
import type { NodeInfo } from '../../../pkg/services/node-info.ts';
import type { Callable } from '../../../pkg/wire/values/callable.ts';

/** Returns the current test's cluster. */
export type CurrentClusterGetter = () => Cluster;

export interface ClusterOptions {
  /** Whether nodes may send each other code (`security.shippedCode`). Default: true. */
  readonly shippedCode?: boolean;
  /** Called when a node in this process observes a change in another node's membership. */
  readonly onMember?: (observer: NodeInfo, change: MemberChange) => void;
}

/** A node and its public API. */
export interface Member {
  readonly node: NodeInfo;
  readonly sid: string;
  readonly local: LocalServices;
  readonly templates: Record<string, Template>;
  /** Returns a group's services, or undefined if this node doesn't have the group. */
  group(gid: string): GroupServices | undefined;
  createRPC(fn: Callable): Callable;
}

export interface Cluster {
  /** Starts a node, adding any fields in `extra` to its configuration. */
  start(extra?: Readonly<Record<string, unknown>>): Promise<Member>;
  /** Stops a node without warning, as a crash would. */
  kill(member: Member): Promise<void>;
  /** Waits until the condition holds, and fails if it never does. */
  until(holds: () => boolean): Promise<void>;
  /** Lets in-flight work finish, so that any duplicate messages or callbacks have time to arrive. */
  settle(): Promise<void>;
  /** Returns an address that nothing is listening on. */
  nowhere(): Promise<NodeInfo>;
  sidOf(node: NodeInfo): string;
  /** Stops all nodes, and fails if any callback threw. */
  end(): Promise<void>;
}

export interface CallResponse {
  readonly error: unknown;
  readonly value: unknown;
  /** The third callback argument, which some group methods use for extra information. */
  readonly more: unknown;
}

/** The callback that's passed as a call's last argument. */
export type ResponseCallback = (error: unknown, value?: unknown, more?: unknown) => void;

/**
 * Makes a call and returns its response. Asserts that the callback runs exactly once, and only after the method has
 * returned.
 */
export async function awaitResponse(
  cluster: Cluster,
  invoke: (take: ResponseCallback) => unknown,
): Promise<CallResponse> {
  const answers: CallResponse[] = [];
  let returned = false;
  let early = false;
  const result = invoke((error, value, more) => {
    early ||= !returned;
    answers.push({ error, value, more });
  });
  returned = true;
  expect(result, 'what a call with a callback returns').to.equal(undefined);
  await cluster.until(() => answers.length > 0);
  await cluster.settle();
  expect(early, 'the callback came before the method had returned').to.equal(false);
  expect(answers, 'answers').to.have.length(1);
  const [answer] = answers;
  if (answer === undefined) throw new Error('unreachable');
  return answer;
}

/** Asserts that a call succeeds, and returns its value. */
export async function valueOf(
  cluster: Cluster,
  invoke: (take: ResponseCallback) => unknown,
): Promise<unknown> {
  const { error, value } = await awaitResponse(cluster, invoke);
  if (error instanceof Error) throw error;
  expect(error, 'error').to.be.oneOf([null]);
  return value;
}

/** Asserts that a group call succeeds on every node, and returns the values. */
export async function valuesOf(
  cluster: Cluster,
  invoke: (take: ResponseCallback) => unknown,
): Promise<Record<string, unknown>> {
  const { error, value } = await awaitResponse(cluster, invoke);
  if (error instanceof Error) throw error;
  for (const [sid, failure] of Object.entries(Object(error))) {
    throw new Error(`${sid} has failed`, { cause: failure });
  }
  expect(error, 'errors').to.deep.equal({});
  return value as Record<string, unknown>;
}

/** Asserts that a call fails with a single `Error`, and returns it. */
export async function errorOf(
  cluster: Cluster,
  invoke: (take: ResponseCallback) => unknown,
): Promise<Error & { code?: unknown }> {
  const { error, value } = await awaitResponse(cluster, invoke);
  expect(error, `error (value ${JSON.stringify(value)})`).to.be.an.instanceOf(Error);
  expect(value, 'value').to.equal(undefined);
  return error as Error;
}

/** Starts `count` nodes and puts them all in one group, which every node registers. */
export async function startGroupedNodes(
  cluster: Cluster,
  count: number,
  gid = 'crew',
): Promise<{
  readonly members: readonly Member[];
  readonly first: Member;
  readonly crew: GroupServices;
}> {
  const members: Member[] = [];
  for (let i = 0; i < count; i++) members.push(await cluster.start());
  const nodes = groupOf(members);
  for (const member of members) {
    await valueOf(cluster, (take) => member.local.groups.put(gid, nodes, take));
  }
  const [first] = members;
  const crew = first?.group(gid);
  if (first === undefined || crew === undefined) throw new Error('no group was made');
  return { members, first, crew };
}

export function groupOf(members: readonly Member[]): Group {
  return Object.fromEntries(members.map(({ sid, node }) => [sid, node]));
}

/** Returns a group's services, and throws if the member doesn't have the group. */
export function services(member: Member, gid: string): GroupServices {
  const found = member.group(gid);
  if (found === undefined) throw new Error(`no group ${gid}`);
  return found;
}

/** Maps each member's short ID to a value. */
export function bySid<V>(
  members: readonly Member[],
  value: (member: Member) => V,
): Record<string, V> {
  return Object.fromEntries(members.map((member) => [member.sid, value(member)]));
}
