/**
 * What a kind of experiment is made of. `registry.ts` lists them all; loading, planning, running, judging and
 * showing a run know its kind by this interface alone.
 */
import type { Exploration, ExploreLimits } from '../sim/explore/explorer.ts';
import type { Figure } from '../report/page.ts';
import type { TraceRecord } from '../trace/record.ts';
import type { Check } from '../checkers/check.ts';
import type { ConfigRule } from './config/rules/rule.ts';
import type { PlanContext, RunSetup } from './plan.ts';
import type { Report } from './result-head.ts';
import type { RunEvent } from './run-event.ts';
import type { RunMonitor } from './run-monitor.ts';
import type { KindSearch } from './search/kind-search.ts';
import type {
  KindName,
  Experiment,
  ExperimentConfig,
  ExperimentPlan,
  Result,
  InputsById,
  KindTypes,
} from './experiment.ts';

export interface Kind<K extends KindName> {
  /** Its place in lists and in the manual. */
  readonly order: number;
  /** The fields of its experiment file. */
  readonly schema: KindTypes[K]['schema'];
  /** What it is about, in one line. */
  readonly doc: string;
  /** The sections that tell what is meant where a file names no kind. */
  readonly sections: readonly string[];
  /** Stand-ins for the required fields, while other mistakes of a file are looked for. */
  readonly standIn: Readonly<Record<string, object>>;
  /** Section and field of the list of what each node starts with. */
  readonly inputsAt?: readonly [section: string, field: string];
  /** Sets the defaults that depend on other fields, in the plain data of a file that is not validated yet. */
  readonly addDefaults?: (data: unknown) => void;
  /** The fields that such a file computes with as exact fractions. Their numbers keep all digits. */
  readonly exactFields?: (data: unknown) => readonly string[];
  /** The rules that join several fields, in the order of the documentation. */
  readonly rules: readonly ConfigRule<Experiment<K>>[];
  /** Why no guarantee holds for a valid experiment that breaks the conditions of its model on request. */
  readonly outsideModel?: (experiment: Experiment<K>) => string | undefined;
  readonly checks: readonly Pick<Check<never>, 'name' | 'doc' | 'final'>[];
  /** The same experiment with absolute paths, for kinds that name files. */
  readonly atPlace?: (config: ExperimentConfig<K>, folder: string) => ExperimentConfig<K>;
  /** Files that a run needs to be repeated, and the experiment as it names them in its folder. */
  readonly filesOf?: (plan: ExperimentPlan<K>) =>
    | {
        readonly files: Readonly<Record<string, string>>;
        readonly inFolder: (config: ExperimentConfig<K>) => ExperimentConfig<K>;
      }
    | undefined;
  /** Draws what the nodes are handed. The same experiment and random numbers give the same plan. */
  readonly plan: (
    config: ExperimentConfig<K>,
    context: PlanContext,
  ) => Pick<RunSetup<ExperimentPlan<K>>, 'plan' | 'adversary'>;
  /**
   * The plan with another text in place of the code of a user, if it has any: the trace holds a digest, and the run
   * folder the code.
   */
  readonly withCode?: (
    plan: ExperimentPlan<K>,
    change: (code: string) => string,
  ) => ExperimentPlan<K>;
  /** What the nodes of a plan start with; undefined where they start with nothing. */
  readonly inputsOf: (plan: ExperimentPlan<K>) => InputsById | undefined;
  readonly monitor: (plan: ExperimentPlan<K>) => RunMonitor;
  /** The verdict and the tables of a run, from its trace. */
  readonly report: (
    setup: Pick<RunSetup<ExperimentPlan<K>>, 'plan' | 'adversary'>,
    records: Iterable<TraceRecord>,
  ) => Report<Result<K>>;
  readonly search: KindSearch<K>;
  /**
   * Explores all orders of events; absent for kinds that do not allow it.
   * @throws {LabError} `ERR_EXPLORE` when this experiment does not.
   */
  readonly explore?: (setup: RunSetup<ExperimentPlan<K>>, limits: ExploreLimits) => Exploration;
  readonly view: KindView<K>;
}

/** What people see of a run. */
export interface KindView<K extends KindName> {
  /** While it goes on, line by line. */
  readonly lines: (config: ExperimentConfig<K>, seed: number) => RunLines;
  /** The same, redrawn in place on a terminal. */
  readonly picture: (config: ExperimentConfig<K>, seed: number) => RunPicture;
  /** The summary lines that give the outcome of the run. */
  readonly outcome: (result: Result<K>, width: number) => readonly string[];
  /** What came of the run, in one sentence that claims no more than the checks found. */
  readonly summary: (result: Result<K>) => string;
  /** What can be seen of a run, the most telling first. The run may still go on. */
  readonly figures: (plan: ExperimentPlan<K>, records: readonly TraceRecord[]) => readonly Figure[];
  /** Further summary lines, shown before those about messages and time. */
  readonly more?: (result: Result<K>, width: number) => readonly string[];
}

export interface RunLines {
  head(): string;
  /** The lines that an event gives rise to. */
  observe(event: RunEvent): readonly string[];
}

export interface RunPicture {
  observe(event: RunEvent): unknown;
  draw(columns: number | undefined): string;
}
