/**
 * The text of `shrunk.yaml`: the smallest failing experiment, below a comment on the violation and how to replay
 * it.
 */
import { nodeCount } from '../../experiment/schema/nodes.ts';
import { outsideModelOf } from '../../kinds/kind-lookup.ts';
import { minimalYaml } from './minimal-yaml.ts';
import { SHRINK_SECONDS, type Counterexample } from './minimize.ts';
import { wrap } from '../../experiment/view/text.ts';
import { joinWords } from '../../core/wording.ts';

const COLUMNS = 100;

/** @param command The command that runs the file, without an engine. */
export function shrunkFile(counterexample: Counterexample, command: string): string {
  const { check, sentence, seed, tries, config } = counterexample;
  const reason = outsideModelOf(config);
  const reseeded = (config.seed ?? seed) === seed ? '' : `, which ended with seed ${config.seed}`;
  const paragraphs = [
    `Violates ${check}. ${sentence}`,
    ...(reason === undefined
      ? []
      : [`Outside its model on request, without guarantee: ${reason}.`]),
    `Found with seed ${seed}${nodesText(counterexample)}, shrunk in ${tries} tries${reseeded}. ${shrinkingSentences(counterexample).join(' ')}`,
  ];
  const replay = ['', `  ${simCommand(command)}`];
  const lines = [
    ...paragraphs.flatMap((text) => ['', ...wrap(text, COLUMNS - '# '.length)]).slice(1),
    ...replay,
  ];
  const comment = lines.map((line) => `# ${line}`.trimEnd()).join('\n');
  return `${comment}\n${minimalYaml(config)}`;
}

/** The command with the simulator as its engine. */
export function simCommand(command: string): string {
  return `${command} --engine sim`;
}

/** Mentions that nodes were removed, which can change the problem: a majority of 2 nodes is both. */
function nodesText({ config, nodesBefore }: Counterexample): string {
  const now = nodeCount(config);
  return now === nodesBefore ? '' : ` among ${nodesBefore} nodes, of which ${now} are left`;
}

/** Returns undefined if shrinking finished. */
export function unfinishedSentence({
  outOfTime,
  unfinished,
}: Omit<Counterexample, 'config'>): string | undefined {
  if (outOfTime === true)
    return `Shrinking ran out of time after ${SHRINK_SECONDS} s, so a smaller case may exist.`;
  return unfinished && 'Shrinking stopped early, so a smaller case may exist.';
}

/** Describes how far shrinking got, and how the smallest case behaves with other seeds. */
export function shrinkingSentences(found: Omit<Counterexample, 'config'>): readonly string[] {
  const { otherChecks, othersTried, othersFailing, ordered, needsOvertaking } = found;
  return [
    otherChecks !== undefined &&
      `The smallest case also fails ${joinWords(otherChecks.map((name) => `"${name}"`))}.`,
    unfinishedSentence(found),
    othersTried !== 0 &&
      `In the simulator, the smallest case fails with ${othersFailing} of ${othersTried} other seeds.`,
    needsOvertaking === true &&
      `With links that keep the order of messages (network.ordered: true), 0 of ${ordered?.tried} seeds failed.`,
  ].filter((sentence) => typeof sentence === 'string');
}
