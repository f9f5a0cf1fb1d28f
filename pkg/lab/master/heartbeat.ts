/**
 * Detects nodes that stop answering while their links are up: a host that loses power closes no connection. Each
 * node is pinged regularly and must answer in time.
 *
 * Time is counted in beats of the master, so that no node is blamed when the master itself stalls. If answers are
 * slow in general, as on a busy machine, nodes get more time.
 */
import type { NodeId } from '../../core/ids.ts';

/** The interval between beats, in ms. */
const BEAT_MS = 1000;

/** A node that has not answered for this many beats is dead. */
const SILENT_BEATS = 15;

/** The limit rises to this multiple of the slowest answer of any node, if that is longer. */
const PATIENCE = 4;

export interface HeartbeatOptions {
  /** Nodes that have to answer now. */
  readonly watched: () => readonly NodeId[];
  /** Resolves with true when the node answers; with false, or never, when it does not. */
  readonly ask: (id: NodeId) => Promise<boolean>;
  /** The node has not answered for `ms`. */
  readonly silent: (id: NodeId, ms: number) => void;
  /** The node was unreachable for about `ms`. Now it answers again, or the run is over. */
  readonly missed: (id: NodeId, ms: number, isBack: boolean) => void;
}

/** A ping that has not been answered yet. */
interface Question {
  beats: number;
  /** False: the request has failed, and is sent again at the next beat. */
  asked: boolean;
}

export class Heartbeat {
  readonly #options: HeartbeatOptions;
  #open = new Map<NodeId, Question>();
  #slowestBeats = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(options: HeartbeatOptions) {
    this.#options = options;
  }

  begin(): void {
    this.#timer = setInterval(() => this.beat(), BEAT_MS).unref();
  }

  end(): void {
    clearInterval(this.#timer);
    for (const [id, question] of this.#open) this.#close(id, question, false);
  }

  /** One beat: public for tests. */
  beat(): void {
    const { watched, silent } = this.#options;
    const ids = watched();
    // Nodes that are not watched for a while start with a fresh count.
    this.#open = new Map([...this.#open].filter(([id]) => ids.includes(id)));
    const beatsMax = Math.max(SILENT_BEATS, PATIENCE * this.#slowestBeats);
    for (const id of ids) {
      const question = this.#open.get(id);
      if (question === undefined) {
        void this.#ask(id, { beats: 0, asked: true });
      } else {
        question.beats += 1;
        if (!question.asked) void this.#ask(id, question);
        if (question.beats >= beatsMax) silent(id, question.beats * BEAT_MS);
      }
    }
  }

  async #ask(id: NodeId, question: Question): Promise<void> {
    question.asked = true;
    this.#open.set(id, question);
    question.asked = await this.#options.ask(id);
    if (!question.asked || this.#open.get(id) !== question) return;
    this.#close(id, question, true);
    this.#slowestBeats = Math.max(this.#slowestBeats, question.beats);
  }

  #close(id: NodeId, { beats }: Question, isBack: boolean): void {
    this.#open.delete(id);
    // The node may have been unreachable ever since it answered the previous ping.
    if (beats > 0) this.#options.missed(id, (beats + 2) * BEAT_MS, isBack);
  }
}
