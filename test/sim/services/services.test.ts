/** Runs the shared services suite in the simulator, along with tests for spawning nodes. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { errorCode } from '../../../pkg/core/errors.ts';
import { asLocalServices } from '../../../pkg/runtime/public-types.ts';
import { SimCluster } from '../../support/services/sim-cluster.ts';
import { SimulatedCluster } from '../../support/services/simulated.ts';
import { servicesSuite } from '../../support/services/services-suite.ts';

describe('services in the simulator', () => {
  servicesSuite((options) => new SimulatedCluster(options));

  it('boot at most eight nodes at once, and start the next as each one becomes ready', () => {
    const sim = new SimCluster({ seed: 1 });
    const ip = '10.0.0.1';
    const { status } = asLocalServices(sim.start({ ip, port: 0 }).local);
    const bootedAt: number[] = [];
    for (let i = 0; i < 20; i++) {
      status.spawn({ ip, port: 0 }, () => void bootedAt.push(sim.now));
    }
    expect(sim.until(() => bootedAt.length === 20)).to.equal(true);
    // A machine boots in 50 ms, plus up to 2 ms for messages, so a batch of eight should finish about every 50 ms.
    expect(bootedAt.map((at) => Math.floor(at / 50))).to.deep.equal(
      Array.from({ length: 20 }, (_, i) => 1 + Math.floor(i / 8)),
    );
  });

  it('spawn a node on another port when the first free port would give it a duplicate short ID', () => {
    const sim = new SimCluster({ seed: 1 });
    const ip = '10.0.0.1';
    const services = sim.start({ ip, port: 0 });
    const next = services.ports.self.port + 1;
    const taken = services.groups.sidOf({ ip, port: next });
    services.groups.put('all', { [taken]: { ip, port: 1 } });
    const { status } = asLocalServices(services.local);
    let answer: unknown;
    status.spawn({ ip, port: 0 }, (error, node) => (answer = error ?? node));
    expect(sim.until(() => answer !== undefined)).to.equal(true);
    expect(answer).to.deep.equal({ ip, port: next + 1 });
  });

  it('reject queued spawn() calls when the parent node shuts down', () => {
    const sim = new SimCluster({ seed: 1 });
    const ip = '10.0.0.1';
    const services = sim.start({ ip, port: 0 });
    const { status } = asLocalServices(services.local);
    const answers: string[] = [];
    for (let i = 0; i < 20; i++) {
      status.spawn({ ip, port: 0 }, (error) => {
        answers.push(error === null ? 'booted' : errorCode(error));
      });
    }
    sim.until(() => answers.length === 8);
    expect(new Set(answers)).to.deep.equal(new Set(['booted']));
    services.ports.stop();
    sim.until(() => false);
    // The eight spawns in progress never call back, and the four that were still queued are rejected.
    expect(answers.slice(8)).to.deep.equal(Array.from({ length: 4 }, () => 'ERR_SPAWN'));
  });
});
