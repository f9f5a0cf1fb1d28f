/** The guided tour, a full-screen slideshow for lectures. A presenter remote can skip forward or back at any time. */
import type { PlayScene } from '../../lab/play/scene.ts';
import { svgElement } from '../../report/draw/drawing.ts';
import { memoizeWeakly } from '../../core/memoize.ts';
import type { MessagesFigure } from '../../report/page.ts';
import { button, element } from '../dom.ts';
import { ringDrawing } from './ring-drawing.ts';
import { startSimulator } from './simulator.ts';
import { sortedValues, type SortedValues } from './sorted-values.ts';
import { sceneOutcomeText, STORY, WATCHED } from './tour-scenes.ts';

/** The duration of each scene's animation. */
const PLAY_MS = 7000;
/** The drawing size of the ring of nodes. It's small so that scaling it up makes the text legible in a lecture hall. */
const DRAWING_PX = 300;

const NEXT_KEYS: ReadonlySet<string> = new Set([
  'ArrowRight',
  'ArrowDown',
  'PageDown',
  ' ',
  'Enter',
]);
const BACK_KEYS: ReadonlySet<string> = new Set(['ArrowLeft', 'ArrowUp', 'PageUp', 'Backspace']);

/**
 * Keeps only the messages sent to the first node, to reduce clutter. Messages still in flight when the run ends are
 * also omitted, because they would look lost.
 */
const messagesToFirstNode = memoizeWeakly((figure: MessagesFigure): MessagesFigure => {
  const { messages } = figure;
  const kept = messages.fate.flatMap((fate, i) =>
    fate === 'open' || messages.to[i] !== 0 ? [] : [i],
  );
  const of = <T>(column: readonly T[]): readonly T[] => kept.flatMap((i) => column.slice(i, i + 1));
  return {
    ...figure,
    messages: {
      ...messages,
      from: of(messages.from),
      to: of(messages.to),
      sentMs: of(messages.sentMs),
      receivedMs: of(messages.receivedMs),
      fate: of(messages.fate),
      text: of(messages.text),
      matters: of(messages.matters),
    },
  };
});

function sortedRow({ node, values, next }: SortedValues): HTMLElement {
  return element(
    'div',
    {},
    element('span', {}, `${node}:`),
    ...values.map(({ text, isLie, isDropped }) =>
      element(isDropped ? 'del' : 'b', isLie ? { class: 'lie' } : {}, text),
    ),
    element('span', {}, `→ ${next}`),
  );
}

