/**
 * In a TCP trace, each "receive" record must have the same message ID as its "send" record, even though the sender and
 * receiver derive IDs independently by counting messages.
 */
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { fiveNodes, readTrace } from '../../support/processes/lab-process.ts';
import { expectReceivesMatchSends } from '../../support/network/links.ts';
import { tcpRun } from '../../support/processes/tcp-run.ts';
import { temporaryFolders } from '../../support/temporary.ts';

describe('message IDs over TCP', () => {
  const folder = temporaryFolders();

  it('link each "receive" record to its "send" record, despite node restarts and duplicated messages', async () => {
    const schedule = [
      { fault: 'restart', nodes: ['n1'], atMs: 50, forMs: 50 },
      { fault: 'restart', nodes: ['n2'], atMs: 60, forMs: 100 },
      { fault: 'pause', nodes: ['n3'], atMs: 40, forMs: 500 },
    ];
    const changes = {
      network: { delayMs: 60, duplicate: 0.3, loss: 0.1 },
      trace: { level: 'full' },
      faults: { schedule },
    };
    const out = join(folder(), 'run');
    const { verdict, cause } = await tcpRun(fiveNodes(changes), out);
    expect(verdict, cause).to.equal('pass');
    const records = readTrace(out);
    const back = records.filter(({ kind }) => kind === 'back').map(({ id }) => id);
    expect(back).to.have.members(['n1', 'n2']);
    expect(expectReceivesMatchSends(records).received).to.be.above(100);
  });
});
