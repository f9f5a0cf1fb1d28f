/** Maps each agreement model to its `ModelSupport`. Models that use the defaults don't have a file of their own. */
import type { Model } from '../../../algorithms/agreement/plan.ts';
import { asyncBinarySupport } from './async-binary.ts';
import { asyncCrashSupport } from './async-crash.ts';
import { asyncDelphiSupport } from './async-delphi.ts';
import { PLAIN, type ModelSupport } from './model.ts';
import { syncCrashSupport } from './sync-crash.ts';
import { syncFcaSupport } from './sync-fca.ts';
import { syncGraphSupport } from './sync-graph.ts';
import { syncMixedSupport } from './sync-mixed.ts';

export const MODEL_SUPPORT: Readonly<Record<Model, ModelSupport>> = {
  'sync-crash': syncCrashSupport,
  'async-crash': asyncCrashSupport,
  'sync-byzantine': PLAIN,
  'async-byzantine': PLAIN,
  'sync-omission': PLAIN,
  'sync-mixed': syncMixedSupport,
  'async-witness': PLAIN,
  'sync-gradecast': PLAIN,
  'sync-fca': syncFcaSupport,
  'async-binary': asyncBinarySupport,
  'async-delphi': asyncDelphiSupport,
  'sync-graph': syncGraphSupport,
};
