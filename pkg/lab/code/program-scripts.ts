/**
 * Decides which of an external program's files must be the same on every host. That's only its source code, because
 * interpreters and compiled programs depend on the platform, and each host can have its own data.
 */
import { basename, dirname, extname, isAbsolute } from 'node:path';
import type { ExperimentPlan } from '../../experiment/experiment.ts';
import { codeIn, isFile, programFiles, sourceText } from './program-files.ts';
import { type Script, scriptDigest } from './script-digests.ts';

const SOURCE =
  /\.(?:py|[cm]?[jt]s|rb|(?:ba|z)?sh|pl|php|lua|r|jl|exs|erl|clj|hs|ml|rkt|go|java|kts|scala)$/i;

/** Version managers install these as shell scripts. */
const INTERPRETER = /^(?:python|pypy|node|ruby|perl|bash|sh)[\d.]*$/;

/** Returns the command in `protocol.program`, or an empty list. */
export function commandOf(plan: ExperimentPlan): readonly string[] {
  return 'program' in plan ? (plan.program ?? []) : [];
}

/** Lists the files that a host needs to run a command, apart from the interpreter and installed libraries. */
export function neededFiles(command: readonly string[]): readonly string[] {
  return programFiles(
    wordsOf(command).filter((word) => !isInterpreter(word) || !isAbsolute(word)),
  ).filter((path) => !isInterpreter(path));
}

/** Returns the scripts that a command names, followed by the code that they may import. */
export function scriptsOf(command: readonly string[]): readonly Script[] {
  const words = wordsOf(command);
  const scripts = words.filter(
    (word, i) => SOURCE.test(word) || (isInterpreter(words[i - 1] ?? '') && isExtensionless(word)),
  );
  // If there's a script, then any other executable, such as `uv`, is its interpreter.
  const named = scripts.length > 0 ? scripts : words.filter(hasShebang);
  const imported = neededFiles(command).filter(
    (path) => SOURCE.test(path) || (named.length === 0 && hasShebang(path)),
  );
  const neighbors = named
    .filter(isLocal)
    .flatMap((path) => codeIn(dirname(path)))
    .filter((path) => extname(path) === '.py');
  return [...new Set([...named, ...imported, ...neighbors])].map((path) => ({
    path,
    digest: isLocal(path) ? scriptDigest(path) : undefined,
    isNamed: named.includes(path),
  }));
}

/** Looks inside arguments such as the one in `sh -c "python3 /lab/paxos.py"`. */
function wordsOf(command: readonly string[]): readonly string[] {
  return command.flatMap((word, i) =>
    /^-l?c$/.test(command[i - 1] ?? '') ? word.split(/[\s;"']+/) : word,
  );
}

const isInterpreter = (path: string): boolean => INTERPRETER.test(basename(path));
const isLocal = (word: string): boolean => isAbsolute(word) && isFile(word);
const isExtensionless = (word: string): boolean => extname(word) === '' && isLocal(word);

function hasShebang(word: string): boolean {
  return isLocal(word) && !isInterpreter(word) && sourceText(word)?.startsWith('#!') === true;
}
