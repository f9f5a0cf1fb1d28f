/** Lists the messages in flight at a given time, and lets the user choose which one to deliver next. */
import type { Flight } from '../../lab/play/flights.ts';
import type { PlayScene } from '../../lab/play/scene.ts';
import type { StageNode } from '../../lab/play/stage.ts';
import { button, element } from '../dom.ts';
import { isDeadAt } from './frame.ts';

/** The maximum number of messages to list. Users can filter by recipient to see more. */
const LISTED_MAX = 40;

interface InFlightEvents {
  readonly onChoose: (flight: Flight) => void;
  /** Called when the user resets the delivery order. */
  readonly onReset: () => void;
}

export class InFlightView {
  readonly element = element('div', { class: 'flights' });
  readonly #events: InFlightEvents;
  #flights: readonly Flight[] = [];
  #nodes: readonly StageNode[] = [];
  /** How many messages the user has delivered manually. */
  #chosenCount = 0;

  constructor(events: InFlightEvents) {
    this.#events = events;
  }

  load({ flights, delivered, stage }: PlayScene): void {
    this.#flights = flights;
    this.#chosenCount = delivered;
    this.#nodes = stage.nodes;
  }

  /**
   * @param to If set, only messages to this node are listed.
   * @param obstacle Why no message can be delivered next, if that's so.
   */
  show(atMs: number, to: string | undefined, obstacle?: string): void {
    const hadFocus = this.element.contains(document.activeElement);
    const crashed = new Set(this.#nodes.filter((node) => isDeadAt(node, atMs)).map(({ id }) => id));
    const waiting = this.#deliverableAt(atMs).filter(
      (flight) => (to === undefined || flight.to === to) && !crashed.has(flight.to),
    );
    const more = waiting.length - LISTED_MAX;
    this.element.replaceChildren(
      element('h4', {}, 'Choose which message to deliver next'),
      ...(this.#chosenCount === 0
        ? []
        : [
            element(
              'p',
              {},
              `You delivered ${this.#chosenCount === 1 ? '1 message' : `${this.#chosenCount} messages`} manually. `,
              button('Reset delivery order', () => this.#events.onReset()),
            ),
          ]),
      waiting.length === 0 || obstacle !== undefined
        ? element('p', { class: 'soft' }, obstacle ?? 'No messages are in flight.')
        : element('ul', {}, ...waiting.slice(0, LISTED_MAX).map((one) => this.#lineOf(one, atMs))),
      ...(more > 0 && obstacle === undefined
        ? [element('p', { class: 'soft' }, `and ${more} more`)]
        : []),
    );
    if (hadFocus)
      this.element.querySelector<HTMLElement>('li button')?.focus({ preventScroll: true });
  }

  /** Returns the first in-flight message on each link (links are FIFO), sorted by arrival time. */
  #deliverableAt(atMs: number): readonly Flight[] {
    const links = new Map<string, Flight>();
    for (const flight of this.#flights) {
      const { from, to, sentMs, receivedMs } = flight;
      if (sentMs > atMs) continue;
      const link = `${from} ${to}`;
      if ((receivedMs ?? Infinity) > atMs && !links.has(link)) links.set(link, flight);
    }
    return [...links.values()].toSorted(
      (a, b) => (a.receivedMs ?? Infinity) - (b.receivedMs ?? Infinity),
    );
  }

  #lineOf(flight: Flight, atMs: number): HTMLElement {
    const { from, to, text, receivedMs } = flight;
    const due = receivedMs === null ? 'never arrives' : `in ${(receivedMs - atMs).toFixed(2)} ms`;
    const line = button('', () => this.#events.onChoose(flight));
    line.append(
      element('b', {}, `${from} → ${to}`),
      ` ${text} `,
      element('span', { class: 'soft' }, due),
    );
    return element('li', {}, line);
  }
}
