/** The type of an experiment as a program passes it to `murmuration/lab`: the file's fields, before defaults. */
import type * as z from 'zod';
import type { DeepReadonly } from '../experiment/schema/sections/common.ts';
import type { KindName, KindTypes } from '../experiment/experiment.ts';

// Programs that import `murmuration/lab` get the types of all kinds through this line.
export type * from '../kinds/registry.ts';

/** One experiment, with the fields of the file. The kind of a literal follows from its `experiment`. */
export type ExperimentInput<K extends KindName = KindName> = {
  readonly experiment: K;
} & { [Name in K]: InputFields<z.input<KindTypes[Name]['schema']>> }[K];

type InputFields<Fields extends { readonly nodes: unknown }> = DeepReadonly<
  Omit<Fields, 'experiment' | 'nodes' | 'sweep'>
> &
  NodesField<DeepReadonly<WithOptionalCount<Fields['nodes']>>>;

/** The section `nodes` is optional if none of its fields is required. */
type NodesField<Section> = object extends Section
  ? { readonly nodes?: Section | undefined }
  : { readonly nodes: Section };

/** `count` is optional, because a list of inputs implies it. */
type WithOptionalCount<Section> = Section extends { count: number }
  ? Omit<Section, 'count'> & { count?: number | undefined }
  : Section;
