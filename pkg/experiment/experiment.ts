/** The types of an experiment, its plan and its result. Each kind declares its own, so this file imports no kind. */
import type { ValueJson } from '../algorithms/agreement/arithmetic.ts';
import type { Json } from '../core/json.ts';
import type { PointJson } from '../algorithms/vectors/point.ts';

/**
 * By the name of a kind: its `schema`, the `experiment` that the schema yields, its `plan`, the `message` of its nodes
 * and its `result`. Each kind adds its entry in its `kind.ts`, by module augmentation.
 */
export interface KindTypes {}

export type KindName = keyof KindTypes;

/**
 * One of the types of kind K. The mapped type lets the compiler see that `experiment` is K, even when K is a type
 * parameter.
 */
type TypeOfKind<K extends KindName, Part extends keyof KindTypes[KindName]> = {
  [Name in K]: KindTypes[Name][Part] & { readonly experiment: Name };
}[K];

/** A file as the schema parses it, with all defaults except those that depend on the file's name. */
export type Experiment<K extends KindName = KindName> = TypeOfKind<K, 'experiment'>;

/** A valid experiment with all defaults applied. `seed` is absent if it is yet to be drawn. */
export type ExperimentConfig<K extends KindName = KindName> = Experiment<K> & {
  readonly name: string;
};

type KeyOfSome<T> = T extends unknown ? keyof T : never;
type FieldOfSome<T, Key extends PropertyKey> = T extends unknown
  ? Key extends keyof T
    ? T[Key]
    : never
  : never;

/** The section `faults` of any kind. The fields that only some kinds have are optional. */
export type CommonFaults = Pick<Experiment['faults'], 'schedule'> & {
  readonly [Key in Exclude<KeyOfSome<Experiment['faults']>, 'schedule'>]?: FieldOfSome<
    Experiment['faults'],
    Key
  >;
};

/** The fields that the experiments of all kinds share. */
export type CommonExperiment = Pick<Experiment, 'experiment' | 'seed' | 'nodes' | 'network'> & {
  readonly faults: CommonFaults;
};

/** What every node receives before the run, and what the checks judge the run against. */
export type ExperimentPlan<K extends KindName = KindName> = TypeOfKind<K, 'plan'>;

/** The content of `result.json`. */
export type Result<K extends KindName = KindName> = TypeOfKind<K, 'result'>;

/** The input of each node, by node id. */
export type InputsById = Readonly<Record<string, ValueJson | PointJson | Json>>;
