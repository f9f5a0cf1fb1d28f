/** Runs an experiment in the browser, using the same validation, simulator, checks, and figures as the CLI. */
import { parseExperiment } from '../config/parse.ts';
import { parseYaml } from '../config/yaml-source.ts';
import { setsForOneRun } from '../lab/play/one-run.ts';
import { play, type PlayedRun, type PlayOptions } from '../lab/play/play.ts';
import type { ExperimentConfig } from '../experiment/experiment.ts';

/** The default seed for experiments that don't set one. */
export const PLAYGROUND_SEED = 1;

/**
 * @param source The contents of an experiment file, or an equivalent object.
 * @throws {ConfigError} if the experiment is invalid. The error lists every issue.
 */
export async function simulate(
  source: string | object,
  options: Partial<PlayOptions> = {},
): Promise<PlayedRun> {
  const config = playgroundConfigOf(source);
  return play(config, { seed: config.seed ?? PLAYGROUND_SEED, ...options });
}

/**
 * Validates an experiment for the browser, where it always runs in the simulator and can't read files.
 * @throws {ConfigError} if the experiment is invalid. The error lists every issue.
 */
export function playgroundConfigOf(source: string | object): ExperimentConfig {
  const data =
    typeof source === 'string' ? parseYaml(source) : { value: source, lineOf: () => undefined };
  return parseExperiment(data, {
    label: 'experiment',
    name: 'playground',
    overrides: { engine: 'sim', sets: setsForOneRun(data) },
    tables: {
      column: () => ({
        message: "The playground can't read files. List the numbers inline, such as [0.1, 0.5].",
      }),
      points: () => ({
        message:
          "The playground can't read files. List the points inline, such as [[0, 1], [1, 0]].",
      }),
      weights: () => ({
        message:
          "The playground can't read files. List the weights inline, such as {matrix: [[1, 1], [1, 1]]}.",
      }),
      delays: () => ({
        message:
          "The playground can't read files. List the delays inline, such as {eu: [1, 40], us: [40, 1]}.",
      }),
      graph: () => ({
        message: `The playground can't read files. List the edges inline, such as ["n1 <> n2", "n2 <> n3"].`,
      }),
    },
  });
}
