/**
 * One of four group members stops responding for 40 to 120 s, while the others keep sending large and small messages.
 */
import { expect } from 'chai';
import { describe } from 'mocha';
import { errorCode } from '../../../pkg/core/errors.ts';
import { millis } from '../../../pkg/core/ids.ts';
import { Random } from '../../../pkg/core/random.ts';
import { asGroupServices, asLocalServices } from '../../../pkg/runtime/public-types.ts';
import { longIf, quickOrLong } from '../../support/effort.ts';
import { SimCluster } from '../../support/services/sim-cluster.ts';

const ignore = (): void => undefined;
const OPTIONS = { f: 1, epsilon: 0.01 };
const HEAR = { service: 'ear', method: 'hear' };
const TIMEOUT_MS = 2000;

function runSilence(seed: number, how: 'pause' | 'swallow', membership: boolean): void {
  const random = Random.fromSeed(seed);
  const cluster = new SimCluster({ seed, membership });
  const wait = (ms: number): void => {
    let isOver = false;
    nodes[0]!.process.enqueue(() =>
      nodes[0]!.process.setTimer('test', millis(ms), () => (isOver = true)),
    );
    cluster.until(() => isOver);
  };
  const addresses = [0, 1, 2, 3].map((k) => ({ ip: '127.0.0.1', port: 7000 + k }));
  const nodes = addresses.map((address) => cluster.start(address));
  const heard = nodes.map((): unknown[] => []);
  for (const [k, node] of nodes.entries()) {
    asLocalServices(node.local).groups.put(
      'g',
      Object.fromEntries(addresses.entries()) as never,
      ignore,
    );
    node.routes.put('ear', { hear: (label: unknown) => heard[k]!.push(label) });
  }
  wait(3000);
  const group = (k: number) => asGroupServices(nodes[k]!.of('g'));
  const silent = addresses[3]!;
  cluster[how](silent);

  const silenceMs = random.uniform(40_000, 120_000);
  const began = cluster.now;
  const decisions: number[][] = [];
  const calls: { code: string; ms: number }[] = [];
  let sent = 0;
  for (; cluster.now < began + silenceMs; sent++) {
    const [k, round, calledAt] = [random.integer(3), decisions.push([]) - 1, cluster.now];
    const ballast = 'x'.repeat(random.float() < 0.05 ? 200_000 : 10);
    asLocalServices(nodes[k]!.local).comm.send(
      [`call ${calledAt - began}`, ballast],
      { node: silent, ...HEAR, timeoutMs: TIMEOUT_MS },
      (error) => calls.push({ code: errorCode(error), ms: cluster.now - calledAt }),
    );
    group(k).gossip.send([`news ${sent}`, ballast], HEAR, ignore);
    for (const member of [0, 1, 2])
      group(member).agreement.agree(`t/${round}`, member, OPTIONS, (error, value) =>
        decisions[round]!.push(error === null ? value : NaN),
      );
    if (sent === 20) group(0).routes.put({ get: () => 1 }, 'late', ignore);
    wait(random.uniform(100, 900));
  }
  wait(2 * TIMEOUT_MS);

  expect(calls).to.have.length(sent);
  expect(new Set(calls.map(({ code }) => code))).to.deep.equal(new Set(['ERR_TIMEOUT']));
  expect(Math.max(...calls.map(({ ms }) => ms))).to.be.below(TIMEOUT_MS + 500);
  for (const values of decisions) {
    expect(values).to.have.length(3);
    expect(Math.max(...values) - Math.min(...values)).to.be.at.most(OPTIONS.epsilon);
  }
  expect(heard.slice(0, 3).flat()).to.have.length(2 * sent);

  cluster.resume(silent);
  wait(40_000);
  // Once the link stalls, calls that time out must be dropped instead of piling up. Only calls from the first 10 s of
  // silence may still arrive.
  const stale = heard[3]!.map(String).filter((label) => label.startsWith('call'));
  expect(Math.max(0, ...stale.map((label) => Number(label.slice(5))))).to.be.at.most(10_001);
  let late: unknown;
  group(3).agreement.agree('t/0', 50, OPTIONS, (error, value) => (late = error ?? value));
  wait(TIMEOUT_MS);
  expect(late).to.be.closeTo(decisions[0]![0]!, OPTIONS.epsilon);
  // With membership off, nothing resends a dropped update, so skip the check in that case.
  if (membership || how === 'pause') expect(nodes[3]!.routes.get('late')).to.have.property('get');
  expect(cluster.errors).to.deep.equal([]);
}

describe('a silent member in the simulator', () => {
  for (const how of ['pause', 'swallow'] as const) {
    for (const membership of [true, false]) {
      longIf((how === 'pause') !== membership)(
        `affects only the calls sent to it, and catches up afterward (fault: ${how}, membership: ${membership})`,
        () => {
          for (let seed = 1; seed <= quickOrLong(1, 30); seed++) runSilence(seed, how, membership);
        },
      );
    }
  }
});
