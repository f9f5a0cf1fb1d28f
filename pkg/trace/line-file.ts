/** Writes a file line by line. It is renamed into place when complete, so that a reader never sees half of it. */
import { appendFileSync, closeSync, openSync, renameSync, rmSync } from 'node:fs';

/** Lines are flushed in chunks of this many characters: a whole file may exceed the maximum length of a string. */
const CHUNK_CHARS = 1_048_576;

export class LineFile {
  readonly path: string;
  readonly #partPath: string;
  /** The file descriptor; undefined once the file is closed. */
  #file: number | undefined;
  #chunk = '';

  /** @throws {Error} from the file system, as all methods do. */
  constructor(path: string) {
    this.path = path;
    this.#partPath = `${path}.part`;
    this.#file = openSync(this.#partPath, 'w');
  }

  /** @param text Includes its line break. */
  add(text: string): void {
    this.#chunk += text;
    if (this.#chunk.length >= CHUNK_CHARS) this.#flush();
  }

  /** Completes the file and moves it into place. */
  finish(): void {
    this.#flush();
    this.#close();
    renameSync(this.#partPath, this.path);
  }

  /** Deletes the partial file. An earlier file at the path is kept. */
  discard(): void {
    this.#close();
    rmSync(this.#partPath, { force: true });
  }

  #flush(): void {
    if (this.#file !== undefined) appendFileSync(this.#file, this.#chunk);
    this.#chunk = '';
  }

  #close(): void {
    if (this.#file !== undefined) closeSync(this.#file);
    this.#file = undefined;
  }
}
