/** Generates a cluster's secret and derives the run name from it. */
import { createHash, randomBytes } from 'node:crypto';

const SECRET_BYTES = 32;

/** Shorter secrets can be guessed. */
export const SECRET_CHARACTERS_MIN = 16;

export function generateSecret(): string {
  return randomBytes(SECRET_BYTES).toString('base64url');
}

/** Nodes with the same secret belong to the same run. The name reveals nothing about the secret. */
export function runName(secret: string): string {
  return createHash('sha256').update(`run:${secret}`).digest('hex').slice(0, 12);
}
