/** Generates a cluster's secret and derives the run name from it. */
import { createHash, randomBytes } from 'node:crypto';

const SECRET_BYTES = 32;

/** The minimum length of a secret. Shorter secrets could be guessed. */
export const SECRET_CHARACTERS_MIN = 16;

export function generateSecret(): string {
  return randomBytes(SECRET_BYTES).toString('base64url');
}

/** Derives a run name that all nodes with this secret share. It's a hash, so it doesn't expose the secret. */
export function runName(secret: string): string {
  return createHash('sha256').update(`run:${secret}`).digest('hex').slice(0, 12);
}
