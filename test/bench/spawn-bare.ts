/** The baseline for `services: spawn`: Node.js processes that do nothing. */
import { ended, spawnNode } from './processes.ts';
import { measureSpawns } from './spawn-times.ts';

await measureSpawns(() => ended(spawnNode('-e', '0')));
process.disconnect();
