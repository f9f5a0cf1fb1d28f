/**
 * The processes of all nodes of a run, behind the port that a session uses, and their cleanup when the runner
 * ends.
 */
import { closeSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { spawn, type ChildProcess } from 'node:child_process';
import type { RoutedMessage } from '../network/routed-message.ts';
import type { NodePort } from '../session-events.ts';
import { NodeProcess } from './node-process.ts';

interface NodeProcessesOptions {
  /** The canonical path of the program. */
  readonly bin: string;
  readonly args: readonly string[];
  /** The folder of the logs, `<node>.log`. */
  readonly logs: string;
  readonly onLine: (node: string, line: string) => void;
  readonly onFailure: (node: string, reason: string) => void;
  readonly onDiagnosticLine: (node: string, line: string) => void;
}

export class NodeProcesses implements NodePort {
  readonly #options: NodeProcessesOptions;
  readonly #processes = new Map<string, NodeProcess>();
  /** Open log files by node. */
  readonly #files = new Map<string, number>();
  readonly #reaper = new Reaper();
  /** Nodes with messages to be written. */
  readonly #pending = new Set<NodeProcess>();

  constructor(options: NodeProcessesOptions) {
    this.#options = options;
  }

  start(node: string): void {
    const { bin, args, logs, onLine, onFailure, onDiagnosticLine } = this.#options;
    const file = this.#files.get(node) ?? openSync(join(logs, `${node}.log`), 'a');
    this.#files.set(node, file);
    const started = new NodeProcess({
      bin,
      args,
      onLine: (line) => onLine(node, line),
      onDiagnostics: (chunk) => this.#log(node, chunk),
      onDiagnosticLine: (line) => onDiagnosticLine(node, line),
      onFailure: (reason) => onFailure(node, reason),
      onGroup: (group, exists) => (exists ? this.#reaper.add(group) : this.#reaper.remove(group)),
    });
    this.#processes.set(node, started);
  }

  deliver(node: string, envelope: RoutedMessage): void {
    const found = this.#processes.get(node);
    if (found === undefined) return;
    found.deliver(envelope);
    this.#pending.add(found);
  }

  unfinished(node: string): string {
    return this.#processes.get(node)?.unfinished ?? '';
  }

  /** Writes the messages buffered since the last call. */
  flush(): void {
    for (const waiting of this.#pending) waiting.flush();
    this.#pending.clear();
  }

  kill(node: string): void {
    this.#processes.get(node)?.kill();
  }

  pause(node: string): void {
    this.#processes.get(node)?.pause();
  }

  resume(node: string): void {
    this.#processes.get(node)?.resume();
  }

  /** Kills all processes, and waits for their end. */
  async end(): Promise<void> {
    for (const running of this.#processes.values()) running.kill();
    await Promise.all([...this.#processes.values()].map(({ closed }) => closed));
    this.#reaper.quit();
    for (const file of this.#files.values()) closeSync(file);
    this.#files.clear();
  }

  #log(node: string, chunk: string): void {
    const file = this.#files.get(node);
    // Synchronous, so that a node that floods its log is slowed down instead of filling the memory.
    if (file !== undefined) writeSync(file, chunk);
  }
}

/**
 * Tracks the process groups by the lines of its input: `add 12`, `gone 12`. If the input ends without `quit`, it kills
 * the remaining groups.
 */
const REAPER_SCRIPT = `
groups=' '
while read -r word group; do
  case $word in
    add) groups="$groups$group " ;;
    gone) groups="\${groups%% $group *} \${groups#* $group }" ;;
    quit) exit 0 ;;
  esac
done
for group in $groups; do kill -s KILL -- "-$group" 2>/dev/null; done
`;

/**
 * Kills the process groups of nodes when the runner has ended, even if it was killed. This is a shell that waits for
 * the end of its standard input. The input of the nodes ends too, but they may ignore that.
 */
class Reaper {
  readonly #shell: ChildProcess;

  constructor() {
    this.#shell = spawn('/bin/sh', ['-c', REAPER_SCRIPT], {
      // A separate process group, so that Ctrl-C in the terminal does not reach it.
      detached: true,
      stdio: ['pipe', 'ignore', 'ignore'],
    });
    // Without the shell the run continues. Nodes still get the end of their input.
    this.#shell.on('error', () => undefined);
    this.#shell.stdin?.on('error', () => undefined);
    this.#shell.unref();
  }

  /** @param group The id of a process group. */
  add(group: number): void {
    this.#write(`add ${group}`);
  }

  remove(group: number): void {
    this.#write(`gone ${group}`);
  }

  /** Ends the shell without killing anything. */
  quit(): void {
    this.#write('quit');
    this.#shell.stdin?.end();
  }

  #write(line: string): void {
    this.#shell.stdin?.write(`${line}\n`);
  }
}
