/** Assigns request IDs and tracks pending requests. `take` removes the request, so duplicate responses are ignored. */
export class RequestTable<Request> {
  readonly #open = new Map<number, Request>();
  #lastId: number;

  constructor(firstId = 1) {
    this.#lastId = firstId - 1;
  }

  get size(): number {
    return this.#open.size;
  }

  /** Allocates an ID. You don't have to call `open` for a request that doesn't expect a response. */
  nextId(): number {
    return ++this.#lastId;
  }

  open(id: number, request: Request): void {
    this.#open.set(id, request);
  }

  get(id: number): Request | undefined {
    return this.#open.get(id);
  }

  /** Removes and returns a request. Returns undefined if it isn't pending. */
  take(id: number): Request | undefined {
    const request = this.#open.get(id);
    this.#open.delete(id);
    return request;
  }

  /** Returns the pending requests, oldest first. */
  values(): Iterable<Request> {
    return this.#open.values();
  }

  /** Returns the pending requests with their IDs. It's safe to call `take` while iterating. */
  entries(): Iterable<readonly [number, Request]> {
    return this.#open.entries();
  }
}
