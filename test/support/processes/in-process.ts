/**
 * Runs commands inside the test process, which saves half a second of CPU time per command. The nodes that they launch
 * are still separate processes with real sockets. Use `lab-process.ts` to test process-level behavior, such as being
 * killed, Node.js startup, or broken streams.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { EventEmitter, once } from 'node:events';
import { Writable } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import { after } from 'mocha';
import { main } from '../../../pkg/cli/main.ts';
import { HANG_TIMEOUT_MS, type ProcessExitStatus } from './lab-process.ts';

type Name = Parameters<typeof main>[0];

/** Gives each command its own non-TTY output streams, which also apply to any asynchronous work that it starts. */
const speaking = new AsyncLocalStorage<Readonly<Record<'stdout' | 'stderr', Writable>>>();
for (const name of ['stdout', 'stderr'] as const) {
  const real = process[name];
  Object.defineProperty(process, name, {
    configurable: true,
    get: () => speaking.getStore()?.[name] ?? real,
  });
}

export class InProcessCommand {
  readonly ended: Promise<ProcessExitStatus>;
  hasEnded = false;
  stdout = '';
  stderr = '';
  readonly #news = new EventEmitter();
  readonly #text: string;

  constructor(name: Name, args: readonly string[]) {
    this.#text = [name, ...args].join(' ');
    const streams = { stdout: this.#stream('stdout'), stderr: this.#stream('stderr') };
    this.ended = speaking.run(streams, async () => {
      const code = await main(name, args);
      // Delete the `distribution` global that a standalone node sets. Otherwise, code shipped to another node in this
      // process would use the wrong node's API.
      Reflect.deleteProperty(globalThis, 'distribution');
      this.hasEnded = true;
      return { code, signal: null };
    });
  }

  /** Waits until stdout or stderr matches the pattern. Fails if the command exits first. */
  async said(pattern: RegExp): Promise<RegExpMatchArray> {
    for (;;) {
      const match = this.stdout.match(pattern) ?? this.stderr.match(pattern);
      if (match !== null) return match;
      if (this.hasEnded) throw new Error(`it ended before saying ${pattern}\n${this.transcript()}`);
      await this.#soon(Promise.race([this.ended, once(this.#news, 'text')]));
    }
  }

  /** Waits for the command to exit. */
  end(): Promise<ProcessExitStatus> {
    return this.#soon(this.ended);
  }

  /** Returns the command line and its output, for failure messages. */
  transcript(): string {
    return `$ ${this.#text}\n${this.stdout}${this.stderr}`;
  }

  #stream(name: 'stdout' | 'stderr'): Writable {
    return new Writable({
      decodeStrings: false,
      write: (chunk: unknown, _, done) => {
        this[name] += String(chunk);
        this.#news.emit('text');
        done();
      },
    });
  }

  /** Adds a timeout to a promise. The timeout error includes all output so far. */
  async #soon<T>(promise: Promise<T>): Promise<T> {
    const timer = new AbortController();
    const late = pause(HANG_TIMEOUT_MS, undefined, { signal: timer.signal }).then(
      () => {
        throw new Error(`nothing new for ${HANG_TIMEOUT_MS} ms\n${this.transcript()}`);
      },
      () => promise,
    );
    try {
      return await Promise.race([promise, late]);
    } finally {
      timer.abort();
    }
  }
}

/**
 * Returns a function that starts in-process commands. Any that a failed test leaves running are interrupted after the
 * suite.
 */
export function inProcessCommands(): (name: Name, args: readonly string[]) => InProcessCommand {
  const started: InProcessCommand[] = [];
  after(async () => {
    const left = started.filter(({ hasEnded }) => !hasEnded);
    if (left.length > 0) interruptInProcess();
    await Promise.all(left.map(({ ended }) => ended));
  });
  return (name, args) => {
    const command = new InProcessCommand(name, args);
    started.push(command);
    return command;
  };
}

/**
 * Simulates Ctrl-C for all in-process commands. Don't interrupt a command twice, because that exits the whole test
 * process.
 */
export function interruptInProcess(): void {
  process.emit('SIGINT', 'SIGINT');
}
