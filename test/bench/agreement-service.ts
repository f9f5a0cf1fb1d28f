/**
 * Benchmarks `agreement.agree` across processes, without faults. The baseline is the cheapest way to give every member
 * all the values: each member calls `comm.send` on the group. Inputs are up to 10 apart, and epsilon is 0.01. f is the
 * largest integer that's less than a third of the group size.
 */
import { createDistribution } from '../../pkg/index.ts';
import type { GroupServices } from '../../pkg/services/api.ts';
import { alternate, comparison, type Benchmark, type Row } from './measure.ts';

declare const distribution: { readonly room: GroupServices };

type Way = 'agree' | 'gather';

const PAIRS = 3;
const MEASURE_MS = 1500;
const WIDTH = 64;

/** This service is sent to the members as source code. */
const member = {
  read: () => Math.random() * 10,
  /** Runs `count` instances, `width` at a time. */
  async run(way: Way, batch: number, count: number, width: number, f: number) {
    const { agreement, comm } = distribution.room;
    const one = (i: number): Promise<unknown> =>
      way === 'agree'
        ? agreement.agree(`${batch}/${i}`, this.read(), { f, epsilon: 0.01, timeoutMs: 60_000 })
        : comm.send([], { service: 'member', method: 'read', timeoutMs: 60_000 });
    let next = 0;
    const lane = async (): Promise<void> => {
      while (next < count) await one(next++);
    };
    await Promise.all(Array.from({ length: width }, lane));
    return true;
  },
};

export const agreementService: readonly Benchmark[] = [7, 16].map((n) => {
  const name = `services: agree, ${n} members`;
  return { name, run: () => measure(name, n) };
});

async function measure(name: string, n: number): Promise<Row[]> {
  const here = createDistribution<'room'>({ ip: '127.0.0.1', port: 0 });
  await here.node.start();
  await here.local.groups.put('room', {});
  const spawn = () => here.room.status.spawn({ ip: '127.0.0.1', port: 0 });
  await Promise.all(Array.from({ length: n }, spawn));
  await here.room.routes.put(member, 'member');
  let batch = 0;
  const perSecond = async (way: Way, width: number): Promise<number> => {
    const [start, count] = [performance.now(), width === 1 ? 10 : 4 * width];
    let done = 0;
    for (; performance.now() - start < MEASURE_MS; done += count) {
      const args = [way, batch++, count, width, Math.floor((n - 1) / 3)];
      const remote = { service: 'member', method: 'run', timeoutMs: 120_000 };
      const [error] = Object.values((await here.room.comm.send(args, remote)).errors);
      if (error !== undefined) throw error;
    }
    return (1000 * done) / (performance.now() - start);
  };
  const compare = (width: number) =>
    alternate(
      PAIRS,
      () => perSecond('agree', width),
      () => perSecond('gather', width),
    );
  try {
    await perSecond('agree', WIDTH);
    await perSecond('gather', WIDTH);
    return [
      comparison(`${name}, ${WIDTH} at once`, await compare(WIDTH), {
        show: (rate) => `${rate.toFixed(0)} /s`,
        target: { atLeast: 0.5 },
      }),
      comparison(`${name}, one at a time`, await compare(1), {
        show: (rate) => `${(1000 / rate).toFixed(1)} ms`,
      }),
    ];
  } finally {
    await here.room.status.stop();
  }
}
