import { expect } from 'chai';
import { beforeEach, describe, it } from 'mocha';
import type { NodeId } from '../../../../pkg/core/ids.ts';
import { Heartbeat } from '../../../../pkg/lab/master/heartbeat.ts';
import { FakeClock, ids } from '../../../support/fakes.ts';

const [N1, N2] = ids('n1', 'n2');

describe('Heartbeat', () => {
  let watched: NodeId[];
  let silent: string[];
  let missed: string[];
  let answers: Map<NodeId, (answered: boolean) => void>;
  let heartbeat: Heartbeat;
  let clock: FakeClock;

  beforeEach(() => {
    watched = ids('n1', 'n2');
    silent = [];
    missed = [];
    answers = new Map();
    clock = new FakeClock();
    heartbeat = new Heartbeat({
      clock,
      watched: () => watched,
      ping: (id) =>
        new Promise((resolve) => {
          answers.set(id, resolve);
        }),
      onSilent: (id, ms) => {
        silent.push(`${id} ${ms}`);
        watched = watched.filter((each) => each !== id);
      },
      onUnreachable: (id, ms, isBack) => missed.push(`${id} ${ms} ${isBack ? 'back' : 'gone'}`),
    });
    heartbeat.begin();
  });

  /** @param answering The nodes that respond to each heartbeat. */
  async function beat(times: number, ...answering: readonly (NodeId | undefined)[]): Promise<void> {
    for (let i = 0; i < times; i++) {
      clock.advance(1000);
      for (const [id, answer] of answers) if (answering.includes(id)) answer(true);
      await Promise.resolve();
    }
  }

  it("reports a node after it's been unresponsive for 15 s, and doesn't report it again", async () => {
    await beat(15, N1);
    expect(silent).to.deep.equal([]);
    await beat(20, N1);
    expect(silent).to.deep.equal(['n2 15000']);
  });

  it("resets a node's timeout after a scheduled pause", async () => {
    await beat(10, N1);
    watched = ids('n1');
    await beat(30, N1);
    watched = ids('n1', 'n2');
    await beat(10, N1);
    await beat(30, N1, N2);
    expect(silent).to.deep.equal([]);
  });

  it('extends the timeout when responses have been slow', async () => {
    await beat(10);
    await beat(1, N1, N2);
    await beat(39, N1);
    expect(silent).to.deep.equal([]);
    await beat(5, N1);
    expect(silent).to.deep.equal(['n2 40000']);
  });

  it('reports an outage when the node recovers or the run ends', async () => {
    await beat(3, N1);
    await beat(1, N1, N2);
    expect(missed).to.deep.equal(['n2 5000 back']);
    await beat(2, N1, N2);
    await beat(3, N1);
    heartbeat.end();
    expect(missed).to.deep.equal(['n2 5000 back', 'n2 4000 gone']);
  });

  it('pings again when a ping is lost to a broken link', async () => {
    clock.advance(1000);
    answers.get(N2!)?.(false);
    await Promise.resolve();
    await beat(20, N1, N2);
    expect(silent).to.deep.equal([]);
  });
});
