/** The support of each model of agreement. Models that need nothing of their own have no file. */
import type { Model } from '../../../algorithms/agreement/plan.ts';
import { asyncBinary } from './async-binary.ts';
import { asyncCrash } from './async-crash.ts';
import { asyncDelphi } from './async-delphi.ts';
import { PLAIN, type ModelSupport } from './model.ts';
import { syncCrash } from './sync-crash.ts';
import { syncFca } from './sync-fca.ts';
import { syncGraph } from './sync-graph.ts';
import { syncMixed } from './sync-mixed.ts';

export const MODEL_SUPPORT: Readonly<Record<Model, ModelSupport>> = {
  'sync-crash': syncCrash,
  'async-crash': asyncCrash,
  'sync-byzantine': PLAIN,
  'async-byzantine': PLAIN,
  'sync-omission': PLAIN,
  'sync-mixed': syncMixed,
  'async-witness': PLAIN,
  'sync-gradecast': PLAIN,
  'sync-fca': syncFca,
  'async-binary': asyncBinary,
  'async-delphi': asyncDelphi,
  'sync-graph': syncGraph,
};
