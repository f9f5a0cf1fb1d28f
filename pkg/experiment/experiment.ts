/** Types for experiments, plans, and results. Each kind declares its own types, so this file imports no kinds. */
import type { ValueJson } from '../algorithms/agreement/arithmetic.ts';
import type { Json } from '../core/json.ts';
import type { PointJson } from '../algorithms/vectors/point.ts';

/**
 * Maps each kind's name to its types: the `schema`, the parsed `experiment`, the `plan`, the `message` that nodes
 * exchange, and the `result`. Each kind adds its entry in its `kind.ts` through module augmentation.
 */
export interface KindTypes {}

export type KindName = keyof KindTypes;

/**
 * Looks up one of kind K's types. The mapped type lets the compiler see that `experiment` is K, even when K is a type
 * parameter.
 */
type TypeOfKind<K extends KindName, Part extends keyof KindTypes[KindName]> = {
  [Name in K]: KindTypes[Name][Part] & { readonly experiment: Name };
}[K];

/** A parsed experiment file, with all defaults applied except those that depend on the file name. */
export type Experiment<K extends KindName = KindName> = TypeOfKind<K, 'experiment'>;

/** A valid experiment with all defaults applied. `seed` is absent if it hasn't been chosen yet. */
export type ExperimentConfig<K extends KindName = KindName> = Experiment<K> & {
  readonly name: string;
};

type KeyOfSome<T> = T extends unknown ? keyof T : never;
type FieldOfSome<T, Key extends PropertyKey> = T extends unknown
  ? Key extends keyof T
    ? T[Key]
    : never
  : never;

/** The `faults` section of any experiment kind. Fields that only some kinds have are optional. */
export type CommonFaults = Pick<Experiment['faults'], 'schedule'> & {
  readonly [Key in Exclude<KeyOfSome<Experiment['faults']>, 'schedule'>]?: FieldOfSome<
    Experiment['faults'],
    Key
  >;
};

/** The fields common to all experiment kinds. */
export type CommonExperiment = Pick<Experiment, 'experiment' | 'seed' | 'nodes' | 'network'> & {
  readonly faults: CommonFaults;
};

/** The plan for a run. Every node receives it in advance, and the checks compare the run against it. */
export type ExperimentPlan<K extends KindName = KindName> = TypeOfKind<K, 'plan'>;

/** The contents of `result.json`. */
export type Result<K extends KindName = KindName> = TypeOfKind<K, 'result'>;

export type InputsById = Readonly<Record<string, ValueJson | PointJson | Json>>;
