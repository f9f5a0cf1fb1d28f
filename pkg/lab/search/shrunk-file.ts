/**
 * The text of `shrunk.yaml`: the smallest failing experiment, below a comment on the violation and how to replay
 * it.
 */
import { nodeCount } from '../../experiment/schema/nodes.ts';
import { validate } from '../../config/validate.ts';
import { outsideModelOf } from '../../kinds/kind-lookup.ts';
import { minimalYaml } from './minimal-yaml.ts';
import { OTHER_SEEDS, type Counterexample } from './minimize.ts';
import type { ExperimentConfig } from '../../experiment/experiment.ts';

const COLUMNS = 100;

/** @param command The command that runs the file, without an engine. */
export function shrunkFile(counterexample: Counterexample, command: string): string {
  const { check, sentence, seed, tries, config } = counterexample;
  const reason = outsideModelOf(config);
  const paragraphs = [
    `Violates ${check}. ${sentence}`,
    ...(reason === undefined
      ? []
      : [`Outside its model on request, without guarantee: ${reason}.`]),
    `Found with seed ${seed}${nodesText(counterexample)}, shrunk in ${tries} tries. ${describeOrderDependence(counterexample)}`,
  ];
  const replay = ['', `  ${simCommand(command)}`, ...tcpCommands(counterexample, command)];
  const lines = [...paragraphs.flatMap((text) => ['', ...wrap(text)]).slice(1), ...replay];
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

/** Explains whether the violation depends on the message order that the simulator drew. */
function describeOrderDependence({
  othersFailing,
  config,
  needsOvertaking,
  outOfTime,
}: Counterexample): string {
  if (outOfTime === true) return 'The time for shrinking was over, so a smaller case may exist.';
  if (needsOvertaking === true) {
    return 'A message has to overtake another one for it: with network.ordered: true, as over one TCP connection, no seed that was tried violates it.';
  }
  if (othersFailing === OTHER_SEEDS) {
    const overTcpToo = canRunOverTcp(config) ? ', so it is to be expected over TCP too' : '';
    return `It does not depend on the order of messages: ${OTHER_SEEDS} other seeds violate it as well${overTcpToo}.`;
  }
  const elsewhere = canRunOverTcp(config)
    ? ' Over TCP, where the machine decides on the order, it may not show.'
    : '';
  const dependency =
    config.network.loss > 0
      ? 'which messages are lost, and on the order in which the others arrive'
      : 'the order in which messages arrive';
  return (
    `It depends on ${dependency}: of ${OTHER_SEEDS} other seeds ` +
    `${othersFailing} violate it.${elsewhere}`
  );
}

function tcpCommands(
  { othersFailing, config }: Counterexample,
  command: string,
): readonly string[] {
  return othersFailing < OTHER_SEEDS || !canRunOverTcp(config) ? [] : [`  ${command} --engine tcp`];
}

/** Some kinds need the simulator. */
function canRunOverTcp(config: ExperimentConfig): boolean {
  return validate({ ...config, engine: 'tcp' }).experiment !== undefined;
}

function wrap(text: string): string[] {
  const lines: string[] = [];
  let line = '';
  for (const word of text.split(' ')) {
    if (line !== '' && line.length + word.length + 3 > COLUMNS) {
      lines.push(line);
      line = '';
    }
    line = line === '' ? word : `${line} ${word}`;
  }
  return [...lines, line];
}
