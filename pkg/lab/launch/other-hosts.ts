/** Checks that an experiment's hosts and the launch command fit together. */
import { LabError } from '../../core/errors.ts';
import { parseLaunch, type LaunchPrefix } from '../../runtime/hosts/launch.ts';
import type { ExperimentConfig } from '../../experiment/experiment.ts';

/**
 * @param launch The command that starts programs on a host, such as `ssh {host}`.
 * @returns the parsed command; undefined when all nodes run on this machine.
 * @throws {LabError} `ERR_LAUNCH` for hosts without a command, or the reverse, or an invalid command.
 */
export function launchFor(
  { engine, nodes }: Pick<ExperimentConfig, 'engine' | 'nodes'>,
  launch: string | undefined,
): LaunchPrefix | undefined {
  const isCounted = 'count' in nodes;
  const hasHosts = isCounted ? nodes.hosts !== undefined : nodes.some((node) => node.host);
  if (launch === undefined) {
    if (engine === 'sim' || !hasHosts) return undefined;
    const missing = `nodes run on other machines; say how programs start there: --launch 'ssh {host}'`;
    throw new LabError('ERR_LAUNCH', missing);
  }
  const prefix = parseLaunch(launch);
  if (engine === 'sim') {
    throw new LabError('ERR_LAUNCH', '--launch is for real processes: add --engine tcp');
  }
  if (!hasHosts) {
    const remedy = isCounted
      ? `add nodes.hosts, or --set 'nodes.hosts=[alpha, beta]'`
      : `add host to the nodes, or --set 'nodes[0].host=alpha'`;
    throw new LabError('ERR_LAUNCH', `--launch needs hosts: ${remedy}`);
  }
  return prefix;
}
