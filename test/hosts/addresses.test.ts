import { expect } from 'chai';
import { describe } from 'mocha';
import { RUN, WORKERS, distributeScripts, fromScripts, overSsh } from '../support/hosts/runs.ts';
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

describe('traffic between hosts', () => {
  onHosts(
    "is encrypted when a run's config.yaml from loopback is run on other hosts",
    async (bed) => {
      await bed.on('alpha', `${RUN} ${THREE} --out first`).exits();
      await overSsh(bed, 'first/config.yaml --out second').exits();
      await bed.on('alpha', 'grep "mode: tls" second/config.yaml').exits();
      const refusal = await overSsh(bed, 'first/config.yaml --set security.mode=auth').exits(65);
      expect(refusal).to.include('security.mode=tls');
    },
  );

  onHosts("isn't sent in plaintext by a node that listens only on loopback", async (bed) => {
    const listener = bed.on(
      'beta',
      `node -e "net.createServer((it) => it.on('data', () => console.log('data')).on('close', () => process.exit())).listen(7400, () => console.log('ready'))"`,
    );
    await listener.prints(/ready/);
    const caller = bed.on(
      'alpha',
      `cp /opt/fixtures/member.mjs .; node member.mjs '{"ip": "127.0.0.1"}'`,
    );
    caller.child.stdin!.write('send beta hello\n');
    expect(await caller.exits(1)).to.include('security.mode to tls');
    expect(await listener.exits()).to.not.include('data');
  });
});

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
