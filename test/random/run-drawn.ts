/** Runs one generated experiment as a user would, and reports any problems. */
import { existsSync, readFileSync } from 'node:fs';
import { EXIT } from '../../pkg/cli/shell/exit-codes.ts';
import { ProcessWorkspace, running } from '../support/processes/lab-process.ts';

/** A run that takes this long is considered hung. Generated experiments finish much sooner, even on a busy machine. */
const HANG_MS = 180_000;

export interface Fault {
  readonly name:
    | 'wrong verdict'
    | 'hang'
    | 'process left'
    | 'other repetition'
    | 'other verdict'
    | 'error';
  readonly detail: string;
}

export interface Ran {
  readonly verdict: string;
  readonly said: string;
  readonly faults: readonly Fault[];
}

export async function runDrawn(fields: object, engine: 'tcp' | 'sim'): Promise<Ran> {
  const bench = new ProcessWorkspace();
  const found: Fault[] = [];
  const fault = (name: Fault['name'], detail: string): void => void found.push({ name, detail });
  try {
    const file = bench.experiment('drawn.yaml', fields);
    const out = bench.path('run');
    const command = bench.lab('run', ['--config', file, '--out', out]);
    const ending = await command.end(HANG_MS).catch(() => undefined);
    if (ending === undefined) {
      fault('hang', `it has not ended after ${HANG_MS} ms`);
      return { verdict: 'none', said: '', faults: found };
    }
    const left = running(command);
    if (left.length > 0) fault('process left', `${left.length} processes are left`);
    const verdict = Object.entries(EXIT).find(([, code]) => code === ending.code)?.[0] ?? 'none';
    const said = `${command.stdout}${command.stderr}`.trim();
    if (verdict === 'fail') fault('wrong verdict', said);
    else if (verdict !== 'pass' && verdict !== 'unknown') fault('error', `${ending.code}: ${said}`);
    else if (engine === 'sim') {
      const again = bench.path('again');
      const repeat = bench.lab('run', [
        '--config',
        `${out}/config.yaml`,
        '--out',
        again,
        '--quiet',
      ]);
      await repeat.end(HANG_MS).catch(() => undefined);
      if (!sameJournal(out, again))
        fault('other repetition', `the journal of its repetition differs; ${repeat.stderr}`);
    }
    return { verdict, said, faults: found };
  } finally {
    bench.clear();
  }
}

function sameJournal(one: string, other: string): boolean {
  const [a, b] = [`${one}/trace.jsonl`, `${other}/trace.jsonl`];
  return existsSync(b) && readFileSync(a).equals(readFileSync(b));
}
