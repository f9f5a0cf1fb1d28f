/** Nodes as the services identify them: by the address at which they listen. */
import { isNodeId, nodeId, type NodeId } from '../core/ids.ts';
import { isIp, resolveLocalhost } from '../core/ip.ts';
import type { UnknownRecord, JsonObject } from '../core/json.ts';
import { asInteger, asRecord, asString } from '../wire/schema.ts';

/** A node. Further fields are kept, for example the `id` that the lab gave it. */
export interface NodeInfo {
  /** The address at which others reach it. */
  readonly ip: string;
  readonly port: number;
  readonly [extra: string]: unknown;
}

/** Gives a node's key, which is the same for all of its known addresses. */
export type KeyOf = (node: NodeInfo) => string;

/** The SHA-256 hash of a value's canonical form, in lower-case hexadecimal digits. */
export type Digest = (value: unknown) => string;

/** The number of digits of a short id. Few enough to read, but too few to be unique: see `Groups.add`. */
const SID_DIGITS = 5;

/** The longest address, and the largest port. */
const IP_MAX = 255;
const PORT_MAX = 65_535;

/** Enough digits that two nodes never have the same id. */
const PEER_ID_DIGITS = 24;

/** The id of a node. It depends only on the address, not on further fields. */
export function nidOf({ ip, port }: NodeInfo, digest: Digest): string {
  return digest({ ip, port });
}

/** The short id of a node: the first five digits of its id. */
export function sidOf(node: NodeInfo, digest: Digest): string {
  return nidOf(node, digest).slice(0, SID_DIGITS);
}

/** The peer id of a node, by which the links know it. It is derived from the address; `localhost` is 127.0.0.1. */
export function derivePeerId({ ip, port }: NodeInfo, digest: Digest): NodeId {
  const nid = nidOf({ ip: resolveLocalhost(ip), port }, digest);
  return nodeId(`s${nid.slice(0, PEER_ID_DIGITS)}`);
}

/** @throws {LabError} `ERR_BAD_SHAPE`. */
export function asNodeInfo(value: unknown, path: string): NodeInfo {
  const node = asRecord(value, path);
  assertAddress(node, path);
  return node;
}

function assertAddress(node: UnknownRecord, path: string): asserts node is NodeInfo {
  asString(node['ip'], `${path}.ip`, IP_MAX);
  asInteger(node['port'], `${path}.port`, { max: PORT_MAX });
}

/** The address as text, for messages: `127.0.0.1:8080`. */
export function addressText({ ip, port }: NodeInfo): string {
  return ip.includes(':') ? `[${ip}]:${port}` : `${ip}:${port}`;
}

/**
 * The address on which a node listens: its `ip`, unless its field `listen` has another one, such as 0.0.0.0 for all
 * addresses of the machine.
 */
export function listenIpOf({ ip, listen }: NodeInfo): string {
  return typeof listen === 'string' && isIp(listen) ? listen : ip;
}

/** What others need to reach a node: its address, and its peer id if it was given one. */
export function contactInfoOf({ ip, port, id }: NodeInfo): JsonObject {
  return isNodeId(id) ? { ip, port, id } : { ip, port };
}
