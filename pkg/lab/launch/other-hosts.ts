/** Checks that an experiment's hosts are consistent with the launch command. */
import { LabError } from '../../core/errors.ts';
import { parseLaunch, type LaunchPrefix } from '../../runtime/hosts/launch.ts';
import type { ExperimentConfig } from '../../experiment/experiment.ts';

/**
 * @param launch The command that starts programs on a host, such as `ssh {host}`.
 * @returns the parsed command, or undefined if all nodes run on this machine.
 * @throws {LabError} `ERR_LAUNCH` if there are hosts but no command, a command but no hosts, or an invalid command.
 */
export function launchFor(
  { engine, nodes }: Pick<ExperimentConfig, 'engine' | 'nodes'>,
  launch: string | undefined,
): LaunchPrefix | undefined {
  const isCounted = 'count' in nodes;
  const hasHosts = isCounted ? nodes.hosts !== undefined : nodes.some((node) => node.host);
  if (launch === undefined) {
    if (engine === 'sim' || !hasHosts) return undefined;
    const missing = `The experiment places some nodes on other machines. Specify how to start programs there, for example --launch 'ssh {host}'.`;
    throw new LabError('ERR_LAUNCH', missing);
  }
  const prefix = parseLaunch(launch);
  if (engine === 'sim') {
    throw new LabError('ERR_LAUNCH', '--launch only works with real processes. Add --engine tcp.');
  }
  if (!hasHosts) {
    const remedy = isCounted
      ? `Add nodes.hosts to the experiment, or pass --set 'nodes.hosts=[alpha, beta]'`
      : `Add a host setting to the nodes, or pass --set 'nodes[0].host=alpha'`;
    throw new LabError('ERR_LAUNCH', `--launch requires at least one host. ${remedy}.`);
  }
  return prefix;
}
