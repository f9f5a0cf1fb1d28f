/** Processes that replace each other at one address, with calls in flight and clocks that go backward. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { errorCode } from '../../../pkg/core/errors.ts';
import { pick } from '../../../pkg/core/random.ts';
import { forSeeds, longIf, quickOrLong } from '../../support/effort.ts';
import { groupOf, type Member } from '../../support/services/cluster.ts';
import { SimCluster } from '../../support/services/sim-cluster.ts';
import { memberOf } from '../../support/services/simulated.ts';

type Done = (error: unknown, value?: unknown) => void;

const DAY_MS = 86_400_000;

/** Advances virtual time by `ms`. It sets a timer, because the clock only advances to scheduled events. */
function wait(sim: SimCluster, ms: number): void {
  let isOver = false;
  sim.after(ms, () => (isOver = true));
  sim.until(() => isOver);
}

describe('a process that replaces another at the same address', () => {
  it('receives only responses to its own calls, and never serves an RPC meant for the previous process', () => {
    let [responses, staleCalls] = [0, 0];
    forSeeds(200, (seed, random) => {
      let aheadMs = DAY_MS;
      const sim = new SimCluster({ seed, membership: random.chance(0.5), aheadMs: () => aheadMs });
      const wrong: string[] = [];
      const stubs: { readonly owner: Member; readonly name: string; readonly call: Function }[] =
        [];
      let processes = 0;
      const boot = (port: number): Member => {
        const owner = memberOf(sim.start({ ip: '10.0.0.1', port }));
        const name = `process ${(processes += 1)}`;
        const echo = (text: string, done: Done) =>
          sim.after(random.uniform(0, 200), () => done(null, text));
        void owner.local.routes.put({ echo }, 'slow');
        // Send an RPC stub to the observer, which keeps it so that we can call it after this process is replaced.
        const stub = owner.createRPC((done) => (done as Done)(null, name));
        owner.local.comm.send(
          [stub],
          { node: observer.node, service: 'keeper', method: 'keep' },
          () => undefined,
        );
        keep.set(name, owner);
        return owner;
      };
      const observer = memberOf(sim.start({ ip: '10.0.0.1', port: 9 }));
      const keep = new Map<string, Member>();
      const keeper = {
        keep: (call: Function, done: Done) => {
          call((error: unknown, name: string) => {
            if (error === null) stubs.push({ owner: keep.get(name)!, name, call });
          });
          done(null);
        },
      };
      void observer.local.routes.put(keeper, 'keeper');
      const members = [1, 2, 3].map(boot);
      for (let step = 0; step < 80; step++) {
        wait(sim, random.uniform(0, 20));
        const i = random.integer(members.length);
        if (random.chance(0.15)) {
          sim.kill(members[i]!.node);
          aheadMs -= random.uniform(0, 60_000);
          wait(sim, 2);
          members[i] = boot(i + 1);
        } else if (stubs.length > 0 && random.chance(0.3)) {
          const { owner, name, call } = pick(stubs, random);
          if (!members.includes(owner)) staleCalls += 1;
          call((error: unknown, value: unknown) => {
            if (
              error === null ? value !== name : !/NO_RPC|UNREACHABLE|TIMEOUT/.test(errorCode(error))
            )
              wrong.push(`the function of ${name} gave ${String(error ?? value)}`);
          });
        } else {
          const remote = { node: pick(members, random).node, service: 'slow', method: 'echo' };
          members[i]!.local.comm.send([`call ${step}`], remote, (error, value) => {
            if (error === null) responses += 1;
            if (error === null && value !== `call ${step}`)
              wrong.push(`call ${step} got ${String(value)}`);
          });
        }
      }
      wait(sim, 1000);
      expect([...wrong, ...sim.errors]).to.deep.equal([]);
    });
    expect(responses).to.be.above(500);
    expect(staleCalls).to.be.above(50);
  });

  for (const [when, downMs] of [
    ['after an immediate restart', 2],
    ['after it was declared dead', 20_000],
    ['after its tombstone has expired', 1_500_000],
  ] as const) {
    longIf(downMs > 60_000)(
      `rejoins its groups and recovers their services ${when}, even if its clock went backward`,
      () => {
        forSeeds(downMs > 60_000 ? quickOrLong(1, 30) : 30, (seed, random) => {
          let clockMs = DAY_MS;
          // Each process boots with a clock reading that's no later than its predecessor's.
          const sim: SimCluster = new SimCluster({
            seed,
            membership: true,
            aheadMs: ({ port }) => (port === 3 ? clockMs - bootedAt : DAY_MS),
          });
          let bootedAt = 0;
          const boot = (port: number): Member => memberOf(sim.start({ ip: '10.0.0.1', port }));
          const [home, other, first] = [boot(1), boot(2), boot(3)];
          for (const { local } of [home, other])
            void local.groups.put('crew', groupOf([home, other, first]));
          wait(sim, 100);
          void home.group('crew')!.routes.put({ hello: () => 'hello' }, 'greeter');
          wait(sim, 3000);
          for (let restart = 0; restart < 2; restart++) {
            sim.kill(first.node);
            wait(sim, downMs);
            [bootedAt, clockMs] = [sim.now, clockMs - pick([0, 1, 60_000], random)];
            void boot(3).local.groups.put('home', groupOf([home]));
            wait(sim, 5000);
            const seen: unknown[] = [];
            for (const { local } of [home, other])
              local.groups.get('crew', (_, crew) => seen.push(Object.keys(crew ?? {}).length));
            const remote = { node: first.node, service: 'greeter', method: 'hello' };
            home.local.comm.send([], remote, (error, value) => seen.push(error ?? value));
            wait(sim, 100);
            expect(seen).to.deep.equal([3, 3, 'hello']);
          }
        });
      },
    );
  }
});
