/** Starts experiments as the guide to machines does, with the master on alpha and the nodes on the other hosts. */
import type { HostProcess, TestBed } from './test-bed.ts';

export const WORKERS = ['beta', 'gamma', 'delta'] as const;
export const RUN = 'node /opt/murmuration/cmd/run.js';
export const EXAMPLES = '/opt/murmuration/examples';

/** @param wrapper A command that each process runs under. */
export function overSsh(bed: TestBed, args: string, wrapper = ''): HostProcess {
  const hosts = `--set 'nodes.hosts=[${WORKERS.join(',')}]' --set master.ip=alpha`;
  const launch = `ssh -o ServerAliveInterval=1 -o ServerAliveCountMax=15 {host} ${wrapper}`;
  return bed.on('alpha', `${wrapper} ${RUN} ${hosts} --launch '${launch}' --config ${args}`);
}

/** Generates launch scripts, copies them to the other hosts, and returns the instructions. */
export async function distributeScripts(
  bed: TestBed,
  args: string,
  nodeIp = '::',
): Promise<string> {
  const print = `${RUN} ${args} --print-scripts by-hand --set master.ip=alpha --set nodes.ip=${nodeIp}`;
  return bed
    .on('alpha', `${print}; for host in ${WORKERS.join(' ')}; do scp -qr by-hand $host:; done`)
    .exits();
}

/** Starts one node on each host, and returns the master. */
export function fromScripts(bed: TestBed, wrapper = ''): HostProcess {
  for (const [i, host] of WORKERS.entries()) bed.on(host, `${wrapper} by-hand/n${i + 1}.sh`);
  return bed.on('alpha', `${wrapper} by-hand/master.sh`);
}
