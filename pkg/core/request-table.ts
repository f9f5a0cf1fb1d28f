/**
 * Assigns ids to requests and keeps the pending ones. A request can be taken only once, so a late or duplicate
 * reply finds nothing.
 */
export class RequestTable<Request> {
  readonly #open = new Map<number, Request>();
  #lastId: number;

  constructor(firstId = 1) {
    this.#lastId = firstId - 1;
  }

  get size(): number {
    return this.#open.size;
  }

  /** Allocates an ID. A request that expects no answer need not be opened. */
  nextId(): number {
    return ++this.#lastId;
  }

  open(id: number, request: Request): void {
    this.#open.set(id, request);
  }

  get(id: number): Request | undefined {
    return this.#open.get(id);
  }

  /** Removes a request. @returns undefined when it is not open. */
  take(id: number): Request | undefined {
    const request = this.#open.get(id);
    this.#open.delete(id);
    return request;
  }

  /** The open requests, oldest first. */
  values(): Iterable<Request> {
    return this.#open.values();
  }

  /** The open requests with their ids. Requests may be taken during the iteration. */
  entries(): Iterable<readonly [number, Request]> {
    return this.#open.entries();
  }
}
