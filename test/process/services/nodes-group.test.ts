/** The groups, status, and gossip services of a run's real processes. */
import { EventEmitter, once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { expect } from 'chai';
import { after, afterEach, describe, it } from 'mocha';
import { configOf } from '../../../pkg/config/load.ts';
import { nodeId } from '../../../pkg/core/ids.ts';
import { createDistribution } from '../../../pkg/index.ts';
import type { FaultControl } from '../../../pkg/lab/fault-runner.ts';
import { runExperiment } from '../../../pkg/lab/run.ts';
import { tcpEngine } from '../../../pkg/lab/tcp-engine.ts';
import { generateSecret } from '../../../pkg/runtime/secret.ts';
import { ProcessWorkspace, until } from '../../support/processes/lab-process.ts';

type Address = { ip: string; port: number };

const succeeds = (answer: Promise<unknown>) =>
  answer.then(
    () => true,
    () => false,
  );

describe("a run's nodes group", () => {
  const bench = new ProcessWorkspace();
  const cleanups: (() => Promise<unknown>)[] = [];
  afterEach(() => Promise.all(cleanups.splice(0).map((cleanUp) => cleanUp())));
  after(() => bench.clear());

  /** Starts a run that can't finish until the test heals its faults, because n1 gets no messages. */
  async function startCluster(count: number) {
    const [secret, events, stop] = [generateSecret(), new EventEmitter(), new AbortController()];
    const [listening, controlled] = [once(events, 'listening'), once(events, 'control')];
    const agreement = { f: (count - 1) / 2, stop: { after: 5 } };
    const experiment = {
      experiment: 'agreement',
      nodes: { count },
      agreement,
      network: { delayMs: 200 },
    };
    const report = runExperiment({
      config: configOf(experiment, { folder: '.' }),
      seed: 1,
      engine: tcpEngine({
        start: { by: 'master', logFolder: mkdtempSync(bench.path('logs')) },
        secret,
      }),
      signal: stop.signal,
      log: () => undefined,
      observe: (event) => events.emit(event.kind, event),
      control: (control) => {
        void hold(control);
        events.emit('control', control);
      },
    });
    const here = createDistribution({ ip: '127.0.0.1', port: 0, secret, membership: false });
    cleanups.push(async () => {
      stop.abort('the test ended');
      await Promise.all([report, here.local.status.stop()]);
    });
    await here.node.start();
    const [master] = (await listening) as [Address];
    const [faults] = (await controlled) as [FaultControl];

    // oxlint-disable-next-line typescript/no-explicit-any -- each method responds with a different type
    async function call({ ip, port }: Address, path: string, ...args: unknown[]): Promise<any> {
      const [gid, service, method] = path.split('.') as [string, string, string];
      return here.local.comm.send(args, { node: { ip, port }, gid, service, method });
    }
    const membersOf = (node: Address): Promise<Record<string, Address>> =>
      call(node, 'local.groups.get', 'nodes');
    const lists = async (node: Address, ids: string[]) =>
      Object.keys(await membersOf(node))
        .toSorted()
        .join() === ids.join();
    let rumors = 0;

    async function expectServices(...ids: string[]) {
      await until('the master to list the nodes', () => lists(master, ids));
      const members = await membersOf(master);
      const nodes = Object.values(members);
      for (const node of nodes) {
        await until('the setup', () => succeeds(call(node, 'local.status.get', 'round')));
        await until('a node to list the nodes', () => lists(node, ids));
      }
      for (const origin of [master, ...nodes]) {
        expect(await membersOf(origin)).to.deep.equal(members);
        const { values } = await call(origin, 'nodes.status.get', 'buffered');
        expect(values).to.have.keys(ids);
        const mark = `mark${rumors++}`;
        await call(origin, 'nodes.gossip.send', [mark, {}], { service: 'groups', method: 'put' });
        for (const node of nodes.filter((other) => other !== origin))
          await until('the rumor', () => succeeds(call(node, 'local.groups.get', mark)));
      }
    }
    return { master, faults, call, membersOf, expectServices, report };
  }

  it('serves every process across a crash and a restart', async () => {
    const { faults, expectServices, report } = await startCluster(3);
    await expectServices('n1', 'n2', 'n3');
    await faults.inject({ kind: 'restart' }, [nodeId('n1')]);
    await expectServices('n2', 'n3');
    await faults.heal();
    await hold(faults);
    await expectServices('n1', 'n2', 'n3');
    await faults.heal();
    expect((await report).result.verdict).to.equal('pass');
    // The new process also hears the rumors that the old one started, and must survive them.
    expect((await report).result.summary).to.include('across 3 nodes');
  });

  it("drops a crashed node, but doesn't let a caller change its members @slow", async () => {
    const { master, faults, call, membersOf, expectServices, report } = await startCluster(5);
    const before = await membersOf(master);
    await faults.inject({ kind: 'crash' }, [nodeId('n5')]);
    await expectServices('n1', 'n2', 'n3', 'n4');
    const changes = { del: [], rem: ['n3'], add: [before['n5']], put: [before] };
    for (const node of [master, before['n2']!]) {
      for (const [method, args] of Object.entries(changes)) {
        const error = await call(node, `local.groups.${method}`, 'nodes', ...args).catch((e) => e);
        expect(error.code, method).to.equal('ERR_RESERVED');
      }
      await call(node, 'local.groups.put', 'nodes', await membersOf(node));
    }
    await expectServices('n1', 'n2', 'n3', 'n4');
    await faults.heal();
    expect((await report).result.verdict).to.equal('pass');
  });
});

function hold(faults: FaultControl) {
  return faults.inject({ kind: 'partition', direction: 'both' }, [nodeId('n1')]);
}
