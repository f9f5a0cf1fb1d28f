#!/usr/bin/env node
// A counter that stores its sum in lin-kv and retries if another node updates the sum first.
//   node cmd/maelstrom.js test -w g-counter --bin examples/glomers/counter.mjs --node-count 3 --time-limit 2 --recovery-time 1
import { KeyValue, isMissing, isOutdated, runNode } from 'murmuration/maelstrom';

runNode((node) => {
  const store = new KeyValue(node, 'lin-kv');

  async function readSum() {
    try {
      return await store.read('sum');
    } catch (error) {
      if (isMissing(error)) return undefined;
      throw error;
    }
  }

  node.on('read', async () => ({ type: 'read_ok', value: (await readSum()) ?? 0 }));

  node.on('add', async ({ delta }) => {
    for (;;) {
      const sum = await readSum();
      try {
        await store.cas('sum', sum, (sum ?? 0) + delta);
        return { type: 'add_ok' };
      } catch (error) {
        if (!isOutdated(error)) throw error;
      }
    }
  });
});
