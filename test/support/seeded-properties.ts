/**
 * Fixes the seed for property tests so that failures are reproducible. Set `PROPERTY_SEED` to try other values. Loaded
 * by `test/mocha/base.cjs`.
 */
import { configureGlobal } from 'fast-check';

configureGlobal({ seed: Number(process.env['PROPERTY_SEED'] ?? 1) });
