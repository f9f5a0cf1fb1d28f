/** The package entry point. Exports `createDistribution` and the types of its API. */
export { createDistribution } from './runtime/distribution.ts';
export type { Distribution } from './runtime/distribution.ts';
export type { DistributionConfig } from './runtime/distribution-config.ts';
export { LabError } from './core/errors.ts';
export type * from './services/api.ts';
export type { Group } from './services/groups/groups.ts';
export type { NodeInfo } from './services/node-info.ts';
