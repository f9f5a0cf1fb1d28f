/** Renames an experiment's nodes, or keeps it running after the nodes have become quiescent. */
import { chooseOne, formatRenames } from './choose.ts';
import { withSettings, type Change } from './subject.ts';
import { applyEdits, nodesIn, parseModule, replace } from './syntax.ts';

const IDS = `a_1 constructor default hasOwnProperty isPrototypeOf length name node-7 null prototype
  then toString true undefined valueOf ${'z'.repeat(32)}`.split(/\s+/);

export const renameNodes: Change = ({ source, experiment }, random, { checker, anySchedule }) => {
  // Skip simulated cases whose verdict depends on the schedule. Random streams are derived from node IDs, so renaming
  // the nodes changes the schedule.
  if (checker === 'sim' && !anySchedule) return undefined;
  const { count, inputs } = experiment.nodes;
  // Sort the new IDs to preserve the nodes' relative order, because protocols compare IDs to break ties.
  const ids = random
    .shuffle(IDS)
    .slice(0, count ?? (inputs as readonly unknown[]).length)
    .toSorted();
  const renames = new Map(ids.map((id, i) => [`n${i + 1}`, id]));
  const renamed = JSON.parse(JSON.stringify(experiment), (_, value) => renames.get(value) ?? value);
  return {
    experiment: withSettings(renamed, { 'nodes.ids': ids }),
    ...(source !== undefined && { source: replaceStrings(source, renames) }),
    description: `renamed the nodes ${formatRenames(renames)}`,
  };
};

export const lengthenRun: Change = (subject, random, { neverQuiescent }) => {
  const forMs = subject.experiment.protocol?.forMs;
  if (forMs === undefined || neverQuiescent) return undefined;
  const longerMs = chooseOne(random, [forMs + 1, 2 * forMs, 10 * forMs, 100_000]);
  return {
    ...subject,
    experiment: withSettings(subject.experiment, { 'protocol.forMs': longerMs }),
    description: `raised protocol.forMs to ${longerMs}`,
  };
};

function replaceStrings(source: string, renames: ReadonlyMap<string, string>): string {
  const edits = nodesIn(parseModule(source)).flatMap((node) => {
    const text = node.type === 'Literal' ? renames.get(String(node.value)) : undefined;
    return text === undefined ? [] : replace(node, `'${text}'`);
  });
  return applyEdits(source, edits);
}
