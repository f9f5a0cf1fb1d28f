/**
 * A preload (`--import`) that sends its process SIGINT after the first line of output, and reports on stderr how much
 * CPU time the process then needed to exit. Unlike elapsed time, CPU time doesn't depend on the machine's load. To
 * cover the time that a process could spend waiting instead, its timeouts never expire, so such a process hangs.
 */
import { writeSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';
import { VirtualTimeouts } from '../virtual-timeouts.ts';

function interrupt(): void {
  const before = process.cpuUsage();
  process.once('exit', () => {
    const { user, system } = process.cpuUsage(before);
    writeSync(2, `CPU time after SIGINT: ${Math.round((user + system) / 1000)} ms\n`);
  });
  process.kill(process.pid, 'SIGINT');
}

if (isMainThread) {
  void VirtualTimeouts.during(() => new Promise(() => undefined));
  const { stdout } = process;
  const write = stdout.write.bind(stdout);
  stdout.write = (...args: unknown[]): boolean => {
    stdout.write = write;
    // Let the command start its work first.
    setImmediate(interrupt);
    return Reflect.apply(write, stdout, args);
  };
}
