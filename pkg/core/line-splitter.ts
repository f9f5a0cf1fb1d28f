/** Splits streamed text into lines, regardless of chunk boundaries. */

/** Receives a line's text (without the `\n`) and its 1-based line number. */
type LineHandler = (text: string, number: number) => void;

interface LineLimit {
  readonly charactersMax: number;
  /** Called with the start of a line as soon as the line exceeds the limit. The rest of the line is dropped. */
  readonly onTooLong: LineHandler;
}

export class LineSplitter {
  readonly #onLine: LineHandler;
  readonly #limit: LineLimit | undefined;
  #unfinished = '';
  #number = 1;
  #skipping = false;

  constructor(onLine: LineHandler, limit?: LineLimit) {
    this.#onLine = onLine;
    this.#limit = limit;
  }

  /** The text after the last complete line. */
  get unfinished(): string {
    return this.#unfinished;
  }

  push(chunk: string): void {
    let start = 0;
    for (let end = chunk.indexOf('\n'); end !== -1; end = chunk.indexOf('\n', start)) {
      this.#append(chunk.slice(start, end));
      this.#finishLine();
      start = end + 1;
    }
    this.#append(chunk.slice(start));
  }

  /** Delivers the last line of a stream that does not end with a newline. */
  end(): void {
    if (this.#unfinished !== '') this.#finishLine();
  }

  #append(text: string): void {
    if (this.#skipping) return;
    this.#unfinished += text;
    const limit = this.#limit;
    if (limit === undefined || this.#unfinished.length <= limit.charactersMax) return;
    const beginning = this.#unfinished.slice(0, limit.charactersMax);
    this.#unfinished = '';
    this.#skipping = true;
    limit.onTooLong(beginning, this.#number);
  }

  #finishLine(): void {
    const line = this.#unfinished;
    const number = this.#number++;
    this.#unfinished = '';
    if (this.#skipping) this.#skipping = false;
    else this.#onLine(line, number);
  }
}
