/** A minimal progress view. In a terminal, it redraws two lines. When piped, it prints one line per event. */
import type { RunEvent } from '../run-event.ts';
import type { TraceRecord } from '../../trace/record.ts';
import { crashRecordText, faultText } from './fault-text.ts';
import { phaseLines } from './run-progress.ts';
import { truncate, runHeading } from './text.ts';
import { Timeline } from '../../trace/timeline.ts';

const DEFAULT_COLUMNS = 80;

interface LineProgressOptions {
  /** The experiment's name. */
  readonly name: string;
  readonly description: string;
  /** Returns the progress line for a record, if it has one. */
  readonly describe: (record: TraceRecord) => string | undefined;
}

/** Implements both `RunLines` and `RunLiveView`. */
export class LineProgressView {
  readonly description: string;
  readonly #head: string;
  readonly #describe: LineProgressOptions['describe'];
  readonly #timeline = new Timeline();
  #latest = 'Starting';

  constructor({ name, description, describe }: LineProgressOptions) {
    this.description = description;
    this.#head = runHeading(name, description);
    this.#describe = describe;
  }

  /** @returns the lines to print for the event. */
  observe(event: RunEvent): string[] {
    const lines = this.#linesOf(event);
    this.#latest = lines.at(-1) ?? this.#latest;
    return lines;
  }

  /** Renders the heading and the latest line for a terminal. */
  draw(columns: number | undefined): string {
    // Leave the last column empty, because some terminals wrap as soon as it's written.
    const width = (columns || DEFAULT_COLUMNS) - 1;
    return [this.#head, `  ${this.#latest}`].map((line) => truncate(line, width)).join('\n');
  }

  #linesOf(event: RunEvent): string[] {
    if (event.kind !== 'record') return phaseLines(event);
    const { record } = event;
    this.#timeline.observe(record);
    if (record.kind === 'crash') return [`${record.node} crashed`];
    const line =
      record.kind === 'fault'
        ? faultText(record, this.#timeline)
        : (crashRecordText(record) ?? this.#describe(record));
    return line === undefined ? [] : [line];
  }
}
