/** The interactive message diagram, with an overview of the whole run, zooming, panning, filters, and tooltips. */
import { px } from '../report/markup.ts';
import { svgElement } from '../report/draw/drawing.ts';
import { messagesDrawing, initialViewport } from '../report/draw/messages.ts';
import { dataTablesOf } from '../report/draw/data-tables.ts';
import { overviewDrawing } from '../report/draw/overview.ts';
import { paint } from '../report/draw/palette.ts';
import {
  diagramFrameOf,
  kindOfMessageText,
  layOutMessages,
  type MessageViewport,
  type MessageLayout,
} from '../report/draw/message-layout.ts';
import type { MessagesFigure } from '../report/page.ts';
import { button, dropdown, element, setOptions } from './dom.ts';
import { DataTablesView } from './data-tables-view.ts';
import type { FigureBody } from './figure-body.ts';
import { ResponsiveSvg } from './responsive-svg.ts';
import { messageLineAt, messageTooltip, nodeRowAt } from './hit-test.ts';
import { hideTooltip, showTooltip, tooltipOf } from './tooltips.ts';
import { TimeWindow } from './time-window.ts';

const HELP = 'Drag to pan, and press + or − to zoom.';
const MESSAGE_HELP = ' Hover over a line to see the message.';
const ZOOM_FACTOR = 0.6;
const PAN_SHARE = 0.2;

type Filter = Omit<MessageViewport, 'fromMs' | 'untilMs'>;

