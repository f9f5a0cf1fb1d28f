/** The playback controls: play, pause, seek, and step. */
import { button, element } from '../dom.ts';

/** How long it takes to play back a whole run, in wall-clock time. */
const PLAY_MS = 20_000;

const SLIDER_STEPS = 1000;

interface PlayerEvents {
  /** Called when the time changes, either during playback or because the user seeks. */
  readonly onTimeChange: () => void;
  readonly onStep: (by: 1 | -1) => void;
}

export class Player {
  readonly element: HTMLElement;
  readonly #events: PlayerEvents;
  readonly #playButton = button('Play', () => this.#toggle());
  readonly #slider = element('input', {
    type: 'range',
    min: '0',
    max: `${SLIDER_STEPS}`,
    value: '0',
    'aria-label': 'Time',
  });
  readonly #time = element('output', { class: 'time' });
  #endMs = 1;
  #atMs = 0;
  #isTimeChosen = false;
  /** The wall-clock time of the last animation frame. Undefined while paused. */
  #lastFrameAt: number | undefined;

  constructor(events: PlayerEvents) {
    this.#events = events;
    this.#playButton.className = 'main';
    this.#slider.addEventListener('input', () => {
      this.stop();
      this.#seek((Number(this.#slider.value) / SLIDER_STEPS) * this.#endMs);
    });
    this.element = element(
      'div',
      { class: 'player', role: 'group', 'aria-label': 'Player' },
      this.#playButton,
      button('◀ Step', () => this.#step(-1), 'Step back'),
      button('Step ▶', () => this.#step(1), 'Step forward'),
      this.#slider,
      this.#time,
    );
  }

  get atMs(): number {
    return this.#atMs;
  }

  /** The minimum simulated time for which a brief event stays on screen. */
  get minVisibleMs(): number {
    return this.#endMs / 60;
  }

  /** Whether the user has selected a time or started playback. */
  get isTimeChosen(): boolean {
    return this.#isTimeChosen;
  }

  get isPlaying(): boolean {
    return this.#lastFrameAt !== undefined;
  }

  /** Loads a new run, preserving the user's selected time if possible. */
  load(endMs: number, beginMs: number): void {
    this.#endMs = Math.max(endMs, 1e-3);
    this.#show(this.#isTimeChosen ? Math.min(this.#atMs, this.#endMs) : beginMs);
  }

  /** Jumps to a time that the user selected outside the player. */
  jump(atMs: number): void {
    this.stop();
    this.#isTimeChosen = true;
    this.#show(atMs);
  }

  #show(atMs: number): void {
    this.#atMs = atMs;
    this.#slider.value = `${(atMs / this.#endMs) * SLIDER_STEPS}`;
    const text = this.#endMs > 10_000 ? `${(atMs / 1000).toFixed(2)} s` : `${atMs.toFixed(1)} ms`;
    this.#time.textContent = text;
    this.#slider.setAttribute('aria-valuetext', text);
  }

  stop(): void {
    this.#lastFrameAt = undefined;
    this.#playButton.textContent = 'Play';
  }

  #toggle(): void {
    if (this.#lastFrameAt !== undefined) {
      this.stop();
      this.#events.onTimeChange();
      return;
    }
    if (this.#atMs >= this.#endMs) this.#seek(0);
    this.#playButton.textContent = 'Pause';
    this.#lastFrameAt = performance.now();
    requestAnimationFrame((now) => this.#tick(now));
  }

  #tick(now: number): void {
    if (this.#lastFrameAt === undefined) return;
    const passed = (Math.max(0, now - this.#lastFrameAt) / PLAY_MS) * this.#endMs;
    this.#lastFrameAt = now;
    const atMs = Math.min(this.#endMs, this.#atMs + passed);
    if (atMs >= this.#endMs) this.stop();
    this.#seek(atMs);
    if (this.isPlaying) requestAnimationFrame((next) => this.#tick(next));
  }

  #seek(atMs: number): void {
    this.#isTimeChosen = true;
    this.#show(atMs);
    this.#events.onTimeChange();
  }

  #step(by: 1 | -1): void {
    this.#isTimeChosen = true;
    this.stop();
    this.#events.onStep(by);
  }
}
