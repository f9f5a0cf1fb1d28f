/** Loads the packages that aren't bundled, because they contain a native program or few experiments need them. */
import { createRequire } from 'node:module';
import type * as esbuild from 'esbuild';
import type * as sax from 'sax';
import { errorCode, LabError } from '../core/errors.ts';

interface Dependencies {
  readonly esbuild: typeof esbuild;
  readonly sax: typeof sax;
}

/** @throws {LabError} if the package isn't installed. */
export function loadDependency<N extends keyof Dependencies>(name: N): Dependencies[N] {
  try {
    return createRequire(import.meta.url)(name);
  } catch (error) {
    if (errorCode(error) !== 'MODULE_NOT_FOUND') throw error;
    const text = `This experiment needs the package ${name}, which isn't installed. Run npm ci in your clone of Murmuration, or reinstall the package.`;
    throw new LabError('ERR_DEPENDENCY', text, { cause: error });
  }
}
