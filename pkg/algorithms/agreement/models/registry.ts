/** All algorithms, keyed by their `agreement.model` name. */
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
