/** How long that measures, in ms. */
const LOOK_MS = 40;

/**
 * How many times longer than on an idle machine things take at the moment, as others share the processors. Where a
 * test demands that something is done soon, it takes so many times longer for soon.
 */
export function crowding(): number {
  const before = process.cpuUsage();
  const begun = performance.now();
  while (performance.now() - begun < LOOK_MS);
  const passed = performance.now() - begun;
  const { user, system } = process.cpuUsage(before);
  return Math.max(1, (1000 * passed) / (user + system));
}
