/** Generates a variant of a test case by applying several changes, which are chosen at random using a seed. */
import { Random } from '../../../pkg/core/random.ts';
import { addComments } from './add-comments.ts';
import { addLateFault, crashAfterViolation, disturbBystander } from './add-faults.ts';
import { addUnusedCode } from './add-unused-code.ts';
import { lengthenRun, renameNodes } from './change-experiment.ts';
import { destructure } from './destructure.ts';
import { reformat } from './reformat.ts';
import { renameFields } from './rename-fields.ts';
import { renameVariables } from './rename-variables.ts';
import { nameOf, type Case, type Change, type Subject } from './subject.ts';

const FAULT_CHANGES = [disturbBystander, addLateFault, crashAfterViolation];

/**
 * The changes, in the order in which they're applied. Faults are added before nodes are renamed, because they use the
 * original IDs. Fields are renamed before unused code introduces more properties. Comments come last so that
 * reformatting doesn't remove them.
 */
const CHANGES: readonly Change[] = [
  ...FAULT_CHANGES,
  lengthenRun,
  renameNodes,
  renameFields,
  renameVariables,
  destructure,
  addUnusedCode,
  reformat,
  addComments,
];

export interface Variant extends Subject {
  readonly changes: readonly Change[];
  readonly descriptions: readonly string[];
  readonly addsFault: boolean;
}

/** Chooses each applicable change with a probability of 40%, and tries again if it chose none. */
export function chooseChanges(known: Case, original: Subject, seed: number): readonly Change[] {
  const { changes: suitable } = applyChanges(known, original, seed, CHANGES);
  if (suitable.length === 0) throw new Error(`No change suits ${nameOf(known)}.`);
  const random = randomFor(known, seed);
  for (;;) {
    const chosen = suitable.filter(() => random.chance(0.4));
    if (chosen.length > 0) return chosen;
  }
}

/**
 * Applies the changes in order. Each has its own random stream, so that omitting one affects the others as little as
 * possible.
 */
export function applyChanges(
  known: Case,
  original: Subject,
  seed: number,
  changes: readonly Change[],
): Variant {
  let variant: Variant = { ...original, changes: [], descriptions: [], addsFault: false };
  for (const change of changes) {
    const changed = change(variant, randomFor(known, seed).fork(change.name), known);
    if (changed === undefined) continue;
    variant = {
      ...changed,
      changes: [...variant.changes, change],
      descriptions: [...variant.descriptions, changed.description],
      addsFault: variant.addsFault || FAULT_CHANGES.includes(change),
    };
  }
  return variant;
}

function randomFor(known: Case, seed: number): Random {
  return Random.fromSeed(seed).fork(nameOf(known));
}
