/** Hashes values for node IDs and `util.id.getID`. */
import { hash } from 'node:crypto';
import { canonicalText } from '../wire/values/canonical.ts';

/** Returns the SHA-256 hash of a value's canonical form, as 64 hex digits. */
export function digest(value: unknown): string {
  return hash('sha256', canonicalText(value));
}
