/** Formats commands and paths to match how the user ran the program, so they can be pasted into the same shell. */
import { basename, delimiter, dirname, isAbsolute, relative, resolve, sep } from 'node:path';
import { shellWord } from '../../core/shell-word.ts';
import { packageFile } from '../../runtime/files.ts';

export type CommandName =
  | 'run'
  | 'sim'
  | 'master'
  | 'node'
  | 'maelstrom'
  | 'init'
  | 'explore'
  | 'report'
  | 'play'
  | 'challenge'
  | 'grade';

/** The name of the command that npm installs. */
export const PROGRAM = 'murmuration';

/** The commands that have their own launcher in `cmd/`. */
const LAUNCHERS: ReadonlySet<string> = new Set(['run', 'sim', 'master', 'node', 'maelstrom']);

/** Where and how the program was started. Tests substitute their own values. */
export interface CommandInvocation {
  /** The script that Node.js was started with, which can be a symlink created by npm. */
  readonly main: string;
  readonly cwd: string;
  readonly path: string;
}

/** Returns what the user should type to run a command, in the same style as the current invocation. */
export function commandText(
  name: CommandName,
  invocation: CommandInvocation = currentInvocation(),
): string {
  const isLauncher = basename(invocation.main, '.js') !== PROGRAM && LAUNCHERS.has(name);
  return isLauncher ? nodeText(`${name}.js`, invocation) : `${programText(invocation)} ${name}`;
}

/** Returns what the user should type to run the program itself, without a command. */
export function programText(invocation: CommandInvocation = currentInvocation()): string {
  const { main, cwd, path } = invocation;
  if (basename(main) !== PROGRAM) return nodeText(`${PROGRAM}.js`, invocation);
  const bin = dirname(main);
  const isLocal = basename(bin) === '.bin';
  // npx finds a local install only from within its project, because it searches the working directory and its parents.
  if (isLocal && isWithin(cwd, resolve(bin, '../..'))) return `npx --no-install ${PROGRAM}`;
  return !isLocal && path.split(delimiter).includes(bin) ? PROGRAM : shellWord(main);
}

function nodeText(launcher: string, { cwd }: CommandInvocation): string {
  return `node ${shellWord(pathFrom(cwd, packageFile(`#cmd/${launcher}`)))}`;
}

function currentInvocation(): CommandInvocation {
  const [, main = ''] = process.argv;
  return { main, cwd: process.cwd(), path: process.env['PATH'] ?? '' };
}

/** Formats a path for display. Paths inside the working directory are made relative. */
export function displayPath(path: string): string {
  return pathFrom(process.cwd(), resolve(path));
}

function pathFrom(cwd: string, path: string): string {
  return (path !== cwd && isWithin(path, cwd) ? relative(cwd, path) : path).replaceAll(sep, '/');
}

function isWithin(path: string, folder: string): boolean {
  const route = relative(folder, path);
  return route === '' || (route.split(sep)[0] !== '..' && !isAbsolute(route));
}

/** Formats the `--launch` option with a leading space, for appending to a command. Returns '' if it wasn't set. */
export function launchOptionText(launch: string | undefined): string {
  return launch === undefined ? '' : ` --launch ${shellWord(launch)}`;
}
