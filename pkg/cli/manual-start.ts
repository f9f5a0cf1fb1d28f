/** The option and the validation shared by the commands that start one process of a run by hand. */
import type { Argv } from 'yargs';
import { ConfigError } from '../core/errors.ts';
import { commandText } from './invocation.ts';
import type { ExperimentConfig } from '../experiment/experiment.ts';
import { planRun } from '../lab/planner.ts';
import { stringOption } from './option-types.ts';

export function withSecretOption<T>(argv: Argv<T>) {
  return argv.option('secretFile', {
    ...stringOption(
      'File with the secret that all processes of the run share (default: .murmuration-secret ' +
        'beside the experiment; created if missing)',
    ),
    alias: 'secret-file',
  });
}

/**
 * Only a run over TCP has processes to start.
 * @throws {ConfigError} for another engine.
 */
export function demandTcp({ engine }: ExperimentConfig, file: string): void {
  if (engine === 'tcp') return;
  const message = `a simulated run has no processes to start by hand; use ${commandText('run')}, or engine: tcp`;
  throw new ConfigError(file, [{ path: 'engine', value: engine, message }]);
}

/**
 * Processes that are started by hand must know the address of the master in advance.
 * @throws {ConfigError} if `master.port` is 0, which means any free port.
 */
export function demandFixedPort({ master }: ExperimentConfig, file: string): void {
  if (master.port !== 0) return;
  const message =
    'processes started by hand must know the port of the master: set one, for example ' +
    `--set master.port=7200, or let ${commandText('run')} --print-scripts choose one`;
  throw new ConfigError(file, [{ path: 'master.port', value: '0', message }]);
}

/**
 * The lab cannot signal processes that it has not started.
 * @throws {ConfigError} if the experiment kills or pauses nodes.
 */
export function demandNoSignals(config: ExperimentConfig, file: string): void {
  const kinds = planRun(config, config.seed ?? 0).schedule.map(({ action }) => action.kind);
  const kind = kinds.find((each) => ['crash', 'restart', 'pause'].includes(each));
  if (kind === undefined) return;
  const message =
    `a scheduled ${kind} works only on nodes that the lab has started itself; remove it, or use ` +
    `${commandText('run')}, with --launch for other machines`;
  throw new ConfigError(file, [{ path: 'faults', message }]);
}
