/** A minimal progress view: one line per event for a pipe, or two redrawn lines for a terminal. */
import type { RunEvent } from '../run-event.ts';
import type { TraceRecord } from '../../trace/record.ts';
import { faultText } from './fault-text.ts';
import { phaseLines } from './run-progress.ts';
import { truncate, runHeading } from './text.ts';
import { Timeline } from '../../trace/timeline.ts';

const DEFAULT_COLUMNS = 80;

interface LineProgressOptions {
  /** The experiment's name. */
  readonly name: string;
  readonly description: string;
  /** The progress line for a record, if any. */
  readonly describe: (record: TraceRecord) => string | undefined;
}

/** Serves as both the `RunLines` and the `RunPicture` of a kind. */
export class LineProgressView {
  readonly description: string;
  readonly #head: string;
  readonly #describe: LineProgressOptions['describe'];
  readonly #timeline = new Timeline();
  #latest = 'starting';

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

  /** The picture for a terminal: the heading and the latest line. */
  draw(columns: number | undefined): string {
    // The last column stays free: some terminals go on to the next line once it is written.
    const width = (columns || DEFAULT_COLUMNS) - 1;
    return [this.#head, `  ${this.#latest}`].map((line) => truncate(line, width)).join('\n');
  }

  #linesOf(event: RunEvent): string[] {
    if (event.kind !== 'record') return phaseLines(event);
    const { record } = event;
    this.#timeline.observe(record);
    if (record.kind === 'crash') return [`${record.node} crashed`];
    const line =
      record.kind === 'fault' ? faultText(record, this.#timeline) : this.#describe(record);
    return line === undefined ? [] : [line];
  }
}
