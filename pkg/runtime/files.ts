/**
 * Locates files of the package that the program starts or reads. They are resolved through `imports` in
 * `package.json`, so that the same name works in a single module and in a bundle.
 */

import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { readFileSync } from 'node:fs';
import { asRecord, asString } from '../wire/schema.ts';

/** @param name `#lib/...`, `#cmd/...`, or any other entry of `imports`. */
export function packageFile(name: `#${string}`): string {
  // Loaders that turn this module into CommonJS, such as tsx, offer no `import.meta.resolve`.
  const root = dirname(createRequire(import.meta.url).resolve('#package.json'));
  return join(root, name.slice(1).replace(/^lib\//, 'dist/lib/'));
}

/** As `--version` prints it. */
export function packageVersion(): string {
  const text = readFileSync(packageFile('#package.json'), 'utf8');
  return asString(asRecord(JSON.parse(text), 'package')['version'], 'version');
}
