/** Small YAML experiments, and helpers for asserting on configuration errors. */
import { expect } from 'chai';
import { ConfigError, type ConfigIssue } from '../../../pkg/core/errors.ts';
import { loadConfig, type LoadOptions } from '../../../pkg/config/load.ts';
import type { Overrides } from '../../../pkg/config/overrides.ts';
import type { AgreementConfig } from '../../../pkg/kinds/agreement/schema.ts';
import type { GossipConfig } from '../../../pkg/kinds/gossip/schema.ts';
import { expectMentions, type Mention } from '../facts.ts';

/**
 * The smallest valid experiment. `count` is on line 3, `inputs` on line 4, and `f` on line 6. Tests can append more
 * lines.
 */
export const SMALL = `experiment: agreement
nodes:
  count: 3
  inputs: [1, 2, 3]
agreement:
  f: 1
`;

/** The smallest rumor-spreading experiment. `nodes` is on line 2. Tests can append more lines. */
export const SMALL_GOSSIP = `experiment: gossip
nodes: {count: 4}
gossip: {}
`;

/** Loads an agreement experiment, and throws if the file describes another kind. */
export function agreementConfig(options: LoadOptions): AgreementConfig {
  const config = loadConfig(options);
  if (config.experiment !== 'agreement') throw new Error(`${options.file} is of another kind`);
  return config;
}

/** Loads a gossip experiment, and throws if the file describes another kind. */
export function gossipConfig(options: LoadOptions): GossipConfig {
  const config = loadConfig(options);
  if (config.experiment !== 'gossip') throw new Error(`${options.file} is of another kind`);
  return config;
}

/** Loads `text` as x.yaml and returns the lines of the error message, or an empty list if it's valid. */
export function configErrorLines(text: string, overrides: Overrides = {}): readonly string[] {
  const error = refusalOf(() => loadConfig({ file: 'x.yaml', text, overrides }));
  return error?.message.split('\n') ?? [];
}

/**
 * An expected configuration issue: a string with its location and value, followed by what its message must mention. The
 * string takes these forms:
 * - `5: agreement.f = 4` for a setting on line 5
 * - `6:1` for line 6, column 1
 * - `nodes` for a setting with no line number
 * - `--seed -1: seed = -1` for a setting from a command-line option
 * - an empty string for the whole file
 */
export type Issue = readonly [place: string, ...facts: readonly Mention[]];

/** Asserts that the YAML text is rejected with exactly these issues, in this order. */
export function expectConfigRejected(
  text: string,
  want: readonly Issue[],
  overrides: Overrides = {},
): void {
  expectIssues(() => loadConfig({ file: 'x.yaml', text, overrides }), want);
}

/** Asserts that `load` rejects its experiment with exactly these issues, in this order. */
export function expectIssues(load: () => unknown, want: readonly Issue[]): void {
  const found = refusalOf(load)?.issues ?? [];
  expect(found.map(placeOf)).to.deep.equal(want.map(([place]) => place));
  for (const [i, { message }] of found.entries()) {
    const [, ...facts] = want[i]!;
    if (facts.length > 0) expectMentions(message, ...facts);
  }
}

function placeOf({ source, line, column, path, value }: ConfigIssue): string {
  const where = source ?? [line, column].filter((part) => part !== undefined).join(':');
  const what = value === undefined ? path : `${path} = ${value}`;
  return [where, what].filter((part) => part !== '').join(': ');
}

function refusalOf(load: () => unknown): ConfigError | undefined {
  try {
    load();
    return undefined;
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    return error;
  }
}

export interface ScheduleText {
  /** The entries of `faults.schedule` as YAML. The first is on line 6. */
  readonly entries: readonly string[];
  readonly agreement?: string;
  readonly nodes?: number;
  /** YAML to append. Lines indented by two spaces extend `faults`, and unindented lines start new sections. */
  readonly more?: string;
}

/** Builds an experiment with a fault schedule. By default, it runs async-crash on seven nodes with f = 2. */
export function scheduleText(parts: ScheduleText): string {
  const { entries, agreement = 'f: 2', nodes = 7, more = '' } = parts;
  return `experiment: agreement
nodes: {count: ${nodes}, inputs: {uniform: {min: 0, max: 1}}}
agreement: {${agreement}}
faults:
  schedule:
${entries.map((entry) => `    - ${entry}\n`).join('')}${more}
`;
}
