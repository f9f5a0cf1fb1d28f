/**
 * A run's objects live until the run ends. If V8 happens to sample them late in a run, it allocates them in the old
 * generation from then on, which slows every later run. The flag that prevents this applies to the whole process, so
 * only our own commands set it, and not a program that imports the library.
 */
import { setFlagsFromString } from 'node:v8';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';

const PERMISSION = 'murmuration:owns-process';

export function allowV8Flags(): void {
  setEnvironmentData(PERMISSION, true);
}

/** Call this only after the workers have started, because V8 rejects a code cache that was made with other flags. */
export function disablePretenuring(): void {
  if (getEnvironmentData(PERMISSION) !== true) return;
  setEnvironmentData(PERMISSION, false);
  setFlagsFromString('--no-allocation-site-pretenuring');
}
