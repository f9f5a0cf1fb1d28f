import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { REPO_ROOT } from '../../support/repository.ts';

/**
 * Starts two nodes and counts their warnings. Each call uses a new child process, because a process warns only once.
 */
async function warningsFor(config: object, child?: object): Promise<number> {
  const program = `
    import { createDistribution } from 'murmuration';
    for (const _ of [1, 2]) {
      const distribution = createDistribution({ ip: '127.0.0.1', port: 0, ...${JSON.stringify(config)} });
      await distribution.node.start();
      const { local } = distribution;
      const child = ${JSON.stringify(child)};
      if (child) await local.status.spawn({ ip: '127.0.0.1', port: 0, ...child });
      await local.status.stop();
    }`;
  const args = ['--input-type=module', '-e', program];
  const { stderr } = await promisify(execFile)(process.execPath, args, { cwd: REPO_ROOT });
  return stderr.split('MURMURATION_UNENCRYPTED').length - 1;
}

describe('the warning about unencrypted traffic', () => {
  const listen = '0.0.0.0';

  it('appears once if a node, or a node that it spawns, listens on a non-loopback address @slow', async () => {
    expect(await warningsFor({ listen })).to.equal(1);
    expect(await warningsFor({}, { listen })).to.equal(1);
  });

  it("doesn't appear on a loopback address, or if the user sets a security mode explicitly @slow", async () => {
    expect(await warningsFor({})).to.equal(0);
    for (const mode of ['auth', 'tls'])
      expect(await warningsFor({ listen, security: { mode } }), mode).to.equal(0);
  });
});
