/** Helpers for running a benchmark's child processes with a timeout. */
import { fork, spawn, type ChildProcess } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** This timeout is much longer than any measurement should take. */
const BOUND_MS = 120_000;

/** Starts a script from this directory with an IPC channel. */
export function forkScript(script: string, ...args: string[]): ChildProcess {
  const path = fileURLToPath(new URL(script, import.meta.url));
  return fork(path, args, { timeout: BOUND_MS, killSignal: 'SIGKILL' });
}

/** Starts Node.js with stdout ignored. On timeout, it sends SIGTERM so that Murmuration can stop its nodes. */
export function spawnNode(...args: string[]): ChildProcess {
  return spawn(process.execPath, args, {
    stdio: ['ignore', 'ignore', 'inherit'],
    timeout: BOUND_MS,
    killSignal: 'SIGTERM',
  });
}

/** @returns the next IPC message from the process. Rejects if the process exits first. */
export function said(child: ChildProcess): Promise<unknown> {
  return new Promise((resolve, reject) => {
    child.once('message', resolve);
    child.once('error', reject);
    child.once('exit', (code, signal) => reject(new Error(`ended: ${code ?? signal}`)));
  });
}

/** @returns the exit code, or null if the process was killed. */
export function ended(child: ChildProcess): Promise<number | null> {
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('exit', resolve);
  });
}

/** Lists the running children of a process. The list is empty on systems without /proc. */
export function childrenOf(pid: number): number[] {
  return readProc(`${pid}/task/${pid}/children`).split(' ').filter(Boolean).map(Number);
}

/** Returns the peak resident memory of a process in bytes, or 0 if it has exited. */
export function peakBytes(pid: number): number {
  return 1024 * Number(/^VmHWM:\s+(\d+) kB/m.exec(readProc(`${pid}/status`))?.[1] ?? 0);
}

function readProc(path: string): string {
  try {
    return readFileSync(`/proc/${path}`, 'utf8');
  } catch {
    return '';
  }
}
