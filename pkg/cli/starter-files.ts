/** `init --protocol` and `init --rule`: generates some small working code, and an experiment that runs it. */
import { readFileSync } from 'node:fs';
import { basename, dirname, extname, join } from 'node:path';
import { packageFile } from '../runtime/files.ts';
import { UsageError } from './shell/command.ts';

export interface NewFile {
  readonly file: string;
  readonly text: string;
}

export type StarterName = 'protocol' | 'rule';

interface Starter {
  /** The folder in `examples` that has its `start.yaml`. */
  readonly folder: string;
  /** The example for each extension. */
  readonly templates: Readonly<Record<string, string>>;
  /** The command to try first. */
  readonly command: 'run' | 'sim';
  /** Whether its Python version runs as a program of its own, instead of being imported. */
  readonly isPythonProgram?: true;
}

const SCRIPTS = { '.mjs': 'start.mjs', '.js': 'start.mjs' };

export const CODE_STARTERS: Readonly<Record<StarterName, Starter>> = {
  protocol: {
    folder: 'protocol',
    templates: { ...SCRIPTS, '.ts': 'start.ts', '.mts': 'start.ts', '.py': 'start.py' },
    command: 'run',
    isPythonProgram: true,
  },
  rule: { folder: 'robust', templates: { ...SCRIPTS, '.py': 'start.py' }, command: 'sim' },
};

/** The module that Python protocols import. */
export const PYTHON_MODULE = 'murmuration.py';

/**
 * @param file The path of the code. Its extension selects the language.
 * @param runText Returns the command that runs an experiment file.
 * @returns the experiment, the code, and any supporting files, all in the same folder.
 */
export function starterFiles(
  starter: StarterName,
  file: string,
  runText: (experiment: string) => string,
): readonly [experiment: NewFile, code: NewFile, ...others: NewFile[]] {
  const [{ folder, templates, isPythonProgram }, extension] = [
    CODE_STARTERS[starter],
    extname(file),
  ];
  const example = templates[extension];
  if (example === undefined) {
    const extensions = Object.keys(templates).join(', ');
    throw new UsageError(`--${starter} must end in one of ${extensions}, but got ${file}.`);
  }
  const read = (name: string): string =>
    readFileSync(packageFile(`#examples/${folder}/${name}`), 'utf8');
  const experiment = `${file.slice(0, -extension.length)}.yaml`;
  const name = basename(file);
  const path = /^[\w.-]+$/.test(name) ? `./${name}` : JSON.stringify(`./${name}`);
  const isProgram = isPythonProgram && extension === '.py';
  const text = read('start.yaml')
    .replace(/node cmd\/\w+\.js .*/, () => runText(experiment))
    .replace('start.mjs', () => name)
    .replace('file: ./start.mjs', () =>
      isProgram ? `program: [python3, ${path}]` : `file: ${path}`,
    );
  return [
    { file: experiment, text },
    { file, text: read(example) },
    ...(isProgram ? [{ file: join(dirname(file), PYTHON_MODULE), text: read(PYTHON_MODULE) }] : []),
  ];
}
