/** Plans a custom protocol's client requests, from both `protocol.requests` and `protocol.load`. */
import type { NodeId } from '../../core/ids.ts';
import { toPlainData } from '../../user-code/plain-data.ts';
import type { PlannedRequest } from '../../user-code/plan.ts';
import type { ProtocolConfig } from './schema.ts';
import type { Json } from '../../core/json.ts';
import { pick, type Random } from '../../core/random.ts';
import { objectOf } from '../../checkers/record-fields.ts';
import { stepValueText } from '../../experiment/view/round-events.ts';
import { STORED_EVENTS } from '../../core/stored-phrases.ts';

type Section = Pick<ProtocolConfig['protocol'], 'requests' | 'load'>;
type Load = NonNullable<Section['load']>;

interface Clients {
  /** The nodes that clients can send requests to. */
  readonly ids: readonly NodeId[];
  readonly random: Random;
}

/** Returns the listed requests followed by the generated ones, numbered from 0. */
export function planRequests({ requests, load }: Section, clients: Clients): PlannedRequest[] {
  const given = requests.map(({ args, ...request }, i) => ({
    ...request,
    args: toPlainData(args, `protocol.requests[${i}].args`),
  }));
  const drawn = load === undefined ? [] : drawRequests(load, clients);
  return [...given, ...drawn].map((request, id) => ({ id, ...request }));
}

/** Generates a fixed number of requests at uniformly random times, which approximates Poisson arrivals. */
function drawRequests(load: Load, { ids, random }: Clients): Omit<PlannedRequest, 'id'>[] {
  const requests: Omit<PlannedRequest, 'id'>[] = [];
  const senders = sendersOf(load, ids);
  const total = Math.max(1, Math.round((load.rate * load.forMs) / 1000));
  const times = Array.from({ length: total }, () => load.fromMs + random.float() * load.forMs);
  for (const [i, atMs] of times.toSorted((a, b) => a - b).entries()) {
    const name = drawName(load, random);
    const key = `k${1 + random.integer(load.keys)}`;
    const args = drawArgs(name, key, i + 1, random);
    requests.push({ atMs: Math.round(atMs * 1000) / 1000, ...pick(senders, random), name, args });
  }
  return requests;
}

/** Lists where requests can come from: each closed-loop client and its node, or just the nodes for open-loop load. */
function sendersOf(
  { clients }: Load,
  ids: readonly NodeId[],
): readonly Pick<PlannedRequest, 'node' | 'client'>[] {
  if (clients === undefined) return ids.map((node) => ({ node }));
  return Array.from({ length: clients }, (_, client) => client).flatMap((client) => {
    const node = ids[client % ids.length];
    return node === undefined ? [] : [{ node, client }];
  });
}

function drawName({ operations }: Load, random: Random): string {
  const shares = Object.entries(operations);
  let left = random.float() * shares.reduce((sum, [, share]) => sum + share, 0);
  for (const [name, share] of shares) {
    if (left < share) return name;
    left -= share;
  }
  return shares.at(-1)?.[0] ?? 'read';
}

function drawArgs(name: string, key: string, value: number, random: Random): Json {
  if (name === 'read') return { key };
  if (name === 'cas') return { key, from: random.integer(value), to: value };
  return { key, value };
}

/**
 * Formats a request as `write k1 = 4`, `read k1`, `cas k1 from 3 to 4`, or else as its name and arguments. Stored
 * counterexamples contain this notation, so it must not change.
 */
export function requestText({ name, args }: Pick<PlannedRequest, 'name' | 'args'>): string {
  const { key, value, from, to } = objectOf(args) ?? {};
  if (key === undefined) return args === null ? name : `${name} ${stepValueText(args)}`;
  const what = value === undefined ? '' : ` = ${stepValueText(value)}`;
  const change =
    to === undefined ? what : ` ${STORED_EVENTS.swap(stepValueText(from), stepValueText(to))}`;
  return `${name} ${typeof key === 'string' ? key : stepValueText(key)}${change}`;
}
