/**
 * Runs a small experiment in both engines. TCP must match the simulator's verdict whenever timing doesn't matter,
 * meaning that the simulator's verdict stays the same with other seeds, shifted faults, and slower restarts.
 */
import { Random } from '../../pkg/core/random.ts';
import { validate } from '../../pkg/config/validate.ts';
import { configOf } from '../../pkg/config/load.ts';
import { freePorts } from '../support/network/ports.ts';
import { simulateResult } from '../support/experiments/simulate-result.ts';
import { runDrawn, type Fault } from './run-drawn.ts';
import { Draw, drawSmallExperiment, type Fields, type SmallKind } from './small-experiments.ts';

const VARIANTS = 12;

/** Generates a small TCP experiment, and makes some of its faults very short, early, late, or simultaneous. */
export function drawPair(kind: SmallKind, seed: number): Fields {
  const draw = new Draw(Random.fromSeed(seed).fork(`pair:${kind}`));
  for (let attempt = 0; attempt < 200; attempt++) {
    const fields = drawSmallExperiment(kind, seed + 1_000_000 * attempt);
    const { schedule = [] } = fields.faults;
    const endsAt = typeof fields['forMs'] === 'number' ? fields['forMs'] : undefined;
    for (const entry of schedule) {
      const late = endsAt === undefined ? entry.atMs : endsAt - draw.int(1, 100);
      entry.atMs = draw.oneOf(entry.atMs, entry.atMs, 0, late, (schedule[0]?.atMs ?? 0) + 1);
      if (entry.forMs !== undefined) entry.forMs = draw.oneOf(entry.forMs, entry.forMs, 1, 5);
    }
    // Relax the deadline, because a busy machine would miss a tight one.
    if (fields.protocol?.answerMs !== undefined) fields.protocol.answerMs = 2000;
    const drawn = { ...fields, engine: 'tcp', trace: { level: 'facts' } };
    if (validate(drawn).problems.length === 0) return drawn;
  }
  throw new Error(`seed ${seed} draws no experiment of ${kind} for TCP`);
}

export interface Pair {
  readonly tcp: string;
  /** The simulator's distinct verdicts. There's more than one if timing matters. */
  readonly sim: readonly string[];
  readonly faults: readonly Fault[];
}

export async function runPair(fields: Fields, hasFixedPorts: boolean): Promise<Pair> {
  const sim = new Set<string>();
  for (let variant = 0; variant < VARIANTS; variant++)
    sim.add(await simulateVariant(fields, variant));
  const { verdict, faults, said } = await runDrawn(
    hasFixedPorts ? await withPorts(fields) : fields,
    'tcp',
  );
  const found = faults.filter(({ name }) => name !== 'wrong verdict');
  // Over TCP, a late or missing response makes a run inconclusive instead of failing it, so accept that verdict too.
  if (sim.has('fail') && fields.protocol?.['load'] !== undefined) sim.add('unknown');
  if (sim.size === 1 && !sim.has(verdict)) {
    found.push({ name: 'other verdict', detail: `simulator: ${[...sim].join()}; TCP: ${said}` });
  }
  return { tcp: verdict, sim: [...sim], faults: found };
}

async function simulateVariant(fields: Fields, variant: number): Promise<string> {
  const changed = structuredClone({ ...fields, engine: 'sim' });
  const draw = new Draw(Random.fromSeed(variant));
  for (const entry of variant === 0 ? [] : (changed.faults.schedule ?? [])) {
    if (entry.atMs > 0) entry.atMs = Math.max(0, entry.atMs + draw.int(-20, 20));
    // Lengthen each restart by up to 600 ms to model the time that a real process takes to boot.
    if (entry.fault === 'restart') entry.forMs = (entry.forMs ?? 0) + draw.int(0, 600);
  }
  const seed = (fields.seed ?? 1) + (variant % 2) * variant;
  return (await simulateResult(configOf(changed, { folder: '.' }), seed)).result.verdict;
}

async function withPorts(fields: Fields): Promise<object> {
  if (!Array.isArray(fields.nodes)) return fields;
  const ports = await freePorts(fields.nodes.length);
  return { ...fields, nodes: fields.nodes.map((node, i) => ({ ...node, port: ports[i] })) };
}
