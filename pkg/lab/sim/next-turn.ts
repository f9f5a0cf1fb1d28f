/** Yields to the event loop. Browsers have no `setImmediate`. */
export function yieldToEventLoop(): Promise<void> {
  return new Promise((resolve) => {
    if ('setImmediate' in globalThis) setImmediate(resolve);
    else setTimeout(resolve);
  });
}
