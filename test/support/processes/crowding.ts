/** How long to sample CPU usage, in milliseconds. */
const LOOK_MS = 40;

/**
 * Estimates how many times slower this process is running than it would on an idle machine, due to CPU contention.
 * Tests multiply their deadlines by this factor.
 */
export function cpuSlowdownFactor(): number {
  const before = process.cpuUsage();
  const begun = performance.now();
  while (performance.now() - begun < LOOK_MS);
  const passed = performance.now() - begun;
  const { user, system } = process.cpuUsage(before);
  return Math.max(1, (1000 * passed) / (user + system));
}
