/** Small experiments as YAML text, and what the lab says about them. */
import { expect } from 'chai';
import { ConfigError, type ConfigIssue } from '../../../pkg/core/errors.ts';
import { loadConfig, type LoadOptions } from '../../../pkg/config/load.ts';
import type { Overrides } from '../../../pkg/config/overrides.ts';
import type { AgreementConfig } from '../../../pkg/kinds/agreement/schema.ts';
import type { GossipConfig } from '../../../pkg/kinds/gossip/schema.ts';
import { expectTold, type Fact } from '../facts.ts';

/** The smallest valid experiment: line 3 is `count`, 4 `inputs`, 6 `f`; more may be appended. */
export const SMALL = `experiment: agreement
nodes:
  count: 3
  inputs: [1, 2, 3]
agreement:
  f: 1
`;

/** The smallest experiment of gossip that spreads rumors: line 2 is `nodes`; more may be appended. */
export const SMALL_GOSSIP = `experiment: gossip
nodes: {count: 4}
gossip: {}
`;

/** Loads what must be an experiment of agreement. */
export function agreementConfig(options: LoadOptions): AgreementConfig {
  const config = loadConfig(options);
  if (config.experiment !== 'agreement') throw new Error(`${options.file} is of another kind`);
  return config;
}

/** Loads what must be an experiment of gossip. */
export function gossipConfig(options: LoadOptions): GossipConfig {
  const config = loadConfig(options);
  if (config.experiment !== 'gossip') throw new Error(`${options.file} is of another kind`);
  return config;
}

/** The lines of the error that a text causes, in a file called x.yaml; empty when it is valid. */
export function complaints(text: string, overrides: Overrides = {}): readonly string[] {
  const error = refusalOf(() => loadConfig({ file: 'x.yaml', text, overrides }));
  return error?.message.split('\n') ?? [];
}

/**
 * One thing that is wrong: where it stands, with the value found there, and what the sentence about it must tell.
 * `5: agreement.f = 4` is on line 5, `6:1` in column 1 of line 6, `nodes` on no line, and '' is the whole file.
 * What came from an option begins with it: `--seed -1: seed = -1`.
 */
export type Issue = readonly [place: string, ...facts: readonly Fact[]];

/** Demands that the text is refused for exactly these reasons, in this order. */
export function expectRefused(
  text: string,
  want: readonly Issue[],
  overrides: Overrides = {},
): void {
  expectIssues(() => loadConfig({ file: 'x.yaml', text, overrides }), want);
}

/** The same of whatever loads an experiment. */
export function expectIssues(load: () => unknown, want: readonly Issue[]): void {
  const found = refusalOf(load)?.issues ?? [];
  expect(found.map(placeOf)).to.deep.equal(want.map(([place]) => place));
  for (const [i, { message }] of found.entries()) {
    const [, ...facts] = want[i]!;
    if (facts.length > 0) expectTold(message, ...facts);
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
  /** Entries of `faults.schedule` as YAML, the first on line 6. */
  readonly entries: readonly string[];
  readonly agreement?: string;
  readonly nodes?: number;
  /** What follows: more of `faults` when indented by two, otherwise more sections. */
  readonly more?: string;
}

/** An experiment with a schedule: seven nodes in async-crash with f = 2 unless said otherwise. */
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
