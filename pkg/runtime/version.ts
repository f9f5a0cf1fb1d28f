/** The version of the package. */
import { readFileSync } from 'node:fs';
import { asRecord, asString } from '../wire/shape.ts';
import { packageFile } from './files.ts';

/** As `--version` prints it. */
export function packageVersion(): string {
  const text = readFileSync(packageFile('#package.json'), 'utf8');
  return asString(asRecord(JSON.parse(text), 'package')['version'], 'version');
}
