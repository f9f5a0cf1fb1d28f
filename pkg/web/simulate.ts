/** Runs an experiment in the browser, with the lab's own validation, simulator, checks and figures. */
import { parseExperiment } from '../config/parse.ts';
import { parseYaml } from '../config/yaml-source.ts';
import { play, type PlayedRun, type PlayOptions } from '../lab/play/play.ts';
import type { ExperimentConfig } from '../experiment/experiment.ts';

/** The seed of experiments that set none. */
export const PLAYGROUND_SEED = 1;

/**
 * @param source The text of an experiment file, or an object with its fields.
 * @throws {ConfigError} with all issues of the experiment.
 */
export async function simulate(
  source: string | object,
  options: Partial<PlayOptions> = {},
): Promise<PlayedRun> {
  const config = playgroundConfigOf(source);
  return play(config, { seed: config.seed ?? PLAYGROUND_SEED, ...options });
}

/**
 * Validates an experiment for the browser: always simulated, and without access to files.
 * @throws {ConfigError} with all issues of the experiment.
 */
export function playgroundConfigOf(source: string | object): ExperimentConfig {
  const data =
    typeof source === 'string' ? parseYaml(source) : { value: source, lineOf: () => undefined };
  return parseExperiment(data, {
    label: 'experiment',
    name: 'playground',
    // Only one run of a sweep is shown.
    overrides: { engine: 'sim', ...(hasSweep(data) ? { sets: ['sweep=null'] } : {}) },
    tables: {
      column: () => ({
        message: 'this page reads no files; write the numbers as a list: [0.1, 0.5]',
      }),
      weights: () => ({
        message: 'this page reads no files; write the weights as {matrix: [[1, 1], [1, 1]]}',
      }),
      delays: () => ({
        message: 'this page reads no files; write the delays as lists: {eu: [1, 40], us: [40, 1]}',
      }),
      graph: () => ({
        message: 'this page reads no files; write the edges as a list: ["n1 <> n2", "n2 <> n3"]',
      }),
    },
  });
}

function hasSweep(data: object): boolean {
  return (
    'value' in data &&
    typeof data.value === 'object' &&
    data.value !== null &&
    'sweep' in data.value
  );
}
