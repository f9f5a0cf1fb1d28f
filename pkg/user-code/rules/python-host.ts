/**
 * Talks to `rule-host.py`, with one line of JSON in each direction. A search makes tens of thousands of short calls, so
 * we block on the pipe instead of polling it. The host enforces its own time limits, and exits when its stdin ends.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { readSync, writeSync } from 'node:fs';
import { basename } from 'node:path';
import { LabError, tryRead } from '../../core/errors.ts';
import { isArray, propertiesOf, type UnknownRecord } from '../../core/json.ts';
import { refuseProgramsOnWindows } from '../../core/windows.ts';
import { packageFile } from '../../runtime/files.ts';
import { PYTHON_ENVIRONMENT, takeDescriptor } from '../programs/program.ts';
import { LOG_CHARS_MAX } from '../sandbox/limits.ts';
import { userCodeTimeouts } from '../sandbox/timeouts.ts';
import { FunctionFailure, type FunctionSource } from './function-copy.ts';
import { type PythonFiles, pythonFilesIn } from './python-bundle.ts';

/** The hosts by their code, with the latest last. A sweep can have many rules, and PyTorch makes each host large. */
const hosts = new Map<string, PythonHost>();
const HOSTS_MAX = 4;

/** A search already uses every core, and a sum's rounding depends on how many threads share it. */
const ONE_THREAD = { OMP_NUM_THREADS: '1' };

const chunk = Buffer.alloc(2 ** 16);

export class PythonHost {
  /** The name of the user's main file. */
  readonly file: string;
  /** The fields that the function names. */
  readonly received: readonly string[];
  /** Its other parameters, as `name=default`. */
  readonly defaults: readonly string[];
  /** The copy that each holder has in the host. */
  readonly holders = new Map<string, object>();
  readonly #noun: string;
  readonly #files: PythonFiles;
  readonly #child: ChildProcess;
  readonly #pipes: readonly number[];
  /** Why the host is gone. */
  #failure: Error | undefined;

  private constructor({ code, noun, first, fields }: FunctionSource) {
    refuseProgramsOnWindows();
    this.#noun = noun;
    this.#files = pythonFilesIn(code);
    this.file = Object.keys(this.#files)[0] ?? '';
    // The `python3` on the path belongs to the active virtual or conda environment, if there is one.
    this.#child = spawn('python3', [packageFile('#lib/rule-host.py')], {
      // With its own process group, it doesn't get Ctrl-C, which would look like an error in the rule.
      detached: true,
      env: { ...ONE_THREAD, ...process.env, ...PYTHON_ENVIRONMENT },
    });
    this.#child.on('error', () => undefined).unref();
    if (this.#child.pid === undefined)
      throw new LabError('ERR_PROTOCOL', `${this.file} needs python3, which isn't on your PATH.`);
    this.#pipes = this.#child.stdio.map((pipe) => takeDescriptor(pipe ?? null, true));
    const limitS = userCodeTimeouts.answerMs / 1000;
    try {
      const loaded = this.call({ files: this.#files, noun, first, fields, limitS });
      this.received = textsIn(loaded['received']);
      this.defaults = textsIn(loaded['defaults']);
    } catch (error) {
      this.#end();
      throw error;
    }
  }

  /**
   * Starts a host, or returns the one that runs the same function.
   * @throws {FunctionFailure} if the file can't be imported, or doesn't define the function.
   */
  static of(source: FunctionSource): PythonHost {
    const key = `${source.noun} ${source.fields.join()} ${source.code}`;
    const known = hosts.get(key);
    const host = known === undefined || known.#failure ? new PythonHost(source) : known;
    hosts.delete(key);
    hosts.set(key, host);
    for (const [oldKey, old] of hosts.entries().take(Math.max(0, hosts.size - HOSTS_MAX))) {
      hosts.delete(oldKey);
      old.#end();
    }
    return host;
  }

  /** @throws {FunctionFailure} if the user's code failed. */
  call(request: object, log?: (text: string) => void): UnknownRecord {
    if (this.#failure !== undefined) throw this.#failure;
    const [stdin = -1, stdout = -1] = this.#pipes;
    const bytes = Buffer.from(`${JSON.stringify(request)}\n`);
    // If the host is gone, its last words say more than a broken pipe does.
    tryRead(() => {
      for (let written = 0; written < bytes.length;) written += writeSync(stdin, bytes, written);
    });
    const line = read(stdout, (text) => text.startsWith('{') && text.endsWith('}\n'));
    if (!line.startsWith('{')) throw this.#end(this.#deathFrom(line));
    const response = propertiesOf(JSON.parse(line));
    const { printed, error, where, isStarved } = response;
    for (const text of textsIn(printed)) log?.(text.slice(0, LOG_CHARS_MAX));
    if (typeof error !== 'string') return response;
    const failure = new FunctionFailure({ text: error, where: textsIn([where])[0] });
    // A busy machine says nothing about the rule, so it mustn't become a verdict.
    throw isStarved ? new LabError('ERR_PROTOCOL', `${failure.where}: ${error}`) : failure;
  }

  /** @param dump What `faulthandler` wrote: a fatal error or nothing, and then the stack with the innermost call first. */
  #deathFrom(dump: string): FunctionFailure {
    const own = Object.keys(this.#files).map((path) => basename(path));
    const where = dump
      .matchAll(/^ {2}File "(?!.*-packages\/).*?([^/]+)", line (\d+)/gm)
      .filter(([, name = '']) => own.includes(name))
      .map(([, name, line]) => `${name}:${line}`)
      .find(Boolean);
    const lastWords = `${dump.split('\n')[0]}${read(this.#pipes[2] ?? -1)}`.trim();
    const text = dump.startsWith('Stack')
      ? `The ${this.#noun} didn't return within ${userCodeTimeouts.answerMs} ms of CPU time and may be in an infinite loop`
      : `Python exited${lastWords && `: ${lastWords.split('\n').at(-1)}`}`;
    return new FunctionFailure({ text, where });
  }

  #end(failure: Error = new LabError('ERR_PROTOCOL', `${this.file} is no longer loaded`)): Error {
    for (const pipe of this.#child.stdio) pipe?.destroy();
    return (this.#failure ??= failure);
  }
}

/** Reads until the text is whole or the pipe ends. The host writes only ASCII. */
function read(pipe: number, isWhole?: (text: string) => boolean): string {
  let text = '';
  for (let length = -1; length !== 0 && isWhole?.(text) !== true;) {
    length = tryRead(() => readSync(pipe, chunk)) ?? 0;
    text += chunk.toString('latin1', 0, length);
  }
  return text;
}

function textsIn(list: unknown): readonly string[] {
  return isArray(list) ? list.filter((it) => typeof it === 'string') : [];
}
