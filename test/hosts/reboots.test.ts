import { expect } from 'chai';
import { describe } from 'mocha';
import { onHosts, type Host, type HostProcess, type TestBed } from '../support/hosts/test-bed.ts';

const REJOIN_MS = 5000;

async function startMember(bed: TestBed, host: Host, settings = {}) {
  const member = bed.on(
    host,
    `cp /opt/fixtures/member.mjs .; node member.mjs '${JSON.stringify(settings)}'; exit`,
  );
  await member.prints(/listening/);
  return member;
}

function tell(member: HostProcess, command: string) {
  member.child.stdin!.write(`${command}\n`);
  return member.prints(new RegExp(`done: ${command}\n`), member.output.length);
}

async function startGroup(bed: TestBed) {
  const hosts = ['alpha', 'beta', 'gamma'] as const;
  const members = await Promise.all(hosts.map((host) => startMember(bed, host)));
  for (const member of members) {
    await tell(member, `join ${hosts.join(' ')}`);
    for (const host of hosts) await tell(member, `reach ${host}`);
  }
  return members as [HostProcess, HostProcess, HostProcess];
}

/** Keeps gamma off until alpha's next retransmission is 25 s away, and then starts a new member on it. */
async function powerCycle(bed: TestBed, whileOff?: () => Promise<void>) {
  // Without a fixed entry, ARP failures would shorten the backoff, which they can't do for a host behind a router.
  await bed.asRoot('alpha', 'ip neighbor replace 10.77.0.3 dev eth0 lladdr 02:77:00:00:00:03');
  await bed.apply('power_off', 'gamma');
  await whileOff?.();
  await bed.waitFor('alpha', "ss --tcp --info state established | grep -q 'backoff:[7-9]'");
  await bed.apply('boot', 'gamma');
  return startMember(bed, 'gamma');
}

async function durationOf(...tasks: readonly Promise<void>[]) {
  const start = performance.now();
  await Promise.all(tasks);
  return performance.now() - start;
}

const warningsOf = ({ output }: HostProcess) => output.match(/"level":"warn"|Warning/g) ?? [];

describe('a member that lost power', () => {
  onHosts(
    'reaches its peers within five seconds, with at most one warning from each',
    async (bed) => {
      const [alpha, beta] = await startGroup(bed);
      const gamma = await powerCycle(bed);
      expect(await durationOf(tell(gamma, 'reach alpha'), tell(gamma, 'reach beta'))).to.be.below(
        REJOIN_MS,
      );
      for (const member of [alpha, beta, gamma])
        expect(warningsOf(member), member.output).to.have.length.below(2);
    },
  );

  onHosts('rejoins its group within five seconds, even if it calls no one', async (bed) => {
    const [alpha, beta] = await startGroup(bed);
    const [gamma] = await Promise.all([
      powerCycle(bed),
      tell(alpha, 'count 2'),
      tell(beta, 'count 2'),
    ]);
    expect(await durationOf(tell(alpha, 'count 3'), tell(beta, 'count 3'))).to.be.below(REJOIN_MS);
    expect(warningsOf(gamma)).to.deep.equal([]);
  });

  onHosts('reaches a server that has never called it', async (bed) => {
    const [server, client] = [await startMember(bed, 'alpha'), await startMember(bed, 'gamma')];
    client.child.stdin!.write('send alpha hold\n');
    await server.prints(/got hold/);
    const rebooted = await powerCycle(bed, () => tell(server, 'release'));
    expect(await durationOf(tell(rebooted, 'reach alpha'))).to.be.below(REJOIN_MS);
  });
});

describe('a paused member', () => {
  onHosts('keeps its ID and its messages while a real duplicate tries to connect', async (bed) => {
    const [alpha, , gamma] = await startGroup(bed);
    await bed.on('gamma', 'pkill -STOP ^node').exits();
    const calls = [1, 2, 3].map((i) => tell(alpha, `send gamma ${i}`));
    const duplicate = await startMember(bed, 'delta', { ip: 'gamma', listen: '0.0.0.0' });
    duplicate.child.stdin!.write('reach alpha\n');
    await alpha.prints(/ERR_DUPLICATE_ID/);
    await bed.waitFor('alpha', "ss --tcp --info dst gamma | grep -qE 'lastrcv:[7-9][0-9]{3}'");
    await bed.on('gamma', 'pkill -CONT ^node').exits();
    await Promise.all(calls);
    expect(gamma.output.match(/got \d/g)).to.deep.equal(['got 1', 'got 2', 'got 3']);
    expect(alpha.output).not.to.include('got delta');
    expect(warningsOf(alpha), alpha.output).to.have.length(1);
    expect(warningsOf(gamma), gamma.output).to.deep.equal([]);
  });
});
