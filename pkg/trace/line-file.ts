/** Writes a file line by line, then renames it into place so that readers never see a partial file. */
import { appendFileSync, closeSync, openSync, renameSync, rmSync } from 'node:fs';
import { draftPathOf } from './folder.ts';

/** Lines are flushed in chunks of this many characters, because a whole file can exceed the maximum string length. */
const CHUNK_CHARS = 1_048_576;

export class LineFile {
  readonly path: string;
  readonly #partPath: string;
  /** The file descriptor, or undefined once the file is closed. */
  #file: number | undefined;
  #chunk = '';

  /** The constructor and all methods throw on file system errors. */
  constructor(path: string) {
    this.path = path;
    this.#partPath = draftPathOf(path);
    this.#file = openSync(this.#partPath, 'w');
  }

  /** @param text Must include the trailing newline. */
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

  /** Deletes the partial file. Any existing file at `path` is left untouched. */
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
