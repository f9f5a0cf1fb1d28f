/**
 * Kills child processes when this one ends, however it ends. A small shell reads their ids from a pipe, which the system
 * closes even if this process or thread is killed.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { Socket } from 'node:net';

const SCRIPT = 'while read -r line; do ids=$line; done; [ -z "$ids" ] || kill -s KILL -- $ids';

const watched = new Set<number>();
let reaper: ChildProcess | undefined;

/** @param isGroup The child leads a process group, all of which is killed. */
export function killAtExit(child: ChildProcess, isGroup = false): void {
  if (child.pid === undefined) return;
  const id = isGroup ? -child.pid : child.pid;
  watched.add(id);
  tellReaper();
  // The system may give the id to another process.
  child.once('exit', () => {
    watched.delete(id);
    tellReaper();
  });
}

/** Kills a child that leads a process group, with all processes that it has started. */
export function killProcessGroup({ pid }: ChildProcess): void {
  try {
    if (pid !== undefined) process.kill(-pid, 'SIGKILL');
  } catch {
    // Every process of the group has already exited.
  }
}

function tellReaper(): void {
  if (reaper === undefined) {
    // In a session of its own, so that it outlives a signal to this process group.
    reaper = spawn('/bin/sh', ['-c', SCRIPT], {
      detached: true,
      stdio: ['pipe', 'ignore', 'ignore'],
    });
    // Without a shell, children still end when their input does.
    reaper.on('error', () => undefined).unref();
    reaper.stdin?.on('error', () => undefined);
    if (reaper.stdin instanceof Socket) reaper.stdin.unref();
  }
  reaper.stdin?.write(`${[...watched].join(' ')}\n`);
}
