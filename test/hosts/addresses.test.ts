import { expect } from 'chai';
import { describe } from 'mocha';
import { WORKERS, distributeScripts, fromScripts, overSsh } from '../support/hosts/runs.ts';
import { onHosts, type Host, type TestBed } from '../support/hosts/test-bed.ts';

const THREE = '/opt/fixtures/three.yaml';
/** Lasts long enough for us to look at its ports. */
const SLOW = `${THREE} --set network.delayMs=300`;

async function expectBothWaysToPass(bed: TestBed, wrapper = '') {
  await distributeScripts(bed, THREE);
  await fromScripts(bed, wrapper).exits(0);
  await overSsh(bed, THREE, wrapper).exits(0);
}

async function listenAddressesOn(bed: TestBed, host: Host) {
  const table = await bed.asRoot(host, 'ss --no-header --listening --tcp --numeric sport != 22');
  return [...table.matchAll(/(\S+):\d+ /g)].map(([, ip]) => ip);
}

describe("the guide's steps", () => {
  onHosts('work with IPv4', expectBothWaysToPass, '4');
  onHosts('work with IPv6', expectBothWaysToPass, '6');
  onHosts('work with both IPv4 and IPv6', expectBothWaysToPass, '46');

  onHosts('work on a kernel without IPv6', async (bed) => {
    const wrapper = 'python3 /opt/fixtures/without-ipv6.py';
    await bed
      .on('beta', `${wrapper} node -e "net.createServer().listen(0, '::').unref()"`)
      .prints(/EAFNOSUPPORT/);
    await expectBothWaysToPass(bed, wrapper);
  });

  onHosts('work if each host resolves its own name to 127.0.1.1, as on Debian', async (bed) => {
    for (const host of ['alpha', ...WORKERS] as const)
      await bed.asRoot(host, `sed -i 's/.* ${host}$/127.0.1.1 ${host}/' /etc/hosts`);
    await expectBothWaysToPass(bed);
  });
});

for (const [how, start] of [
  ['over SSH', (bed: TestBed) => overSsh(bed, `${SLOW} --set nodes.ip=0.0.0.0`)],
  ['from a launch script', fromScripts],
] as const) {
  describe(`a node on 0.0.0.0 that starts ${how}`, () => {
    onHosts(
      'uses only IPv4 if the network has both versions',
      async (bed) => {
        await distributeScripts(bed, SLOW, '0.0.0.0');
        const run = start(bed);
        await run.prints(/starting the run/);
        expect(await listenAddressesOn(bed, 'beta')).to.deep.equal(['0.0.0.0']);
        await run.exits(0);
      },
      '46',
    );

    onHosts(
      'says what to change if the network has only IPv6',
      async (bed) => {
        await distributeScripts(bed, SLOW, '0.0.0.0');
        expect(await start(bed).exits(2)).to.match(/nodes\.ip to ::/);
      },
      '6',
    );
  });
}

describe('a master with an IP address', () => {
  onHosts(
    'opens ports only on that network',
    async (bed) => {
      const run = overSsh(bed, `${SLOW} --set master.ip=fd77::1`);
      await run.prints(/starting the run/);
      expect(await listenAddressesOn(bed, 'alpha')).to.deep.equal(['[fd77::1]']);
      expect(await listenAddressesOn(bed, 'beta')).to.deep.equal(['[fd77::2]']);
      await run.exits(0);
    },
    '46',
  );
});
