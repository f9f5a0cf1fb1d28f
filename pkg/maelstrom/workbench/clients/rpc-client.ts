/**
 * A client endpoint that sends one request at a time, numbering its requests from 1. Any message that isn't a response
 * to the pending request is reported and dropped. Source: Maelstrom, `client.clj`.
 */
import type { Body } from '../../message.ts';
import type { RoutedMessage } from '../network/routed-message.ts';
import type { Network } from '../network/network.ts';
import type { Cancel, TaskScheduler } from '../scheduler.ts';
import { RequestFailure } from './request-failure.ts';
import { fieldText } from './fields.ts';
import type { ProtocolWarning } from '../protocol-warnings.ts';

interface RpcClientOptions {
  readonly endpoint: string;
  readonly network: Network;
  readonly scheduler: TaskScheduler;
  /** Called for any message that isn't the response to the pending request. */
  readonly onOddity: (kind: ProtocolWarning, envelope: RoutedMessage, description: string) => void;
  /** Called when a request to a node times out. */
  readonly onTimeout: (node: string) => void;
}

interface RpcRequest {
  readonly dest: string;
  /** The request body, without `msg_id`. */
  readonly body: Body;
  readonly timeoutMs: number;
}

/** Either the response message or the reason the request failed. */
export type RpcResult = { readonly reply: RoutedMessage } | { readonly failure: RequestFailure };

export class RpcClient {
  readonly endpoint: string;
  readonly #options: RpcClientOptions;
  #lastMsgId = 0;
  #pending: { readonly resolve: (answer: RpcResult) => void; readonly cancel: Cancel } | undefined;
  /** Whether the last request got a response before it timed out. */
  #answered = false;

  constructor(options: RpcClientOptions) {
    this.endpoint = options.endpoint;
    this.#options = options;
    options.network.register(options.endpoint, (envelope) => this.#receive(envelope));
  }

  request({ dest, body, timeoutMs }: RpcRequest, resolve: (answer: RpcResult) => void): void {
    const { network, scheduler } = this.#options;
    const msgId = ++this.#lastMsgId;
    const cancel = scheduler.after(timeoutMs, () => {
      this.#pending = undefined;
      this.#options.onTimeout(dest);
      resolve({ failure: RequestFailure.timeout() });
    });
    this.#answered = false;
    this.#pending = { resolve, cancel };
    network.send({ src: this.endpoint, dest, body: { ...body, msg_id: msgId } });
  }

  close(): void {
    this.#pending?.cancel();
    this.#pending = undefined;
    this.#options.network.unregister(this.endpoint);
  }

  #receive(envelope: RoutedMessage): void {
    const { in_reply_to: inReplyTo } = envelope.message.body;
    const pending = this.#pending;
    if (inReplyTo === this.#lastMsgId && pending !== undefined) {
      this.#pending = undefined;
      this.#answered = true;
      pending.cancel();
      pending.resolve({ reply: envelope });
      return;
    }
    const { onOddity } = this.#options;
    if (typeof inReplyTo !== 'number') {
      const found =
        inReplyTo === undefined
          ? 'is missing'
          : `must be an integer, but got ${fieldText(inReplyTo)}`;
      onOddity(
        'unasked',
        envelope,
        `the in_reply_to field of a message to ${this.endpoint} ${found}`,
      );
    } else if (inReplyTo === this.#lastMsgId && this.#answered) {
      onOddity(
        'second-reply',
        envelope,
        `request ${inReplyTo} from ${this.endpoint} already got a response`,
      );
    } else if (inReplyTo >= 1 && inReplyTo <= this.#lastMsgId) {
      onOddity(
        'late-reply',
        envelope,
        `${this.endpoint} is no longer waiting for a response to request ${inReplyTo}`,
      );
    } else {
      onOddity('unasked', envelope, `${this.endpoint} never sent request ${inReplyTo}`);
    }
  }
}
