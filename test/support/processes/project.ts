/** A folder with a user's files, in which a test can run commands. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { call } from './tcp-run-command.ts';

/** Writes the files, and a simulated experiment named `a.yaml`. */
export function projectIn(cwd: string, experiment: object, files: Record<string, string> = {}) {
  const write = (name: string, text: string) => writeFileSync(join(cwd, name), text);
  write('a.yaml', JSON.stringify({ engine: 'sim', seed: 1, ...experiment }));
  for (const [name, text] of Object.entries(files)) write(name, text);
  const command = (...args: string[]) => call('murmuration', args, { cwd });
  const json = async (...args: string[]) => {
    const { stdout, stderr } = await command(...args, '--json');
    if (stdout === '') throw new Error(stderr);
    return JSON.parse(stdout);
  };
  return {
    write,
    command,
    json,
    read: (name: string) => readFileSync(join(cwd, name), 'utf8'),
    run: (...args: string[]) => json('run', 'a.yaml', ...args),
    error: async (...args: string[]) => (await command('run', 'a.yaml', ...args)).stderr,
  };
}
