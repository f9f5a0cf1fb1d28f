// An integration test with Mocha and Chai. Each test starts a master and five node processes, which connect over TCP.
//
//   npx mocha examples/cluster.test.mjs
//
// In your own project, copy this file and run `npm install --save-dev mocha chai` first. It's valid TypeScript too.
// In a clone, run a TypeScript test with `npm run test:one -- FILE`.
import { expect } from 'chai';
import { run } from 'murmuration/lab';

const inputs = [10, 20, 30, 40, 50];

describe('five nodes that tolerate two crashes', function () {
  // Starting processes can take longer than Mocha's default of two seconds.
  this.timeout(60_000);

  it('agree even though two nodes are killed', async () => {
    const { verdict, summary, nodes } = await run({
      experiment: 'agreement',
      engine: 'tcp',
      nodes: { inputs },
      agreement: { model: 'async-crash', rule: 'mean', f: 2, epsilon: 0.01 },
      faults: { schedule: [{ fault: 'crash', nodes: ['n1', 'n5'], atMs: 0 }] },
    });

    expect(verdict, summary).to.equal('pass');
    const survivors = nodes.filter(({ fate }) => fate === 'correct');
    expect(survivors.map(({ id }) => id)).to.deep.equal(['n2', 'n3', 'n4']);
    const decisions = survivors.map(({ decision }) => Number(decision));
    expect(Math.max(...decisions) - Math.min(...decisions)).to.be.at.most(0.01);
    for (const decision of decisions) expect(decision).to.be.within(10, 50);
  });

  it('lose only f nodes, even if every send can cause a crash', async () => {
    const { verdict, summary, nodes } = await run({
      experiment: 'agreement',
      engine: 'tcp',
      nodes: { inputs },
      agreement: { model: 'async-crash', rule: 'mean', f: 2, epsilon: 0.01 },
      faults: { crash: { probability: 1 } },
    });

    expect(verdict, summary).to.equal('pass');
    expect(nodes.filter(({ fate }) => fate === 'crashed')).to.have.lengthOf(2);
  });

  it('share groups, status, and gossip while the test crashes a node', async () => {
    const { verdict, summary } = await run(
      { experiment: 'agreement', nodes: { inputs }, agreement: { f: 2 } },
      {
        async during({ local, nodes, crash }) {
          expect(await local.groups.get('nodes')).to.have.keys('n1', 'n2', 'n3', 'n4', 'n5');
          // Gossip a call that creates an empty group on every node.
          await nodes.gossip.send(['blue', {}], { service: 'groups', method: 'put' }).delivered;
          expect((await nodes.groups.get('blue')).errors).to.deep.equal({});

          await crash('n2');
          expect((await nodes.status.get('round')).values).to.have.keys('n1', 'n3', 'n4', 'n5');
        },
      },
    );

    expect(verdict, summary).to.equal('pass');
  });
});
