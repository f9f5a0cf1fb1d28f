/** Copies the user files that a run needs, such as protocol code, to the folder that holds its experiment file. */
import { kindOf } from '../../kinds/kind-lookup.ts';
import type { RunPlan } from '../../experiment/plan.ts';
import type { ExperimentConfig, ExperimentPlan, KindName } from '../../experiment/experiment.ts';
import { bundle } from '../../experiment/user-code/bundle.ts';

/** @returns the experiment with its paths pointing to the copies. */
export function copyUserFiles<K extends KindName>(
  config: ExperimentConfig<K>,
  { setup }: RunPlan<ExperimentPlan<K>>,
  write: (name: string, text: string) => void,
): ExperimentConfig<K> {
  const needed = kindOf<K>(config).userCodeFilesOf?.(setup.plan);
  for (const [name, text] of Object.entries(needed?.files ?? {})) write(name, text);
  const local = needed?.withLocalPaths(config) ?? config;
  if (config.measures === undefined) return local;
  write('measures.js', bundle(config.measures, 'measures'));
  return Object.assign({}, local, { measures: './measures.js' });
}

/** Lists the files that `copyUserFiles` writes. They're the same for every seed. */
export function userFileNames(plan: RunPlan): readonly string[] {
  const names: string[] = [];
  copyUserFiles(plan.config, plan, (name) => names.push(name));
  return names;
}
