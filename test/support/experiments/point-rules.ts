/** Saves and runs experiments with a custom rule on points. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { parse } from 'yaml';
import { call } from '../processes/tcp-run-command.ts';

export const perCoordinate = (body: string): string =>
  `(points, { f }) => points[0].map((_, k) => { const xs = points.map((p) => p[k]).sort((a, b) => a - b); ${body} })`;

export const TRIMMED = perCoordinate(
  'const kept = xs.slice(f, xs.length - f); return kept.reduce((a, b) => a + b) / kept.length;',
);
export const MEAN = perCoordinate('return xs.reduce((a, b) => a + b / xs.length, 0);');

interface Setup {
  readonly rule?: object;
  readonly vectors?: object;
  readonly files?: Record<string, string>;
  readonly [section: string]: unknown;
}

export const cube = (dimension: number, max = 1) => ({ uniform: { dimension, min: 0, max } });

export const checkIn = (
  { checks }: { checks: { name: string; verdict: string; detail: string }[] },
  wanted: string,
) => checks.find(({ name }) => name === wanted)!;

export const decisionsIn = ({ nodes }: { nodes: { decision: unknown }[] }) =>
  nodes.map(({ decision }) => decision);

export const shrunkIn = (out: string) => parse(readFileSync(join(out, 'shrunk.yaml'), 'utf8'));

export function pointRulesIn(folder: () => string) {
  /** Saves an experiment with a custom rule, and returns its path. */
  function saved(code: string, { rule, vectors, files, ...more }: Setup = {}): string {
    const here = folder();
    for (const [name, text] of Object.entries({ 'rule.mjs': `export default ${code};`, ...files }))
      writeFileSync(join(here, name), text);
    const experiment = {
      experiment: 'vectors',
      engine: 'sim',
      seed: 1,
      nodes: { count: 7 },
      vectors: {
        f: 2,
        rule: { file: './rule.mjs', ...rule },
        inputs: cube(3),
        stop: { after: 3 },
        ...vectors,
      },
      ...more,
    };
    writeFileSync(join(here, 'x.yaml'), JSON.stringify(experiment));
    return join(here, 'x.yaml');
  }

  async function json(command: 'sim' | 'run', file: string, ...args: string[]) {
    const out = join(folder(), 'out');
    const { stdout, stderr } = await call(command, [file, '--json', '--out', out, ...args]);
    expect(stdout, stderr).not.to.equal('');
    return { out, ...JSON.parse(stdout) };
  }

  async function swept(file: string) {
    const { out } = await json('run', file);
    return JSON.parse(readFileSync(join(out, 'sweep.json'), 'utf8')).cells;
  }

  const searched = (file: string, runs = 10) =>
    json('sim', file, '--runs', `${runs}`, '--jobs', '1');

  return { saved, json, swept, searched };
}
