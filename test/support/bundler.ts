/**
 * `test/mocha/base.cjs` loads this file so that esbuild is loaded before any test changes the working directory. esbuild
 * spawns its processes in the directory where it was first loaded. If that were a temporary folder, later tests in the
 * same process would fail with `spawn esbuild ENOENT` once the folder was removed.
 */
import { createRequire } from 'node:module';

createRequire(import.meta.url)('esbuild');
