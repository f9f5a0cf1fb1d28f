/** Records one node's state and its watched part, and tells the recorders what the write barrier has logged. */
import type { Json } from '../../core/json.ts';
import { toPlainData, watchedPart } from '../plain-data.ts';
import type { Realm } from '../sandbox/realm.ts';
import { BarrierError, WRITES_MAX, type WriteLog } from '../sandbox/write-barrier.ts';
import type { RecordedState } from './recorded-state.ts';
import { type ModuleInfo, StateRecorder } from './state-recorder.ts';

/** Logging this many writes takes about as long as comparing one object. */
const WRITES_PER_OBJECT = 10;

interface RecordedNode {
  readonly state: () => unknown;
  readonly module: () => ModuleInfo | undefined;
  /** The fields of the state that invariants read, if they don't read all. */
  readonly watch: readonly string[] | undefined;
}

export class NodeRecorders {
  readonly #realm: Realm;
  readonly #node: RecordedNode;
  readonly #log: WriteLog | undefined;
  readonly #watchedPart = {};
  #whole: StateRecorder | undefined;
  #part: StateRecorder | undefined;
  /** How many of this step's writes the recorders know about. */
  #noted = 0;
  #isInHandler = false;
  #hasFailed = false;
  /** What the barrier has saved so far, minus what it has cost, in writes. */
  #gain = WRITES_MAX;

  /** @param tracksWrites Whether to use a write barrier if the code allows it. If so, call `verify` after the run. */
  constructor(realm: Realm, node: RecordedNode, tracksWrites = false) {
    this.#realm = realm;
    this.#node = node;
    this.#log = tracksWrites ? realm.trackWrites() : undefined;
  }

  get hasBarrier(): boolean {
    return this.#log !== undefined;
  }

  beginHandler(): void {
    this.#noteWrites();
    this.#isInHandler = true;
  }

  endHandler(): void {
    this.#isInHandler = false;
    this.#gain -= this.#log?.count ?? 0;
    this.#noteWrites();
  }

  /** Returns the same object for as long as the state doesn't change. */
  recordWhole(): RecordedState {
    return this.#visit((this.#whole ??= this.#createRecorder()), 'record');
  }

  /** @param isAudited Whether to test the barrier too, because a later write can hide a missed one from `verify`. */
  recordWatched(isAudited: boolean): RecordedState {
    const { watch } = this.#node;
    const recorder =
      watch === undefined
        ? (this.#whole ??= this.#createRecorder())
        : (this.#part ??= this.#createRecorder());
    const recorded = this.#visit(recorder, 'record', watch);
    if (isAudited) this.#hasFailed ||= recorder.hasMissedWrite();
    return recorded;
  }

  /**
   * Like `toPlainData`, but shares the parts that are already recorded.
   * @param before The last saved value. Such a value is often most of the state, so we update those parts first.
   */
  copy(value: unknown, path: string, before?: Json): Json {
    if (this.#log === undefined) return toPlainData(value, path, before);
    if (before === undefined) this.#noteWrites();
    else this.#visit((this.#whole ??= this.#createRecorder()), 'refresh');
    return toPlainData(value, path, before, this.#whole);
  }

  /**
   * Compares the records with a full walk. Later runs do without the barrier if it failed, or if it didn't pay.
   * @throws {BarrierError} if they differ now, or ever did.
   */
  verify(): void {
    if (this.#log === undefined) return;
    const differs = (recorder?: StateRecorder, watch?: readonly string[]): boolean => {
      if (recorder === undefined) return false;
      const recorded = this.#visit(recorder, 'record', watch);
      recorder.forgetAll();
      return recorded !== this.#visit(recorder, 'record', watch);
    };
    const hasFailed =
      this.#hasFailed || differs(this.#whole) || differs(this.#part, this.#node.watch);
    if (hasFailed) this.abandonBarrier();
    if (this.#gain < 0) this.#log.turnOff();
  }

  /** @throws {BarrierError} if there is a barrier. `verify` will too, in case user code catches the error. */
  abandonBarrier(): void {
    if (this.#log === undefined) return;
    this.#hasFailed = true;
    this.#log.turnOff();
    throw new BarrierError();
  }

  #createRecorder(): StateRecorder {
    return new StateRecorder(this.#node.module(), this.hasBarrier);
  }

  #visit(
    recorder: StateRecorder,
    how: 'record' | 'refresh',
    watch?: readonly string[],
  ): RecordedState {
    this.#noteWrites();
    const recorded = this.#realm.withoutClock(() =>
      recorder[how](watchedPart(this.#node.state(), watch, this.#watchedPart)),
    );
    this.#gain += WRITES_PER_OBJECT * recorder.size;
    // In `a.b = f()`, the barrier runs before `f`, so a handler's earlier writes may be yet to come.
    this.#noted = 0;
    return recorded;
  }

  #noteWrites(): void {
    const log = this.#log;
    if (log === undefined) return;
    if (log.isOff || (log.count === WRITES_MAX && this.#noted < WRITES_MAX)) {
      this.#whole?.forgetAll();
      this.#part?.forgetAll();
    } else {
      for (let i = this.#noted; i < log.count; i++) {
        this.#whole?.forget(log.objects[i]);
        this.#part?.forget(log.objects[i]);
      }
    }
    if (!this.#isInHandler) {
      log.count = 0;
      log.last = undefined;
    }
    this.#noted = log.count;
  }
}
