/** The script for the guided tour. Each scene changes one thing, and has an introduction and an outcome. */
import type { Stage } from '../../lab/play/stage.ts';

interface StoryScene {
  /** A short description of what changed since the previous scene. */
  readonly change: string;
  readonly sentence: string;
  /** The text shown when the run ends. `VALUE` and `OTHER` stand for the final values of the two `WATCHED` nodes. */
  readonly outcome: string;
  readonly isGood: boolean;
  /** How many values a node drops from each end of the sorted list. */
  readonly dropped: number;
  /** The contents of the experiment file. */
  readonly text: string;
}

/** The nodes whose sorted values are shown. These are the honest nodes with the lowest and highest inputs. */
export const WATCHED = ['n1', 'n4'] as const;

const SEVEN = [0.1, 0.2, 0.8, 0.9, 0.5, 0.3, 0.7];
const SIX = SEVEN.toSpliced(4, 1);

const EXTREME_VALUES = 'liars: { nodes: 2, strategy: extreme }';
const EQUIVOCATION = 'liars: { nodes: 2, strategy: split-brain }';

export const STORY: readonly StoryScene[] = [
  {
    change: '7 honest nodes',
    sentence: 'Seven nodes exchange values, and each takes the average. Watch what n1 receives.',
    outcome: 'All seven agree on VALUE.',
    isGood: true,
    faults: 'plan: []',
  },
  {
    change: 'New: 2 nodes crash',
    sentence: 'Two nodes crash mid-broadcast, so their values reach only some of the others.',
    outcome: 'Agreement takes longer, but the other five nodes agree on VALUE.',
    isGood: true,
    faults: 'plan: [{ node: n6, afterSends: 3 }, { node: n7, afterSends: 9 }]',
  },
  {
    change: 'New: 2 Byzantine nodes',
    sentence: 'Now those two nodes are Byzantine instead. Each claims its value is one billion.',
    outcome: 'The honest nodes believe the claim and agree on VALUE.',
    isGood: false,
    byzantine: 0,
    faults: EXTREME_VALUES,
  },
  {
    change: 'New: drop the extremes',
    sentence: 'Each node now drops the two lowest and two highest values.',
    outcome: 'The forged values are dropped, and the honest nodes agree on VALUE.',
    isGood: true,
    byzantine: 2,
    faults: EXTREME_VALUES,
  },
  {
    change: 'New: only 6 nodes, n = 3f',
    sentence: 'Remove one honest node. Can six nodes tolerate two Byzantine faults?',
    outcome: 'It seems so. The honest nodes all keep the same values and agree on VALUE.',
    isGood: true,
    inputs: SIX,
    byzantine: 2,
    faults: EXTREME_VALUES,
  },
  {
    change: 'New: equivocation',
    sentence: 'The Byzantine nodes now send a low value to n1 and a high value to n4.',
    outcome:
      "The values that n1 and n4 keep don't overlap. The two nodes stay at VALUE and OTHER forever.",
    isGood: false,
    inputs: SIX,
    byzantine: 2,
    faults: EQUIVOCATION,
  },
  {
    change: 'New: 7 nodes again, n > 3f',
    sentence: 'Keep the same Byzantine nodes, but add one honest node.',
    outcome:
      'Now the values that n1 and n4 keep always overlap, so the honest nodes agree on VALUE.',
    isGood: true,
    byzantine: 2,
    faults: EQUIVOCATION,
  },
].map(({ inputs = SEVEN, byzantine, faults, ...scene }) => ({
  ...scene,
  dropped: byzantine ?? 0,
  text: `# ${scene.sentence}
experiment: agreement
nodes:
  count: ${inputs.length}
  inputs: [${inputs.join(', ')}]
agreement: { model: ${byzantine === undefined ? 'sync-crash' : 'sync-byzantine'}, f: ${byzantine ?? 2}, rule: mean, epsilon: 0.0004, maxRounds: 20, outsideModel: label }
network: { delayMs: { min: 10, max: 40 }, roundMs: 120 }
faults:
  allowOverBudget: true
  ${faults}
`,
}));

export function sceneOutcomeText({ outcome }: StoryScene, { nodes }: Stage): string {
  const [value = '', other = ''] = WATCHED.map((watched) =>
    nodes
      .find(({ id }) => id === watched)
      ?.holds.at(-1)
      ?.text.replace(/M$/, ' million'),
  );
  return outcome.replace('VALUE', value).replace('OTHER', other);
}
