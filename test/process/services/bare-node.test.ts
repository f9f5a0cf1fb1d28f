/** A standalone node that's started by hand for other programs to use: `node cmd/node.js` without an experiment. */
import { writeFileSync } from 'node:fs';
import { expect } from 'chai';
import { after, describe, it } from 'mocha';
import { createDistribution } from '../../../pkg/index.ts';
import { expectMentions } from '../../support/facts.ts';
import { inProcessCommands, interruptInProcess } from '../../support/processes/in-process.ts';
import { ProcessWorkspace } from '../../support/processes/lab-process.ts';

const HERE = { ip: '127.0.0.1', port: 0 };
const ADDRESS = /127\.0\.0\.1:\d{2,}/;

describe('a standalone node', () => {
  const bench = new ProcessWorkspace();
  after(() => bench.clear());
  const here = inProcessCommands();

  it('listens on the address given in --config', async () => {
    const secret = bench.path('secret');
    writeFileSync(secret, 'known to nobody else\n');
    const node = here('node', ['--config', JSON.stringify(HERE), '--secret-file', secret]);
    await node.said(ADDRESS);
    interruptInProcess();
    expect(await node.end(), node.transcript()).to.include({ code: 0 });
  });

  it('lets --port override --config, and exposes the "distribution" global to onStart', async () => {
    const { util } = createDistribution({ ...HERE, port: 1 });
    const onStart = util.deserialize(
      JSON.stringify({
        $: 'function',
        v: "() => distribution.local.status.get('ip').then((ip) => console.log('I am at', ip))",
      }),
    );
    const config = util.serialize({ ...HERE, port: 1, onStart });
    const node = bench.lab('node', [`--config=${config}`, '--port', '0']);
    await node.said(ADDRESS);
    await node.said(/I am at 127\.0\.0\.1/);
    node.kill('SIGTERM');
    expect(await node.end(), node.transcript()).to.include({ code: 0 });
  });

  it('exits with 64 and suggests --port when no port is given', async () => {
    const node = here('node', ['--config', '{"ip":"127.0.0.1"}']);
    expect(await node.end()).to.include({ code: 64 });
    expectMentions(node.stderr, '--port');
  });
});
