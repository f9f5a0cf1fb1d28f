/** What a kind of experiment gets for model checking, and what it returns. */
import type { Exploration } from '../sim/explore/explorer.ts';
import type { PausingSearch, SearchLimits } from '../sim/explore/search.ts';
import type { Coverage, GivenBounds } from './coverage.ts';
import type { ExperimentConfig, ExperimentPlan, KindName } from './experiment.ts';
import type { RunSetup } from './plan.ts';

export interface ExploreTask<K extends KindName> {
  readonly config: ExperimentConfig<K>;
  readonly setup: RunSetup<ExperimentPlan<K>>;
  readonly bounds: GivenBounds;
  readonly limits: SearchLimits;
}

export type KindExploration = PausingSearch<CoveredExploration>;

export interface CoveredExploration extends Exploration {
  readonly covered: Coverage;
  /** A sentence for each thing that the search could not judge. Faults are compared with `covered` by the caller. */
  readonly doubts: readonly string[];
  /** Present if the search stopped at a limit, and the kind can tell why. */
  readonly growth?: Growth | undefined;
}

/** Where the states of an unfinished search come from. */
export interface Growth {
  /** The node with the most local states. */
  readonly node: string;
  readonly localStates: number;
  /** The part of its state that takes the most values, such as `state.term`. Absent if the cause is elsewhere. */
  readonly field?: string;
  /** The cause, and how to reduce the number of states. */
  readonly text: string;
}
