/**
 * Commands of the program in the process of the test, which saves half a second of processor time each. The nodes
 * that they launch are processes all the same, and all sockets are real. What is about a process itself needs a
 * command of its own (`lab-process.ts`): that it is killed, what Node does before the program, broken streams.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { EventEmitter, once } from 'node:events';
import { Writable } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import { after, before } from 'mocha';
import { main } from '../../../pkg/cli/main.ts';
import { PATIENCE_MS, type Ending } from './lab-process.ts';

type Name = Parameters<typeof main>[0];

/** Each command writes to streams of its own, which are no terminals. Whatever it does later, it is still that command. */
const speaking = new AsyncLocalStorage<Readonly<Record<'stdout' | 'stderr', Writable>>>();
for (const name of ['stdout', 'stderr'] as const) {
  const real = process[name];
  Object.defineProperty(process, name, {
    configurable: true,
    get: () => speaking.getStore()?.[name] ?? real,
  });
}

export class CommandHere {
  readonly ended: Promise<Ending>;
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
      // A node on its own names itself so, and code that travels would take it for the node on which it runs.
      Reflect.deleteProperty(globalThis, 'distribution');
      this.hasEnded = true;
      return { code, signal: null };
    });
  }

  /** Waits until what was written, to either stream, matches. Fails if the command ends before. */
  async said(pattern: RegExp): Promise<RegExpMatchArray> {
    for (;;) {
      const match = this.stdout.match(pattern) ?? this.stderr.match(pattern);
      if (match !== null) return match;
      if (this.hasEnded) throw new Error(`it ended before saying ${pattern}\n${this.transcript()}`);
      await this.#soon(Promise.race([this.ended, once(this.#news, 'text')]));
    }
  }

  /** Waits for the end. */
  end(): Promise<Ending> {
    return this.#soon(this.ended);
  }

  /** For messages. */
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

  /** Ends what hangs, with all that was said. */
  async #soon<T>(promise: Promise<T>): Promise<T> {
    const timer = new AbortController();
    const late = pause(PATIENCE_MS, undefined, { signal: timer.signal }).then(
      () => {
        throw new Error(`nothing new for ${PATIENCE_MS} ms\n${this.transcript()}`);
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

/** A way to start commands here. What failed tests have left of them is interrupted after the suite. */
export function commandsHere(): (name: Name, args: readonly string[]) => CommandHere {
  const started: CommandHere[] = [];
  after(async () => {
    const left = started.filter(({ hasEnded }) => !hasEnded);
    if (left.length > 0) interruptHere();
    await Promise.all(left.map(({ ended }) => ended));
  });
  return (name, args) => {
    const command = new CommandHere(name, args);
    started.push(command);
    return command;
  };
}

/** What Ctrl-C does to all commands here. Who has heard it before ends this process. */
export function interruptHere(): void {
  process.emit('SIGINT', 'SIGINT');
}

/**
 * The body of a test that mostly waits, such as for a master that is given up after 2 s: it begins before all tests
 * of its suite, and goes on beside them. Such tests come last.
 */
export function meanwhile(body: () => Promise<void>): () => Promise<void> {
  let begun: Promise<void> | undefined;
  before(() => {
    begun = body();
    // Its test will say so.
    begun.catch(() => undefined);
  });
  return async () => begun;
}
