/**
 * Locates files of the package that the program starts or reads. They are resolved through `imports` in
 * `package.json`, so that the same name works in a single module and in a bundle.
 */
import { fileURLToPath } from 'node:url';

/** @param name `#lib/...`, `#cmd/...`, or any other entry of `imports`. */
export function packageFile(name: `#${string}`): string {
  return fileURLToPath(import.meta.resolve(name));
}
