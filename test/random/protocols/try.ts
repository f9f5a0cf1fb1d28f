/** Runs a generated protocol experiment as a user would, and returns the problems that the oracle finds. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { errorText } from '../../../pkg/core/errors.ts';
import { loadConfig } from '../../../pkg/config/load.ts';
import { aimedExperiment } from '../../../pkg/lab/search/seed-experiment.ts';
import { simulateAndSave } from '../../support/experiments/kept-runs.ts';
import { call } from '../../support/processes/tcp-run-command.ts';
import type { Drawn } from './draw.ts';
import { judgeMany, judgeRun, type Data } from './judge.ts';

export interface Tried {
  readonly verdict: string;
  readonly found: readonly string[];
}

const readJson = (...path: string[]): Data => JSON.parse(readFileSync(join(...path), 'utf8'));

function write(folder: string, name: string, fields: object): string {
  const file = join(folder, name);
  writeFileSync(file, JSON.stringify(fields));
  return file;
}

/**
 * Removes the suggested fixes from a result so that it can be compared with its replay. The suggestions differ because
 * the stored `config.yaml` replaces `faults.random` with an explicit schedule.
 */
function withoutAdvice(result: object): unknown {
  return JSON.parse(JSON.stringify(result).replaceAll(/To start one in time, add [^"]*/g, ''));
}

/**
 * Runs the experiment once, and then replays it from its `config.yaml`.
 * @param folder An empty folder.
 */
export async function tryRun(drawn: Drawn, folder: string): Promise<Tried> {
  const file = write(folder, 'drawn.yaml', { ...drawn, trace: { level: 'full' } });
  const { result, records, page } = await simulateAndSave(
    loadConfig({ file }),
    drawn.seed,
    join(folder, 'run'),
  );
  const found = [...judgeRun(drawn, JSON.parse(JSON.stringify(result)), records)];
  const titles = (await page()).figures.map(({ title }) => title);
  if (/NaN|undefined|Infinity/.test(titles.join())) found.push('sentence: a gap in a title');
  try {
    const config = loadConfig({ file: join(folder, 'run/config.yaml') });
    const again = await simulateAndSave(config, drawn.seed, join(folder, 'again'));
    if (
      !isDeepStrictEqual(
        [again.records, withoutAdvice(again.result)],
        [records, withoutAdvice(result)],
      )
    )
      found.push('replay: config.yaml gives another run');
  } catch (error) {
    found.push(`replay: config.yaml is refused: ${errorText(error)}`);
  }
  return { verdict: result.verdict, found };
}

const RUNS = 6;

/** Runs each seed's experiment on its own. Only a search aims its faults. */
async function runSeparately(
  drawn: Drawn,
  file: string,
  folder: string,
  isSearch: boolean,
): Promise<readonly Data[]> {
  const results: Data[] = [];
  for (let seed = drawn.seed; seed < drawn.seed + RUNS; seed++) {
    const { config } = await aimedExperiment(
      { config: loadConfig({ file }), swarm: false, isSearch },
      seed,
    );
    const out = join(folder, `${isSearch ? 'search' : 'sweep'}-${seed}`);
    const { result, records } = await simulateAndSave(config, seed, out);
    results.push({ ...result, answers: records.filter(({ kind }) => kind === 'answer').length });
  }
  return results;
}

/**
 * Compares a simulation test, the same test in two shards, and a sweep against individual runs with the same seeds.
 * @param folder An empty folder.
 */
export async function tryMany(drawn: Drawn, folder: string): Promise<Tried> {
  const file = write(folder, 'drawn.yaml', drawn);
  const swept = await runSeparately(drawn, file, folder, false);
  const lab = (name: 'run' | 'sim', out: string, ...args: string[]) =>
    call(name, [...args, '--out', out, '--quiet', '--jobs', '1'], { cwd: folder });
  const found: string[] = [];
  const sweepFile = write(folder, 'sweep.yaml', {
    ...drawn,
    sweep: { repeat: RUNS, 'network.duplicate': [0] },
  });
  await lab('run', 'sweep', '--config', sweepFile);
  const { verdict, totals, cells } = readJson(folder, 'sweep/sweep.json');
  found.push(...judgeMany(drawn, { verdict, ...totals }, swept).map((text) => `${text} (sweep)`));
  if (cells[0].replay !== undefined) {
    const { code } = await call(
      'run',
      [...argumentsOf(cells[0].replay), '--out', 'replay', '--quiet'],
      { cwd: folder },
    );
    if (code !== (verdict === 'fail' ? 1 : 2)) found.push('replay: the command of a sweep');
  }

  const search = ['--config', file, '--runs', `${RUNS}`];
  await lab('sim', 'search', ...search);
  const whole = readJson(folder, 'search/search.json');
  const singles = await runSeparately(drawn, file, folder, true);
  const failing = singles.findIndex((single) => single.verdict === 'fail');
  const counted = failing < 0 ? singles : singles.slice(0, failing + 1);
  found.push(...judgeMany(drawn, whole, counted).map((text) => `${text} (search)`));
  if (failing >= 0) {
    const { code } = await call(
      'run',
      ['--config', 'search/shrunk.yaml', '--out', 'shrunk', '--quiet'],
      { cwd: folder },
    );
    if (code !== 1) found.push('replay: shrunk.yaml does not fail');
    return { verdict, found };
  }
  for (const part of [1, 2]) await lab('sim', `part-${part}`, ...search, '--shard', `${part}/2`);
  await lab('sim', 'merged', ...search, '--merge', 'part-1', 'part-2');
  const merged = readJson(folder, 'merged/search.json');
  found.push(...judgeMany(drawn, merged, counted).map((text) => `${text} (parts)`));
  return { verdict, found };
}

/** Extracts the arguments from a printed command, assuming that none contains a space. */
function argumentsOf(command: string): readonly string[] {
  const words = command.split(' ');
  return words.slice(words.indexOf('--config'));
}