export class MessageDiagram implements FigureBody<MessagesFigure> {
  readonly element: HTMLElement;
  #figure: MessagesFigure;
  readonly #window: TimeWindow;
  #filter: Filter = {};
  #layout: MessageLayout | undefined;
  readonly #diagram: ResponsiveSvg;
  readonly #overview: ResponsiveSvg;
  readonly #messageHelp = element('span', {}, MESSAGE_HELP);
  readonly #tables: DataTablesView;
  readonly #count = element('span', { class: 'soft', role: 'status' });
  readonly #byNode = dropdown('Node', [], (index) =>
    this.#setFilter({ node: index === 0 ? undefined : index - 1 }),
  );
  readonly #byKind = dropdown('Type', [], (index) =>
    this.#setFilter({ kind: this.#kinds[index - 1] }),
  );
  readonly #onlyLost = element('input', { type: 'checkbox' });
  readonly #byFate = element('label', {}, this.#onlyLost, ' Lost messages only');
  #kinds: readonly string[] = [];

  constructor(figure: MessagesFigure) {
    this.#figure = figure;
    const { fromMs, untilMs } = initialViewport(figure);
    this.#window = new TimeWindow(figure.endMs, fromMs, untilMs);
    this.#diagram = new ResponsiveSvg((width) => this.#draw(width));
    this.#overview = new ResponsiveSvg((width) =>
      svgElement(overviewDrawing(this.#figure, width, this.#viewport), 'Run overview'),
    );
    this.#tables = new DataTablesView(() => dataTablesOf(this.#figure, this.#viewport));
    this.#onlyLost.addEventListener('change', () =>
      this.#setFilter({ onlyLost: this.#onlyLost.checked }),
    );
    this.#updateFilters(undefined);
    const bar = element(
      'div',
      { class: 'bar' },
      button('+', () => this.#zoom(ZOOM_FACTOR), 'Zoom in'),
      button('−', () => this.#zoom(1 / ZOOM_FACTOR), 'Zoom out'),
      button('Show all', () => this.#showAll(), 'Show all messages in the run'),
      element(
        'span',
        { class: 'filters' },
        this.#byNode.element,
        this.#byKind.element,
        this.#byFate,
      ),
      this.#count,
    );
    this.#addListeners();
    this.element = element(
      'div',
      {},
      element('p', { class: 'caption screen' }, HELP, this.#messageHelp),
      bar,
      this.#overview.element,
      this.#diagram.element,
      this.#tables.element,
    );
  }

  show(figure: MessagesFigure): void {
    const chosen = this.#figure.nodes[this.#filter.node ?? -1]?.id;
    this.#figure = figure;
    this.#window.setRunLength(figure.endMs);
    this.#updateFilters(chosen);
    this.#refresh();
  }

  setTime(atMs: number | undefined): void {
    this.#filter = { ...this.#filter, nowMs: atMs };
    this.#diagram.redraw();
    this.#tables.update();
  }

  get #viewport(): MessageViewport {
    const { fromMs, untilMs } = this.#window;
    return { ...this.#filter, fromMs, untilMs };
  }

  #draw(width: number): string {
    const layout = layOutMessages(this.#figure, width, this.#viewport);
    this.#layout = layout;
    const all = this.#figure.messages.sentMs.length;
    const sampleNote = layout.lines.length < layout.inView ? ' (showing a sample)' : '';
    for (const part of [this.#count, this.#messageHelp, this.#overview.element])
      part.hidden = all === 0;
    this.#count.textContent = `${layout.inView.toLocaleString('en')} of ${all.toLocaleString('en')} ${this.#figure.areInferred === true ? 'values' : 'messages'} in view${sampleNote}`;
    const drawing = messagesDrawing(this.#figure, width, this.#viewport, layout);
    return svgElement(drawing, this.#figure.title);
  }

  #refresh(): void {
    this.#diagram.redraw();
    this.#overview.redraw();
    this.#tables.update();
    hideTooltip();
  }

  #zoom(factor: number, at?: number): void {
    this.#window.zoom(factor, at);
    this.#refresh();
  }

  #showAll(): void {
    this.#window.showAll();
    this.#refresh();
  }

  #setFilter(filter: Filter): void {
    this.#filter = { ...this.#filter, ...filter };
    this.#refresh();
  }

  #chooseNode(node: number | undefined): void {
    this.#byNode.select.selectedIndex = (node ?? -1) + 1;
    this.#setFilter({ node });
  }

  /** Fits the filters to the figure. A filter that doesn't apply is hidden, and a choice that's gone is dropped. */
  #updateFilters(chosenId: string | undefined): void {
    const { nodes, messages } = this.#figure;
    const ids = nodes.map(({ id }) => id);
    const kinds = [...new Set(messages.texts.map(kindOfMessageText))];
    this.#kinds = kinds.length > 1 ? kinds : [];
    const [node, kind] = [
      ids.indexOf(chosenId ?? ''),
      this.#kinds.indexOf(this.#filter.kind ?? ''),
    ];
    setOptions(this.#byNode.select, ['All', ...ids], node + 1);
    setOptions(this.#byKind.select, ['All', ...this.#kinds], kind + 1);
    this.#byKind.element.hidden = this.#kinds.length === 0;
    this.#byFate.hidden = messages.fate.every((fate) => fate === 'received');
    this.#onlyLost.checked &&= !this.#byFate.hidden;
    this.#filter = {
      ...this.#filter,
      node: node < 0 ? undefined : node,
      kind: this.#kinds[kind],
      onlyLost: this.#onlyLost.checked,
    };
  }

  #addListeners(): void {
    const diagram = this.#diagram.element;
    diagram.classList.add('diagram');
    diagram.tabIndex = 0;
    diagram.setAttribute('role', 'application');
    diagram.setAttribute(
      'aria-label',
      'Message timeline. Use the left and right arrows to pan, plus and minus to zoom, the up and down arrows to select a node, and Home to show the whole run.',
    );
    diagram.addEventListener('keydown', (event) => this.#onKeyDown(event));
    diagram.addEventListener('pointermove', (event) => this.#onPointerMove(event));
    diagram.addEventListener('pointerleave', hideTooltip);
    diagram.addEventListener(
      'wheel',
      (event) => {
        // Zoom only if Ctrl or Meta is held, so that the wheel alone still scrolls the page.
        if (!event.ctrlKey && !event.metaKey) return;
        event.preventDefault();
        this.#zoom(event.deltaY > 0 ? 1.25 : 0.8, this.#shareAt(event));
      },
      { passive: false },
    );
    trackDrag(diagram, {
      onStart: (event) => this.#selectRowAt(event),
      onMove: (pixels) => {
        const { left, right } = this.#box;
        this.#window.pan(-pixels / (right - left));
        this.#refresh();
      },
    });
    const overview = this.#overview.element;
    overview.classList.add('overview');
    // Hide the overview from screen readers, because the diagram's keyboard controls offer the same features.
    overview.setAttribute('aria-hidden', 'true');
    const centre = (event: PointerEvent): void => {
      const { left, right } = this.#box;
      const at = (event.clientX - overview.getBoundingClientRect().left - left) / (right - left);
      const { lengthMs } = this.#window;
      const middle = at * this.#figure.endMs;
      this.#window.move(middle - lengthMs / 2, middle + lengthMs / 2);
      this.#refresh();
    };
    trackDrag(overview, {
      onStart: (event) => (centre(event), false),
      onMove: (_, event) => centre(event),
    });
  }

  get #box(): { readonly left: number; readonly right: number } {
    return diagramFrameOf(this.#figure, this.#diagram.width).box;
  }

  #shareAt(event: MouseEvent): number {
    const { left, right } = this.#box;
    const x = event.clientX - this.#diagram.element.getBoundingClientRect().left;
    return Math.min(1, Math.max(0, (x - left) / (right - left)));
  }

  /** If the pointer is on a row label, toggles the node filter and returns true. */
  #selectRowAt(event: PointerEvent): boolean {
    const { left, top } = this.#diagram.element.getBoundingClientRect();
    if (event.clientX - left > this.#box.left - 4) return false;
    const node = nodeRowAt(this.#figure, this.#diagram.width, event.clientY - top);
    if (node === undefined) return false;
    this.#chooseNode(this.#filter.node === node ? undefined : node);
    return true;
  }

  #onKeyDown(event: KeyboardEvent): void {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const node = this.#filter.node ?? -1;
    const count = this.#figure.nodes.length;
    const actions: Readonly<Record<string, () => void>> = {
      ArrowLeft: () => this.#pan(-PAN_SHARE),
      ArrowRight: () => this.#pan(PAN_SHARE),
      ArrowUp: () => this.#chooseNode(node <= 0 ? undefined : node - 1),
      ArrowDown: () => this.#chooseNode(Math.min(count - 1, node + 1)),
      '+': () => this.#zoom(ZOOM_FACTOR),
      '=': () => this.#zoom(ZOOM_FACTOR),
      '-': () => this.#zoom(1 / ZOOM_FACTOR),
      Home: () => this.#showAll(),
    };
    const action = actions[event.key];
    if (action === undefined) return;
    event.preventDefault();
    action();
  }

  #pan(share: number): void {
    this.#window.pan(share);
    this.#refresh();
  }

  /** Shows the tooltip for the topmost item. Events take priority, then messages, then fault bands. */
  #onPointerMove(event: PointerEvent): void {
    // Stop the event from reaching the page-level tooltip handler, which would hide this tooltip.
    event.stopPropagation();
    const svg = this.#diagram.element.querySelector('svg');
    if (svg === null || event.buttons > 0) return;
    const isEvent = event.target instanceof Element && event.target.closest('.event') !== null;
    const { left, top } = svg.getBoundingClientRect();
    const line = isEvent
      ? undefined
      : messageLineAt(this.#layout?.lines ?? [], event.clientX - left, event.clientY - top);
    highlightLine(svg, line);
    const text =
      line === undefined ? tooltipOf(event.target) : messageTooltip(this.#figure, line.message);
    if (text === undefined) hideTooltip();
    else showTooltip(text, event);
  }
}

/** Highlights the line under the pointer by drawing it again on top. */
function highlightLine(svg: SVGSVGElement, line: MessageLayout['lines'][number] | undefined): void {
  const known = svg.querySelector('.pointed');
  const path = known ?? document.createElementNS('http://www.w3.org/2000/svg', 'path');
  if (known === null) svg.append(path);
  path.setAttribute('class', 'pointed');
  path.setAttribute('stroke', paint('chosen'));
  path.setAttribute('stroke-width', '3');
  const points = line === undefined ? [] : [line.from, line.to];
  path.setAttribute(
    'd',
    points.map(([x, y], i) => `${i === 0 ? 'M' : 'L'}${px(x)} ${px(y)}`).join(''),
  );
}

/** Tracks a pointer from press to release. */
function trackDrag(
  target: HTMLElement,
  handlers: {
    /** @returns true if the press was handled as a click and shouldn't start a drag. */
    readonly onStart: (event: PointerEvent) => boolean;
    readonly onMove: (pixels: number, event: PointerEvent) => void;
  },
): void {
  let last: number | undefined;
  target.addEventListener('pointerdown', (event) => {
    if (event.button !== 0 || handlers.onStart(event)) return;
    last = event.clientX;
    target.setPointerCapture(event.pointerId);
  });
  target.addEventListener('pointermove', (event) => {
    if (last === undefined) return;
    handlers.onMove(event.clientX - last, event);
    last = event.clientX;
  });
  const end = (): void => {
    last = undefined;
  };
  target.addEventListener('pointerup', end);
  target.addEventListener('pointercancel', end);
}
