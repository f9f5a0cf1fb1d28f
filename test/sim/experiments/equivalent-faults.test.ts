/** A verdict depends on what a fault does, and not on its name. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run } from '../../../pkg/lab/index.ts';
import type { ExperimentInput } from '../../../pkg/config/experiment-input.ts';

const nodes = { count: 5 };

const EXPERIMENTS = {
  'a failure detector': { experiment: 'gossip', nodes, membership: { detectMs: 3000 } },
  rumors: { experiment: 'gossip', nodes, gossip: { mode: 'reliable' } },
  'rumors in rounds': { experiment: 'gossip', nodes, gossip: { mode: 'push' } },
  averaging: { experiment: 'gossip', nodes, averaging: {} },
  broadcast: { experiment: 'broadcast', nodes, broadcast: { rate: 20, loadMs: 1500 } },
  agreement: {
    experiment: 'agreement',
    nodes,
    agreement: { model: 'async-crash', f: 2 },
    network: { delayMs: 100 },
  },
  'a custom protocol': {
    experiment: 'protocol',
    nodes: { count: 5, inputs: [1, 2, 3, 4, 5] },
    protocol: { file: 'examples/protocol/start.mjs', settings: { rounds: 5, within: 4 }, f: 2 },
    network: { delayMs: 100 },
  },
};

/** Each of these drops every message to and from n3. */
const ISOLATIONS = [
  { fault: 'partition', nodes: ['n3'] },
  { fault: 'loss', share: 1, nodes: ['n3'] },
  { fault: 'cut', edges: 1, nodes: ['n3'] },
  { fault: 'cut', edges: ['n3 <> n1', 'n3 <> n2', 'n3 <> n4', 'n3 <> n5'] },
];

async function verdictOf(experiment: object, fault: object, seed: number): Promise<string> {
  const input = { ...experiment, engine: 'sim', seed, faults: { schedule: [fault] } };
  return (await run(input as unknown as ExperimentInput)).verdict;
}

describe('faults that drop the same messages', () => {
  for (const [name, experiment] of Object.entries(EXPERIMENTS))
    for (const when of [
      { atMs: 0 },
      { atMs: 150 },
      { atMs: 0, forMs: 4000 },
      { atMs: 150, forMs: 300 },
    ])
      it(`get the same verdict in ${name}, with ${JSON.stringify(when)}`, async () => {
        const verdicts: string[] = [];
        for (const fault of ISOLATIONS)
          verdicts.push(await verdictOf(experiment, { ...fault, ...when }, 1));
        expect(verdicts).to.deep.equal(ISOLATIONS.map(() => verdicts[0]));
      });

  it("don't include 90% loss, which never fails a correct detector", async () => {
    const fault = { fault: 'loss', share: 0.9, nodes: ['n3'], atMs: 0 };
    for (let seed = 1; seed <= 10; seed++)
      expect(await verdictOf(EXPERIMENTS['a failure detector'], fault, seed)).not.to.equal('fail');
  });
});

const cut = (edges: string[]) =>
  verdictOf(EXPERIMENTS.agreement, { fault: 'cut', edges, atMs: 0 }, 1);

describe('a permanent cut in agreement', () => {
  it('counts one end of each edge toward f', async () => {
    expect(await cut(['n3 <> n1'])).to.equal('pass');
    const refusal = await cut(['n1 <> n2', 'n3 <> n4', 'n1 <> n5', 'n2 <> n5']).catch(
      (error: Error) => error.message,
    );
    expect(refusal).to.include('(3)');
  });
});
