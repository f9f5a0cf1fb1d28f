/**
 * Runs commands inside the test process, which saves half a second of startup time, so that tests can check their
 * output and files. The commands can still launch nodes. To test exit codes and signals in a real process, use
 * `command.ts` or `lab-process.ts`.
 */
import type { CommandName, PROGRAM } from '../../../pkg/cli/shell/invocation.ts';
import { main } from '../../../pkg/cli/main.ts';
import { captured } from './capture.ts';
import { REPO_ROOT } from '../repository.ts';

export interface InProcessOutput {
  /** The code that the process would have exited with. */
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface CallOptions {
  /** The command's working directory. */
  readonly cwd?: string;
  /** Called after each write to stdout, with all of the output so far. */
  readonly heard?: (stdout: string) => void;
}

/** Runs a command. Calls must not overlap, because they share the process's working directory and output streams. */
export async function call(
  name: CommandName | typeof PROGRAM,
  args: readonly string[],
  { cwd = REPO_ROOT, heard }: CallOptions = {},
): Promise<InProcessOutput> {
  const before = process.cwd();
  const restore = [process.stdout, process.stderr].map(withoutTerminal);
  process.chdir(cwd);
  try {
    const { code, out, err } = await captured(() => {
      if (heard !== undefined) overhear(heard);
      return main(name, args);
    });
    return { code, stdout: out, stderr: err };
  } finally {
    process.chdir(before);
    for (const one of restore) one();
  }
}

/** Makes a stream look like a pipe, even if the tests run in a terminal. Returns a function that restores it. */
function withoutTerminal(stream: NodeJS.WriteStream): () => void {
  const names = ['fd', 'isTTY', 'columns'] as const;
  const own = names.map((name) => [name, Object.getOwnPropertyDescriptor(stream, name)] as const);
  for (const [name, value] of [
    ['fd', -1],
    ['isTTY', undefined],
    ['columns', undefined],
  ] as const) {
    Object.defineProperty(stream, name, { value, configurable: true, writable: true });
  }
  return () => {
    for (const [name, descriptor] of own) {
      Reflect.deleteProperty(stream, name);
      if (descriptor !== undefined) Object.defineProperty(stream, name, descriptor);
    }
  };
}

function overhear(heard: (stdout: string) => void): void {
  const { stdout } = process;
  const write = stdout.write.bind(stdout);
  let text = '';
  stdout.write = (chunk: string | Uint8Array): boolean => {
    text += String(chunk);
    heard(text);
    return write(chunk);
  };
}
