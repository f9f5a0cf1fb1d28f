/**
 * Commands in the process of the test, for what they say and write: they may start nodes, and need no half a second to
 * start themselves. `command.ts` and `lab-process.ts` start them as users do, for exit codes and signals.
 */
import type { CommandName, PROGRAM } from '../../../pkg/cli/invocation.ts';
import { main } from '../../../pkg/cli/main.ts';
import { captured } from './capture.ts';
import { TOP } from '../repository.ts';

export interface Said {
  /** What would be the exit code. */
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface CallOptions {
  /** The folder in which it is typed. */
  readonly cwd?: string;
  /** Is told what stands on stdout so far, whenever there is more. */
  readonly heard?: (stdout: string) => void;
}

/** One at a time: the working directory and the output are those of the process. */
export async function call(
  name: CommandName | typeof PROGRAM,
  args: readonly string[],
  { cwd = TOP, heard }: CallOptions = {},
): Promise<Said> {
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

/** Whoever runs the tests in a terminal gets the same as in a pipe. @returns how to undo it. */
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
