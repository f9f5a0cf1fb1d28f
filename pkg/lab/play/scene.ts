/** Builds the playground's data, which describes a run, its fault tolerance, and the command that opened the page. */
import { validate } from '../../config/validate.ts';
import type { PlayedRun } from './play.ts';
import type { Stage } from './stage.ts';
import type { ExperimentConfig } from '../../experiment/experiment.ts';
import { shellWord } from '../../core/shell-word.ts';
import { nodeId, type NodeId } from '../../core/ids.ts';
import { count as counted, joinWords, names } from '../../core/wording.ts';
import { kindSetting } from '../../experiment/schema/nodes.ts';
import { kindOf, outsideModelOf } from '../../kinds/kind-lookup.ts';

/** Everything that the page shows about a run. */
export interface PlayScene extends Omit<PlayedRun, 'records' | 'timed' | 'result'> {
  /** The flags that make `run` repeat this run. */
  readonly flags: string;
  /** The number of entries in `network.deliveries`. */
  readonly delivered: number;
  /** Sentences that say which nodes fail and which guarantees still hold. */
  readonly proven: readonly string[];
  /** Says which run is shown, if the file has a sweep. */
  readonly sweepNote?: string;
  /** Why the experiment can't run over TCP. Absent if it can. */
  readonly onlySimulated?: string;
}

/** @param sets See `setsForOneRun`. */
export function playSceneOf(
  config: ExperimentConfig,
  { records: _records, timed: _timed, result, ...shown }: PlayedRun,
  sets: readonly string[] = [],
): PlayScene {
  const [problem] = validate({ ...config, engine: 'tcp' }).problems;
  return {
    ...shown,
    flags: `--engine sim --seed ${result.seed}${sets.map((set) => ` --set ${shellWord(set)}`).join('')}`,
    delivered: config.network.deliveries?.length ?? 0,
    ...(sets.length > 0 && {
      sweepNote: `This is one run without the sweep, with ${joinWords(["the file's settings", ...sets.slice(1)])}.`,
    }),
    proven: describeGuarantees(config, faultyNodesOf(shown.stage)),
    ...(problem === undefined ? {} : { onlySimulated: problem.message }),
  };
}

/** The data that `murmuration play` embeds in the page. The statically hosted playground doesn't have any. */
export interface PlayLaunch {
  /** The contents of the requested experiment file. */
  readonly text?: string;
  /** The file's path, as the user would type it. */
  readonly file?: string;
  /** A summary of the original run's result, if it ran over TCP. The page can rerun it only in the simulator. */
  readonly overTcp?: string;
  /** The command that runs an experiment, such as `node cmd/run.js --config`. */
  readonly run?: string;
  /** A run that was simulated in Node.js because it includes user code, which can't run in the browser. */
  readonly recorded?: PlayScene;
}

/** Explains why a run might fail by comparing the number of faulty nodes with the number the algorithm tolerates. */
function describeGuarantees(config: ExperimentConfig, faulty: FaultyNodes): readonly string[] {
  const outside = outsideModelOf(config);
  const tolerance =
    kindOf(config).view.tolerance?.(config, Object.values(faulty).flat().length) ??
    (outside === undefined ? [] : `No guarantees apply to this run because of ${outside}.`);
  return describeFailures(faulty, kindSetting(config, 'f')).concat(tolerance);
}

type FaultyNodes = Readonly<Record<'lie' | 'omit' | 'crash', readonly NodeId[]>>;

/** Lists the nodes that actually failed. We don't use the plan, because a run can end before a planned crash. */
function faultyNodesOf({ nodes }: Stage): FaultyNodes {
  return {
    lie: nodes.filter(({ lies }) => lies).map(({ id }) => nodeId(id)),
    omit: nodes.filter(({ omits }) => omits).map(({ id }) => nodeId(id)),
    crash: nodes
      .filter(({ lies, omits, dead }) => !lies && !omits && dead.length > 0)
      .map(({ id }) => nodeId(id)),
  };
}

function describeFailures(
  { lie, omit, crash }: FaultyNodes,
  f: number | undefined,
): readonly string[] {
  const failures = lie.length + omit.length + crash.length;
  if (f === undefined || failures === 0) return [];
  const clauses = [
    ...(lie.length === 0 ? [] : [`${names(lie)} ${lie.length === 1 ? 'is' : 'are'} Byzantine`]),
    ...(omit.length === 0 ? [] : [`${names(omit)} can omit messages`]),
    ...(crash.length === 0 ? [] : [`${names(crash)} ${crash.length === 1 ? 'crashes' : 'crash'}`]),
  ];
  const set =
    failures > f ? ` The algorithm is configured to tolerate ${counted(f, 'faulty node')}.` : '';
  return [`${clauses.join(', and ')}.${set}`];
}
