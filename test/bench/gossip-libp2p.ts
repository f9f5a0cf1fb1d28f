/**
 * A member that uses js-libp2p's gossipsub over plaintext TCP. Messages are unsigned because ours are too. Other
 * settings are the defaults: a mesh degree of 6, a 1 s heartbeat, and flood publishing. In each pair, only one member
 * dials.
 *
 * Because all members share one machine, we disable two safeguards: the limit of 5 connections per second from one
 * address, and the penalty for more than 10 peers at the same address.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Enter } from './gossip-member.ts';
import { importRival } from './rivals.ts';

interface PubSub {
  subscribe(topic: string): void;
  getSubscribers(topic: string): { toString(): string }[];
  publish(topic: string, data: Uint8Array): Promise<unknown>;
  addEventListener(
    type: 'message',
    listener: (event: { readonly detail: { readonly data: Uint8Array } }) => void,
  ): void;
  /** A private method that sees every incoming message, including duplicates. */
  handleReceivedMessage(...args: unknown[]): Promise<void>;
}

interface Node {
  readonly peerId: { toString(): string };
  readonly services: { readonly pubsub: PubSub };
  getMultiaddrs(): { toString(): string }[];
  dial(address: unknown): Promise<unknown>;
}

const TOPIC = 'rumor';

export const enter: Enter = async (heard) => {
  const make = await maker();
  const node = await make();
  const { pubsub } = node.services;
  let payloads = 0;
  const receive = pubsub.handleReceivedMessage.bind(pubsub);
  pubsub.handleReceivedMessage = (...args) => {
    payloads += 1;
    return receive(...args);
  };
  pubsub.addEventListener('message', ({ detail }) => heard(new TextDecoder().decode(detail.data)));
  pubsub.subscribe(TOPIC);
  const { multiaddr } = (await importRival('@multiformats/multiaddr')) as {
    multiaddr: (text: string) => unknown;
  };
  const addresses = new Map<string, string>();
  const address = String(node.getMultiaddrs()[0]);
  return {
    address,
    join: (others) => {
      for (const other of others) addresses.set(other.slice(other.lastIndexOf('/') + 1), other);
      const later = others.filter((other) => address < other);
      void dialEach(
        node,
        later.map((other) => multiaddr(other)),
      );
    },
    others: () => pubsub.getSubscribers(TOPIC).map((id) => addresses.get(String(id)) ?? String(id)),
    broadcast: (text) => void pubsub.publish(TOPIC, new TextEncoder().encode(text)),
    payloads: () => payloads,
  };
};

/**
 * Dials peers one at a time, retrying on failure. Opening 190 connections at once is slower, because most of the
 * handshakes time out.
 */
async function dialEach(node: Node, addresses: readonly unknown[]): Promise<void> {
  for (const address of addresses) {
    try {
      await node.dial(address);
    } catch {
      await sleep(100);
      await dialEach(node, [address]);
    }
  }
}

async function maker(): Promise<() => Promise<Node>> {
  const { createLibp2p } = (await importRival('libp2p')) as {
    createLibp2p: (options: object) => Promise<Node>;
  };
  const tcp = await part('tcp');
  const plaintext = await part('plaintext');
  const yamux = await part('yamux');
  const identify = await part('identify');
  const gossipsub = await part('gossipsub');
  return () =>
    createLibp2p({
      addresses: { listen: ['/ip4/127.0.0.1/tcp/0'] },
      transports: [tcp()],
      connectionEncrypters: [plaintext()],
      streamMuxers: [yamux()],
      connectionManager: {
        inboundConnectionThreshold: Infinity,
        maxIncomingPendingConnections: 1000,
      },
      services: {
        identify: identify(),
        pubsub: gossipsub({
          globalSignaturePolicy: 'StrictNoSign',
          scoreParams: { IPColocationFactorWeight: 0 },
        }),
      },
    });
}

/** Imports a libp2p package's factory function, which has the same name as the package. */
async function part(name: string): Promise<(options?: object) => unknown> {
  const parts = (await importRival(`@libp2p/${name}`)) as Record<string, () => unknown>;
  const found = parts[name];
  if (found === undefined) throw new Error(`@libp2p/${name} has no ${name}`);
  return found;
}