export class GuidedTour {
  readonly #runs: (PlayScene | undefined)[] = STORY.map(() => undefined);
  readonly #ring = element('div', { class: 'story-ring' });
  readonly #change = element('p', { class: 'story-change' });
  readonly #sentence = element('h1', { 'aria-live': 'polite' });
  readonly #sorted = element('div', { class: 'story-sorted' });
  readonly #outcome = element('p', { class: 'story-outcome', 'aria-live': 'polite' });
  readonly #counter = element('span', { class: 'story-place' });
  readonly #back = button('← Back', () => this.#go(-1));
  readonly #next = button('Next →', () => this.#go(1));
  readonly #dialog = element(
    'dialog',
    { class: 'story', 'aria-label': 'Guided tour' },
    this.#ring,
    element(
      'div',
      { class: 'story-text' },
      this.#change,
      this.#sentence,
      this.#sorted,
      this.#outcome,
    ),
    element(
      'div',
      { class: 'story-bar' },
      this.#back,
      this.#counter,
      button('Exit', () => this.#dialog.close()),
      this.#next,
    ),
  );
  readonly #sendToSimulator = startSimulator((reply) => {
    if (reply.kind !== 'played') return;
    const index = this.#runs.indexOf(undefined);
    this.#runs[index] = reply.scene;
    if (index === this.#index) this.#play();
    this.#simulateNext();
  });
  #index = 0;
  #startedAt = 0;
  #textToTry: string | undefined;

  /** @param onClose Called when the tour closes, with the experiment's YAML if the user clicked "Try it yourself". */
  constructor(onClose: (tried?: string) => void) {
    this.#next.classList.add('main');
    this.#dialog.addEventListener('close', () => onClose(this.#textToTry));
    addEventListener('keydown', (event) => this.#onKeyDown(event));
    document.body.append(this.#dialog);
    this.#simulateNext();
  }

  open(): void {
    if (this.#dialog.open) return;
    this.#index = 0;
    this.#textToTry = undefined;
    this.#dialog.showModal();
    this.#next.focus();
    this.#show();
    this.#play();
  }

  #onKeyDown(event: KeyboardEvent): void {
    if (!this.#dialog.open || event.ctrlKey || event.metaKey || event.altKey) return;
    // Ignore Enter and Space on a focused button, because the browser already turns them into a click.
    const isButtonKey =
      event.target instanceof HTMLButtonElement && [' ', 'Enter'].includes(event.key);
    if (isButtonKey) return;
    if (NEXT_KEYS.has(event.key)) this.#go(1);
    else if (BACK_KEYS.has(event.key)) this.#go(-1);
    else return;
    event.preventDefault();
  }

  /** Requests one run at a time, because a new request makes the simulator abort the current one. */
  #simulateNext(): void {
    const next = STORY[this.#runs.indexOf(undefined)];
    if (next !== undefined) this.#sendToSimulator({ kind: 'play', text: next.text, fromStep: 0 });
  }

  #go(by: 1 | -1): void {
    // As in presentation software, advancing during an animation skips to the end of the scene.
    if (by === 1 && performance.now() - this.#startedAt < PLAY_MS) {
      this.#play(true);
      return;
    }
    const next = this.#index + by;
    if (next >= STORY.length) {
      this.#textToTry = STORY[this.#index]?.text;
      this.#dialog.close();
      return;
    }
    if (next < 0) return;
    this.#index = next;
    this.#show();
    this.#play();
  }

  #show(): void {
    const scene = STORY[this.#index];
    if (scene === undefined) return;
    this.#change.textContent = scene.change;
    this.#sentence.textContent = scene.sentence;
    this.#sorted.replaceChildren();
    this.#outcome.textContent = '';
    this.#counter.textContent = `${this.#index + 1} of ${STORY.length}`;
    this.#back.disabled = this.#index === 0;
    this.#next.textContent = this.#index === STORY.length - 1 ? 'Try it yourself →' : 'Next →';
  }

  #play(isSkipped = matchMedia('(prefers-reduced-motion: reduce)').matches): void {
    this.#startedAt = performance.now() - (isSkipped ? PLAY_MS + 1 : 0);
    requestAnimationFrame(() => this.#draw(this.#startedAt));
  }

  /** @param started The start time of this animation. The loop stops if a newer animation has started. */
  #draw(started: number): void {
    const run = this.#runs[this.#index];
    if (run === undefined || started !== this.#startedAt || !this.#dialog.open) return;
    const { stage, messages: found } = run;
    const share = Math.min(1, (performance.now() - started) / PLAY_MS);
    // Hide the messages in the final frame, so that only the node values remain.
    const messages = share === 1 || found === undefined ? undefined : messagesToFirstNode(found);
    const frame = {
      atMs: share * stage.endMs,
      minVisibleMs: stage.endMs / 50,
      hasFailed: STORY[this.#index]?.isGood === false,
    };
    const drawing = ringDrawing(stage, messages, DRAWING_PX, frame);
    this.#ring.innerHTML = svgElement(drawing, 'Nodes arranged in a circle, with their values');
    if (!this.#sorted.hasChildNodes()) this.#showSorted(run);
    if (share < 1) requestAnimationFrame(() => this.#draw(started));
    else this.#showOutcome(run);
  }

  #showSorted(run: PlayScene): void {
    const dropped = STORY[this.#index]?.dropped ?? 0;
    if (dropped === 0) return;
    this.#sorted.append(
      element('p', {}, 'Round 1, sorted (forged values in boxes):'),
      ...WATCHED.map((node) => sortedRow(sortedValues(run, node, dropped))),
    );
  }

  #showOutcome({ stage }: PlayScene): void {
    const scene = STORY[this.#index];
    if (scene === undefined) return;
    this.#outcome.className = `story-outcome ${scene.isGood ? 'pass' : 'fail'}`;
    this.#outcome.textContent = `${scene.isGood ? '✓' : '✗'} ${sceneOutcomeText(scene, stage)}`;
  }
}
