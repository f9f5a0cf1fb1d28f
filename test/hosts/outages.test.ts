import { expect } from 'chai';
import { describe } from 'mocha';
import { WORKERS, overSsh } from '../support/hosts/runs.ts';
import { onHosts, type TestBed } from '../support/hosts/test-bed.ts';

const CONFIG = '/opt/murmuration/config.yaml --seed 7';
/** Leaves time for an outage, and leaves all of the fault limit for it. */
const SLOW = `${CONFIG} --set network.delayMs=200 --set faults.crash.probability=0`;

/** Lists the nodes that have a record of some kind, or that the master wrote one about. */
async function nodesWith(bed: TestBed, wanted: string) {
  const trace = await bed.on('alpha', 'cat runs/latest/trace.jsonl').exits();
  const records = trace
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  return records.filter(({ kind }) => kind === wanted).map(({ id, node }) => id ?? node);
}

describe('config.yaml over SSH', () => {
  onHosts('passes with 5% packet loss, and leaves nothing on the hosts', async (bed) => {
    for (const host of WORKERS) await bed.lose(host, 5);
    await overSsh(bed, CONFIG).exits(0);
    expect(await bed.asRoot('beta', 'nft list ruleset')).to.match(/packets [1-9]/);
    for (const host of WORKERS) await bed.waitFor(host, '! pgrep ^node && [ -z "$(ls -A /tmp)" ]');
  });

  onHosts('loses no node to a partition that heals', async (bed) => {
    const run = overSsh(bed, SLOW);
    await run.prints(/starting the run/);
    await bed.apply('unplug', 'gamma');
    // TCP gets to its fourth retransmission after about three seconds.
    await bed.waitFor('alpha', "ss --tcp --info | grep -q 'backoff:[4-9]'");
    await bed.apply('plug_in', 'gamma');
    await run.exits(0);
    expect(await nodesWith(bed, 'unreachable')).to.include.members(['n2', 'n5']);
    expect(await nodesWith(bed, 'decide')).to.have.length(7);
  });

  onHosts('counts the nodes of a host that vanishes as crashed', async (bed) => {
    const run = overSsh(bed, SLOW);
    await run.prints(/starting the run/);
    await bed.apply('power_off', 'gamma');
    await run.exits(0);
    expect(await nodesWith(bed, 'gone')).to.have.members(['n2', 'n5']);
    expect(await nodesWith(bed, 'decide')).to.have.length(5);
  });
});

describe('the test bed', () => {
  onHosts(
    'gives a host no route beyond its own network',
    async (bed) => {
      const routes = await bed.asRoot('beta', 'ip -4 route; ip -6 route');
      expect(routes.match(/^\S+/gm)).to.have.members(['10.77.0.0/24', 'fd77::/64', 'fe80::/64']);
    },
    '46',
  );
});
