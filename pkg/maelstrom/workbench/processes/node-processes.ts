/** Implements `NodePort` with one child process per node, and cleans up the processes when the runner exits. */
import { closeSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import type { RoutedMessage } from '../network/routed-message.ts';
import type { NodePort } from '../session-events.ts';
import { NodeProcess } from './node-process.ts';
import { Watchdog } from '../../../runtime/watchdog.ts';

interface NodeProcessesOptions {
  /** The canonical path of the program. */
  readonly bin: string;
  readonly args: readonly string[];
  /** The folder where each node's `<node>.log` is written. */
  readonly logs: string;
  readonly onLine: (node: string, line: string) => void;
  readonly onFailure: (node: string, reason: string) => void;
  readonly onDiagnosticLine: (node: string, line: string) => void;
}

export class NodeProcesses implements NodePort {
  readonly #options: NodeProcessesOptions;
  readonly #processes = new Map<string, NodeProcess>();
  /** The open log file for each node. */
  readonly #files = new Map<string, number>();
  /** Kills the nodes' process groups if the runner is killed, because a node might not exit when its stdin closes. */
  readonly #watchdog = new Watchdog({ signal: 'KILL' });
  /** The nodes that have buffered messages waiting to be flushed. */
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
      watchdog: this.#watchdog,
    });
    this.#processes.set(node, started);
  }

  deliver(node: string, envelope: RoutedMessage): void {
    const found = this.#processes.get(node);
    if (found === undefined) return;
    found.deliver(envelope);
    this.#pending.add(found);
  }

  backlog(node: string): number {
    return this.#processes.get(node)?.backlog ?? 0;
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

  /** Kills all processes and waits for them to exit. */
  async end(): Promise<void> {
    for (const running of this.#processes.values()) running.kill();
    await Promise.all([...this.#processes.values()].map(({ closed }) => closed));
    await this.#watchdog.dismiss();
    for (const file of this.#files.values()) closeSync(file);
    this.#files.clear();
  }

  #log(node: string, chunk: string): void {
    const file = this.#files.get(node);
    // Write synchronously, so that a node that floods its log gets backpressure instead of exhausting our memory.
    if (file !== undefined) writeSync(file, chunk);
  }
}
