/** The baseline for the `services: spawn` benchmark. It starts Node.js processes that exit immediately. */
import { ended, spawnNode } from './processes.ts';
import { measureSpawns } from './spawn-times.ts';

await measureSpawns(() => ended(spawnNode('-e', '0')));
process.disconnect();
