/**
 * A client: an endpoint of the runner that sends one request at a time. Requests are numbered from 1. Messages that do
 * not answer the current request are reported and dropped. Source: Maelstrom, `client.clj`.
 */
import type { Body } from '../../message.ts';
import type { RoutedMessage } from '../network/routed-message.ts';
import type { Network } from '../network/network.ts';
import type { Cancel, TaskScheduler } from '../scheduler.ts';
import { RequestFailure } from './request-failure.ts';
import { fieldText } from './fields.ts';
import type { Oddity } from '../oddities.ts';

interface RpcClientOptions {
  readonly endpoint: string;
  readonly network: Network;
  readonly scheduler: TaskScheduler;
  /** Called for a message that is not the reply to the pending request. */
  readonly onOddity: (kind: Oddity, envelope: RoutedMessage, description: string) => void;
  /** Called when a node has not replied in time. */
  readonly onTimeout: (node: string) => void;
}

interface RpcRequest {
  readonly dest: string;
  /** Without `msg_id`. */
  readonly body: Body;
  readonly timeoutMs: number;
}

/** The reply with its envelope, or the reason why there is none. */
export type RpcAnswer = { readonly reply: RoutedMessage } | { readonly failure: RequestFailure };

export class RpcClient {
  readonly endpoint: string;
  readonly #options: RpcClientOptions;
  #lastMsgId = 0;
  #pending: { readonly resolve: (answer: RpcAnswer) => void; readonly cancel: Cancel } | undefined;
  /** Whether the last request was answered, and did not time out. */
  #answered = false;

  constructor(options: RpcClientOptions) {
    this.endpoint = options.endpoint;
    this.#options = options;
    options.network.register(options.endpoint, (envelope) => this.#receive(envelope));
  }

  request({ dest, body, timeoutMs }: RpcRequest, resolve: (answer: RpcAnswer) => void): void {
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
        inReplyTo === undefined ? '' : ` that is an integer, but ${fieldText(inReplyTo)}`;
      onOddity('unasked', envelope, `a message to ${this.endpoint} has no in_reply_to${found}`);
    } else if (inReplyTo === this.#lastMsgId && this.#answered) {
      onOddity(
        'second-reply',
        envelope,
        `request ${inReplyTo} of ${this.endpoint} is answered again`,
      );
    } else if (inReplyTo >= 1 && inReplyTo <= this.#lastMsgId) {
      onOddity('late-reply', envelope, `request ${inReplyTo} of ${this.endpoint} is over`);
    } else {
      onOddity('unasked', envelope, `${this.endpoint} made no request ${inReplyTo}`);
    }
  }
}
