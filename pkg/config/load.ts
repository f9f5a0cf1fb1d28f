/** Loads an experiment from a file, or from a program's object reduced to plain data, and applies the options. */
import { dirname, join, parse, resolve } from 'node:path';
import { ConfigError } from '../core/errors.ts';
import { getOrInsert } from '../core/maps.ts';
import { parseExperiment } from './parse.ts';
import { columnIn } from './tables/column.ts';
import { graphIn } from './graphs/read-graph.ts';
import { folderName } from './folder-name.ts';
import { matrixIn } from './tables/matrix.ts';
import type { Overrides } from './overrides.ts';
import { pathText, type Path, type Problem } from '../experiment/schema/problem.ts';
import { withAbsolutePaths } from './paths.ts';
import { readTextFile } from './text-file.ts';
import { parseYaml } from './yaml-source.ts';
import type { ExperimentConfig } from '../experiment/experiment.ts';
import { readDataFile, type TableError } from './tables/readings.ts';
import type { Tables } from './tables/inline.ts';
import type { FileLayout } from './tables/rows.ts';
import type { GraphOptions } from './graphs/named-graph.ts';

export interface LoadOptions {
  /** Path of the file; named in messages also when `text` is given. */
  readonly file: string;
  /** The file's text, when it was read already. */
  readonly text?: string;
  readonly overrides?: Overrides;
}

/**
 * Reads, overrides and validates an experiment. Starts nothing and writes nothing.
 *
 * @returns the experiment with all defaults applied.
 * @throws {ConfigError} with everything that is wrong, in the order of the file's lines; what came
 *   from an option is listed last, under the option's name.
 */
export function loadConfig({ file, text, overrides = {} }: LoadOptions): ExperimentConfig {
  return parseAt(parseYaml(text ?? readTextFile(file)), { file, label: file, overrides });
}

export interface ObjectOptions {
  /** Paths in the experiment are relative to this folder. */
  readonly folder: string;
  readonly overrides?: Overrides;
}

/** What messages call an experiment without a file; also its default name. */
const NO_FILE = 'experiment';

/**
 * Like `loadConfig`, for an object with the fields of the file.
 *
 * @throws {ConfigError} with everything that is wrong.
 */
export function configOf(
  data: unknown,
  { folder, overrides = {} }: ObjectOptions,
): ExperimentConfig {
  const { value, problems } = plainData(data);
  if (problems.length > 0) {
    const issues = problems.map(({ path, message }) => ({ path: pathText(path), message }));
    throw new ConfigError(NO_FILE, issues);
  }
  const source = { value, lineOf: () => undefined };
  return parseAt(source, { file: join(folder, NO_FILE), label: NO_FILE, overrides });
}

interface Place {
  /** Gives the experiment its folder, and its name where it has none. */
  readonly file: string;
  /** The name of the file in messages. */
  readonly label: string;
  readonly overrides: Overrides;
}

function parseAt(source: Parameters<typeof parseExperiment>[0], place: Place): ExperimentConfig {
  const { file, label, overrides } = place;
  const folder = dirname(resolve(file));
  const config = parseExperiment(source, {
    label,
    name: folderName(parse(file).name),
    overrides,
    tables: tablesAt(folder),
  });
  return withAbsolutePaths(config, folder);
}

/** A sweep can name a file many times, so each result is kept. */
function tablesAt(folder: string): Tables {
  const remembered = <Options, Result>(read: (text: string, options: Options) => Result) => {
    const results = new Map<string, Result | TableError>();
    return (options: Options & { readonly file: string }): Result | TableError =>
      getOrInsert(results, JSON.stringify(options), () =>
        readDataFile(resolve(folder, options.file), (text) => read(text, options)),
      );
  };
  return {
    column: remembered(columnIn),
    delays: remembered((text, layout: FileLayout) => matrixIn(text, 'delays', layout)),
    weights: remembered((text, layout: FileLayout) => matrixIn(text, 'weights', layout)),
    graph: remembered((text, options: GraphOptions & { readonly file: string }) =>
      graphIn(text, options.file, options),
    ),
  };
}

/** A program's experiment object, reduced to what a file can express. */
interface PlainData {
  readonly value: unknown;
  /** The values that a file cannot express. */
  readonly problems: readonly Problem[];
}

/** A deep copy of plain data. Fields that are undefined are left out. */
function plainData(data: unknown): PlainData {
  const problems: Problem[] = [];
  const copy = (value: unknown, path: Path, ancestors: readonly object[]): unknown => {
    const found = nonDataType(value, ancestors);
    if (found !== undefined) {
      problems.push({
        path,
        message: `expected numbers, texts, true or false, lists and plain objects, found ${found}`,
      });
    }
    if (found !== undefined || typeof value !== 'object' || value === null) return value;
    const within = [...ancestors, value];
    if (Array.isArray(value)) return value.map((item, i) => copy(item, [...path, i], within));
    return Object.fromEntries(
      Object.entries(value)
        .filter(([, item]) => item !== undefined)
        .map(([key, item]) => [key, copy(item, [...path, key], within)]),
    );
  };
  return { value: copy(data, [], []), problems };
}

/** Names the type of a value that is not plain data. */
function nonDataType(value: unknown, ancestors: readonly object[]): string | undefined {
  if (typeof value === 'bigint' || typeof value === 'function' || typeof value === 'symbol') {
    return `a ${typeof value}`;
  }
  if (typeof value !== 'object' || value === null) return undefined;
  if (ancestors.includes(value)) return 'an object that contains itself';
  // Objects of another context, as in notebooks, have other prototypes.
  const kind = Object.prototype.toString.call(value).slice(8, -1);
  return kind === 'Object' || kind === 'Array' ? undefined : `a ${kind}`;
}
