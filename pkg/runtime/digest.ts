/** Hashes values, for the ids of nodes and for `util.id.getID`. */
import { hash } from 'node:crypto';
import { canonicalText } from '../wire/values/canonical.ts';

/** SHA-256 of the canonical form of a value, as 64 hexadecimal digits. */
export function digest(value: unknown): string {
  return hash('sha256', canonicalText(value));
}
