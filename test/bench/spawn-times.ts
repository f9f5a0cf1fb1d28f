/** The timing code that every implementation in the `services: spawn` benchmark shares. */

/** Spawns nodes using the mode and count from the command line, and reports the elapsed time to the parent. */
export async function measureSpawns(spawn: () => Promise<unknown>): Promise<void> {
  const [mode, count] = process.argv.slice(2);
  const each = Array.from({ length: Number(count) });
  const begin = performance.now();
  if (mode === 'together') await Promise.all(each.map(spawn));
  else for (const _ of each) await spawn();
  const ms = performance.now() - begin;
  await new Promise((sent) => process.send?.(ms, sent));
}
