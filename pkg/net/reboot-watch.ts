/**
 * Closes connections to processes that vanished when their machines rebooted. TCP only finds out when it next
 * retransmits, which can take two minutes after a long outage. Until then, the new process can't take the old one's ID.
 *
 * Silence proves nothing, because the peer may be slow or paused, and replacing it would drop its messages. So we open a
 * second connection to a silent peer's address, and give up on the first only if a different session responds there.
 */
import { isLoopback } from '../core/ip.ts';
import type { NodeId } from '../core/ids.ts';
import { Connection } from './connection.ts';
import { FRAME } from './frames.ts';
import type { DialerHandshake } from './handshake.ts';
import type { Link } from './link.ts';
import type { LinkTable } from './link-table.ts';
import type { Address, Sockets } from './sockets.ts';

/** After this many polls, we replace an attempt that hasn't connected, because TCP backs off there too. */
const CONNECT_POLLS = 2;

export class RebootWatch {
  readonly #table: LinkTable;
  readonly #sockets: Sockets;
  readonly #handshakeWith: (peer: NodeId) => DialerHandshake;
  readonly #timer: NodeJS.Timeout;
  /** How many frames a link had received and delivered when we asked its peer for an acknowledgment. */
  readonly #asked = new WeakMap<Link, number>();
  readonly #attempts = new Map<Link, Connection>();

  constructor(
    table: LinkTable,
    sockets: Sockets,
    handshakeWith: (peer: NodeId) => DialerHandshake,
  ) {
    this.#table = table;
    this.#sockets = sockets;
    this.#handshakeWith = handshakeWith;
    this.#timer = setInterval(() => {
      for (const link of table.links.values()) this.#poll(link);
    }, table.limits.silenceMs).unref();
  }

  stop(): void {
    clearInterval(this.#timer);
    for (const attempt of this.#attempts.values()) attempt.close(undefined);
  }

  #poll(link: Link): void {
    const { address, connected, isContested, queuedBytes } = link;
    if (address === undefined || !connected || this.#attempts.has(link)) return;
    const progress = link.received + link.acked;
    // A process on this machine can't lose power by itself.
    if (!isContested && (queuedBytes === 0 || isLoopback(address.ip))) {
      this.#asked.delete(link);
    } else if (this.#asked.get(link) === progress) {
      this.#identify(link, address);
    } else {
      this.#asked.set(link, progress);
      link.requestAck();
    }
  }

  /** Finds out who's listening at an address. We don't finish the handshake, so the peer's link isn't affected. */
  #identify(link: Link, address: Address): void {
    const { dialMs, silenceMs } = this.#table.limits;
    const handshake = this.#handshakeWith(link.peer);
    const socket = this.#sockets.connect(address);
    const attempt: Connection = new Connection(
      socket,
      { remote: address.ip, handshakeMs: dialMs, explainError: this.#sockets.explainError },
      {
        frame: (type, buffer, start, end) => {
          attempt.close(undefined);
          if (type !== FRAME.welcome) return;
          const { peer } = handshake.prove(buffer.subarray(start, end), () => 0);
          if (!link.acceptsSession(peer.session)) link.disconnect();
        },
        broken: (error) => attempt.close(error),
        closed: () => this.#attempts.delete(link),
      },
    );
    link.isContested = false;
    this.#attempts.set(link, attempt);
    const timer = setTimeout(() => attempt.close(undefined), CONNECT_POLLS * silenceMs).unref();
    socket.once('connect', () => {
      clearTimeout(timer);
      attempt.writeFrame(FRAME.hello, handshake.hello());
    });
  }
}
