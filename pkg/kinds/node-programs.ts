/** Loads an experiment's node program. To start faster, a node loads only the program for its own kind. */
import type { NodeProgram } from '../experiment/node-program.ts';
import type { RunSetup } from '../experiment/plan.ts';
import type { ExperimentPlan, KindName } from '../experiment/experiment.ts';

type ProgramFactory<K extends KindName> = (
  setup: RunSetup<ExperimentPlan<K>>,
) => NodeProgram | Promise<NodeProgram>;

const PROGRAMS: { readonly [K in KindName]: () => Promise<ProgramFactory<K>> } = {
  agreement: async () => (await import('./agreement/node-program.ts')).loadAgreement,
  gossip: async () => (await import('./gossip/node-program.ts')).gossipProgram,
  broadcast: async () => (await import('./broadcast/node-program.ts')).broadcastProgram,
  vectors: async () => (await import('./vectors/node-program.ts')).vectorsProgram,
  clocks: async () => (await import('./clocks/node-program.ts')).clocksProgram,
  protocol: async () => (await import('./protocol/node-program.ts')).protocolProgram,
};

export async function loadProgram<K extends KindName>(
  setup: RunSetup<ExperimentPlan<K>>,
): Promise<NodeProgram> {
  const make = await PROGRAMS[setup.plan.experiment]();
  return make(setup);
}
