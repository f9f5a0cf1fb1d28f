/**
 * `npm run random -- --runs 2000` generates experiments of every kind, runs each as a user would, and counts these
 * problems: violations of proven guarantees, runs that hang, leaked processes, and simulated runs that don't replay
 * byte for byte from their folder. It exits with 1 if it finds any.
 *
 * In the simulator, it also tests the relations in `relations.ts` on the same number of small experiments, and checks
 * the same number of custom protocol experiments with `protocols/judge.ts`. One in 19 of those also runs as a
 * simulation test and as a sweep.
 *
 * --engine tcp|sim    the engine to use (default: sim)
 * --first 1           the first seed; each kind counts up from it
 * --kind averaging    run only this kind, or `protocol`
 * --relations         test only the relations
 * --pairs             only compare the two engines on small experiments (see `pairs.ts`)
 * --lanes 2           the number of concurrent runs; TCP runs mostly wait, so you can use more
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { REPO_ROOT } from '../support/repository.ts';
import { drawExperiment, kindsOn, type Kind } from './draw.ts';
import { runDrawn, type Ran } from './run-drawn.ts';
import { drawPair, runPair } from './pairs.ts';
import { testRelations } from './relations.ts';
import { drawSmallExperiment, SMALL_KINDS } from './small-experiments.ts';
import { withTemporaryFolder } from '../../pkg/lab/folder/temporary-folder.ts';
import { drawProtocolExperiment } from './protocols/draw.ts';
import { tryMany, tryRun } from './protocols/try.ts';

const { values } = parseArgs({
  options: {
    runs: { type: 'string', default: '100' },
    engine: { type: 'string', default: 'sim' },
    first: { type: 'string', default: '1' },
    kind: { type: 'string' },
    relations: { type: 'boolean', default: false },
    pairs: { type: 'boolean', default: false },
    lanes: { type: 'string', default: '2' },
  },
});
const engine = values.engine === 'tcp' ? 'tcp' : 'sim';
const kinds = kindsOn(engine).filter((kind) => values.kind === undefined || kind === values.kind);
const smallKinds =
  engine === 'sim' ? SMALL_KINDS.filter((kind) => (values.kind ?? kind) === kind) : [];
const hasProtocols = engine === 'sim' && (values.kind ?? 'protocol') === 'protocol';
if (kinds.length + smallKinds.length === 0 && !hasProtocols) {
  throw new Error(`--kind ${values.kind}: ${engine} carries ${kindsOn(engine).join(', ')}`);
}
const first = Number(values.first);
const folder = join(REPO_ROOT, 'runs', 'random');
mkdirSync(folder, { recursive: true });

const counts = new Map<Kind, Map<string, number>>(kinds.map((kind) => [kind, new Map()]));
let faults = 0;
let next = 0;

async function lane(): Promise<void> {
  while (next < Number(values.runs)) {
    const index = next++;
    const kind = kinds[index % kinds.length] ?? 'agreement';
    const seed = first + Math.floor(index / kinds.length);
    const fields = drawExperiment(kind, seed, engine);
    const file = join(folder, `${kind}-${engine}-${seed}.yaml`);
    const ran = await runDrawn(fields, engine);
    count(kind, ran.verdict);
    if (ran.faults.length === 0) continue;
    faults += 1;
    for (const fault of ran.faults) count(kind, fault.name);
    writeFileSync(file, commented(ran, fields));
    process.stdout.write(`${file}\n${ran.faults.map(({ detail }) => `    ${detail}\n`).join('')}`);
  }
}

function count(kind: Kind, what: string): void {
  const of = counts.get(kind);
  of?.set(what, (of.get(what) ?? 0) + 1);
}

function commented({ faults: found }: Pick<Ran, 'faults'>, fields: object): string {
  const comment = found.map(({ detail }) => `# ${detail.replaceAll('\n', '\n# ')}\n`).join('');
  return `${comment}${JSON.stringify(fields, undefined, 2)}\n`;
}

async function countRelations(): Promise<void> {
  const tally = new Map<string, { held: number; broken: number }>();
  for (let index = 0; index < Number(values.runs); index++) {
    const kind = smallKinds[index % smallKinds.length] ?? 'agreement';
    const seed = first + Math.floor(index / smallKinds.length);
    const fields = drawSmallExperiment(kind, seed);
    await testRelations(fields, (relation, holds, seen) => {
      const row = tally.get(relation) ?? { held: 0, broken: 0 };
      tally.set(relation, row);
      row[holds ? 'held' : 'broken'] += 1;
      if (holds) return;
      faults += 1;
      const file = join(folder, `${kind}-small-${seed}.yaml`);
      writeFileSync(file, JSON.stringify(fields, undefined, 2));
      process.stdout.write(`${file}\n    ${relation}: ${JSON.stringify(seen).slice(0, 800)}\n`);
    });
  }
  for (const [relation, { held, broken }] of [...tally].toSorted(([a], [b]) =>
    a.localeCompare(b),
  )) {
    process.stdout.write(`${relation.padEnd(50)}${held} held, ${broken} broken\n`);
  }
}

async function countPairs(): Promise<void> {
  // Skip clock experiments, because they can't run over TCP.
  const pairKinds = smallKinds.filter((kind) => kind !== 'clocks');
  const tally = new Map<string, number>();
  const pairLane = async (): Promise<void> => {
    while (next < Number(values.runs)) {
      const index = next++;
      const kind = pairKinds[index % pairKinds.length] ?? 'agreement';
      const seed = first + Math.floor(index / pairKinds.length);
      const fields = drawPair(kind, seed);
      const pair = await runPair(fields, seed % 3 === 0);
      const row = `simulator ${pair.sim.toSorted().join(' or ')}, TCP ${pair.tcp}`;
      tally.set(row, (tally.get(row) ?? 0) + 1);
      if (pair.faults.length === 0) continue;
      faults += 1;
      const file = join(folder, `${kind}-pair-${seed}.yaml`);
      writeFileSync(file, commented(pair, fields));
      process.stdout.write(`${file}: ${row}; ${pair.faults.map(({ name }) => name).join(', ')}\n`);
    }
  };
  await Promise.all(Array.from({ length: Number(values.lanes) }, pairLane));
  for (const [row, times] of tally) process.stdout.write(`${row.padEnd(50)}${times}\n`);
}

async function countProtocols(): Promise<void> {
  const tally = new Map<string, number>();
  for (let seed = first; seed < first + Number(values.runs); seed++) {
    const drawn = drawProtocolExperiment(seed);
    // Every 19th experiment also runs as a simulation test and as a sweep. Because 19 is coprime with the number of
    // protocols, this covers every protocol.
    const attempts =
      seed % 19 === 0 ? { run: tryRun, 'search and sweep': tryMany } : { run: tryRun };
    for (const [name, attempt] of Object.entries(attempts)) {
      const { verdict, found } = await withTemporaryFolder((own) => attempt(drawn, own));
      for (const row of [`${name}: ${verdict}`, ...found])
        tally.set(row, (tally.get(row) ?? 0) + 1);
      if (found.length === 0) continue;
      faults += 1;
      const file = join(folder, `protocol-${seed}.yaml`);
      writeFileSync(file, JSON.stringify(drawn, undefined, 2));
      process.stdout.write(`${file}: ${found.join('; ')}\n`);
    }
  }
  for (const row of [...tally.keys()].toSorted())
    process.stdout.write(`protocol    ${row.padEnd(50)}${tally.get(row)}\n`);
}

if (hasProtocols && !values.pairs && !values.relations) await countProtocols();
if (values.pairs) await countPairs();
else if (smallKinds.length > 0) await countRelations();
const lanes = values.relations || values.pairs || kinds.length === 0 ? 0 : Number(values.lanes);
await Promise.all(Array.from({ length: lanes }, lane));
for (const [kind, of] of lanes === 0 ? [] : counts) {
  const texts = [...of]
    .toSorted(([a], [b]) => a.localeCompare(b))
    .map(([what, times]) => `${times} ${what}`);
  process.stdout.write(`${kind.padEnd(16)}${texts.join(', ')}\n`);
}
process.exitCode = faults === 0 ? 0 : 1;
