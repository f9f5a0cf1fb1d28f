/** Checks that this machine can run the TCP nodes that an experiment places on it. */
import { LabError } from '../core/errors.ts';
import type { ExperimentConfig } from '../experiment/experiment.ts';
import { nodeAddresses } from '../experiment/schema/nodes.ts';
import { assertStartable } from '../user-code/programs/startable.ts';
import { externalProgramOf } from '../kinds/kind-lookup.ts';

/**
 * A lower bound on the private memory of a node's process. In a 4-node run on Node.js 26, each process has 20 MB of
 * anonymous memory. The rest of its resident set is shared with the other nodes.
 */
const NODE_BYTES_MIN = 14e6;

/**
 * Call this only if the master is going to start the nodes. Manually started nodes can be on any machine.
 * @throws {LabError} `ERR_PROTOCOL` if their program can't start, or `ERR_MEMORY` if they can't fit in memory.
 */
export function assertLocalNodesCanRun(config: ExperimentConfig, memoryBytes?: () => number): void {
  const program = externalProgramOf(config);
  if (program !== undefined && localNodeCount(config) > 0) assertStartable(program);
  assertLocalNodesFit(config, memoryBytes);
}

function localNodeCount(config: ExperimentConfig): number {
  if (config.engine !== 'tcp') return 0;
  return nodeAddresses(config).filter(({ host }) => host === undefined).length;
}

/** @param memoryBytes Returns how much memory the nodes can use. */
export function assertLocalNodesFit(
  config: ExperimentConfig,
  memoryBytes: () => number = machineMemoryBytes,
): void {
  const local = localNodeCount(config);
  if (local === 0) return;
  const [needed, limit] = [local * NODE_BYTES_MIN, memoryBytes()];
  if (needed <= limit) return;
  throw new LabError(
    'ERR_MEMORY',
    `${local} nodes need at least ${sizeText(needed)} of memory over TCP, but this machine's limit is ${sizeText(limit)}. ` +
      'Use --engine sim to run them in one process, or use fewer nodes.',
  );
}

/** Returns the physical memory or the cgroup's limit, whichever is less, plus any swap space. */
export function machineMemoryBytes(): number {
  // Load these modules on demand, because this file is also bundled for browsers.
  const { totalmem } = process.getBuiltinModule('node:os');
  const { existsSync, readFileSync } = process.getBuiltinModule('node:fs');
  const info = existsSync('/proc/meminfo') ? readFileSync('/proc/meminfo', 'utf8') : '';
  const [, swapKiB = 0] = /^SwapTotal:\s+(\d+)/m.exec(info) ?? [];
  // Without a limit, `constrainedMemory` returns 0 or a huge number, depending on the system.
  return Math.min(totalmem(), process.constrainedMemory() || Infinity) + Number(swapKiB) * 1024;
}

function sizeText(bytes: number): string {
  return bytes < 1e9 ? `${Math.round(bytes / 1e6)} MB` : `${Number((bytes / 1e9).toFixed(2))} GB`;
}
