/**
 * All algorithms, keyed by their `agreement.model` name.
 *
 * To add a model, add its name to `MODELS` in `../plan.ts`. Then add:
 * 1. Its description here, and its process in `../protocol.ts`.
 * 2. Its lens in `kinds/agreement/lens.ts`, which Byzantine strategies use to read and alter its messages.
 * 3. Its entry in `kinds/agreement/models/registry.ts`. Use `PLAIN`, or write its own constraints and bounds.
 * 4. Its cluster size in `test/docs/adversaries/matrix.ts`.
 * 5. If it offers `mean` without `specialMean`, an entry in `SCENARIOS` in `test/support/worst-round.ts`.
 * 6. Its sources, and any caveats that affect a user's choice, in docs/reference/algorithms.md.
 */
import type { Model } from '../plan.ts';
import type { Algorithm } from './algorithm.ts';
import {
  asyncBinary,
  asyncByzantine,
  asyncCrash,
  asyncDelphi,
  asyncWitness,
} from './asynchronous.ts';
import {
  syncByzantine,
  syncCrash,
  syncFca,
  syncGradecast,
  syncMixed,
  syncOmission,
  syncGraph,
} from './synchronous.ts';

export const ALGORITHMS: Readonly<Record<Model, Algorithm>> = {
  'sync-crash': syncCrash,
  'async-crash': asyncCrash,
  'sync-byzantine': syncByzantine,
  'async-byzantine': asyncByzantine,
  'sync-omission': syncOmission,
  'sync-mixed': syncMixed,
  'async-witness': asyncWitness,
  'sync-gradecast': syncGradecast,
  'sync-fca': syncFca,
  'async-binary': asyncBinary,
  'async-delphi': asyncDelphi,
  'sync-graph': syncGraph,
};
