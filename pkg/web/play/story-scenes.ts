/** The script of the guided story: five experiments, each with one change, an introduction and an outcome. */
import type { Stage } from '../../lab/play/stage.ts';

interface StoryScene {
  /** What is new, in a few words. */
  readonly change: string;
  readonly sentence: string;
  /** Shown when the run is over. `VALUE` is replaced by the final value of a correct node. */
  readonly outcome: string;
  readonly isGood: boolean;
  /** The experiment file. */
  readonly text: string;
}

export const STORY: readonly StoryScene[] = [
  {
    change: '7 honest nodes',
    sentence:
      'Seven nodes send each other their numbers, and each takes the average. Watch what n1 gets.',
    outcome: 'All seven agree on VALUE.',
    isGood: true,
    agreement: 'model: sync-crash, f: 2',
    faults: 'plan: []',
  },
  {
    change: 'New: 2 nodes crash',
    sentence: 'Two nodes crash while they send, so some of the others miss their numbers.',
    outcome: 'It takes longer, but the other five agree on VALUE.',
    isGood: true,
    agreement: 'model: sync-crash, f: 2',
    faults: 'plan: [{ node: n6, afterSends: 3 }, { node: n7, afterSends: 9 }]',
  },
  {
    change: 'New: they lie',
    sentence: 'Now these two nodes lie instead: each claims that its number is a billion.',
    outcome: 'The others believe them, and agree on VALUE.',
    isGood: false,
    agreement: 'model: sync-byzantine, f: 0',
    faults: 'liars: { nodes: 2, strategy: extreme }',
  },
  {
    change: 'New: ignore the extremes',
    sentence: 'Each node now ignores the two lowest and the two highest numbers.',
    outcome: 'The lies no longer count: the others agree on VALUE.',
    isGood: true,
    agreement: 'model: sync-byzantine, f: 2',
    faults: 'liars: { nodes: 2, strategy: extreme }',
  },
  {
    change: 'New: a third liar',
    sentence: 'A third node lies, and each node still ignores only two high numbers.',
    outcome:
      'One lie gets through. Ignoring three would leave one number of seven, which liars can choose.',
    isGood: false,
    agreement: 'model: sync-byzantine, f: 2',
    faults: 'liars: { nodes: 3, strategy: extreme }',
  },
].map(({ agreement, faults, ...scene }) => ({
  ...scene,
  text: `# ${scene.sentence}
experiment: agreement
nodes:
  count: 7
  inputs: [0.3, 0.4, 0.5, 0.9, 0.1, 0.7, 0.2]
agreement: { ${agreement}, rule: mean, epsilon: 0.0004, maxRounds: 20, outsideModel: label }
network: { delayMs: { min: 10, max: 40 }, roundMs: 120 }
faults:
  allowOverBudget: true
  ${faults}
`,
}));

export function sceneOutcomeText({ outcome }: StoryScene, { nodes }: Stage): string {
  const survivor = nodes.find(({ lies, dead }) => !lies && dead.length === 0);
  const value = survivor?.holds.at(-1)?.text ?? '';
  return outcome.replace('VALUE', value.replace(/M$/, ' million'));
}
