/** Each protocol here is broken, and has a check that can't see it as written. None of them may pass. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { explore, run, search } from '../../../pkg/lab/index.ts';
import { protocolExperiments } from '../../support/experiments/protocol-files.ts';
import { inlineProtocols } from '../../support/experiments/inline-protocol.ts';
import { expectMentions } from '../../support/facts.ts';

const { javascript, python, experimentWith } = protocolExperiments();
const inline = inlineProtocols();

const SELFISH = 'start: (node) => node.decide(node.input)';
const agreement = (field: string) =>
  `{ agreement: ({ nodes }) => new Set(nodes.map((node) => node.${field})).size === 1 }`;
const SELFISH_PY = `
class Selfish(Node):
    def start(self, saved=None): self.decide(self.input)
def agreement(run):
    assert len({node["decision"] for node in run["nodes"]}) == 1
run(Selfish, checks={"agreement": agreement})`;

async function verdictsOf(code: string) {
  const experiment = inline(code, { nodes: { inputs: [1, 2] } });
  const searched = await search(experiment, { runs: 2, jobs: 1, shrink: false });
  return [(await run(experiment)).verdict, searched.verdict, explore(experiment).verdict];
}

const voting = (other: string) =>
  python(`
from dataclasses import dataclass
@dataclass(frozen=True)
class Commit: id: int
@dataclass(frozen=True)
class Abort: id: int
class Voter(Node):
    def start(self, saved=None): self.vote = Commit(7) if self.input == 1 else ${other}(7)
def agreement(run):
    votes = [node["state"]["vote"] for node in run["nodes"]]
    assert all(vote == votes[0] for vote in votes)
run(Voter, checks={"agreement": agreement})`);

const reading = (field: string) =>
  run(python(SELFISH_PY.replace('node["decision"]', `node.get("${field}")`)));

describe("a check that didn't work", () => {
  for (const [verdict, what, code] of [
    ['fail', 'works', `export default { ${SELFISH}, checks: ${agreement('decision')} };`],
    [
      'unknown',
      'is exported beside the protocol',
      `export default { ${SELFISH} }; export const checks = ${agreement('decision')};`,
    ],
    [
      'unknown',
      'is exported under a similar name',
      `export default { ${SELFISH} }; export const invariant = ${agreement('decision')};`,
    ],
    [
      'unknown',
      'is hidden by the default export',
      `export default { ${SELFISH}, checks: { a: () => true } }; export const checks = ${agreement('decision')};`,
    ],
    [
      'unknown',
      "reads a field that doesn't exist",
      `export default { ${SELFISH}, checks: ${agreement('value')} };`,
    ],
    [
      'pass',
      'only reads an optional part of the state',
      `export default { ${SELFISH}, checks: ${agreement('state.leader')} };`,
    ],
  ] as const)
    it(`gives "${verdict}" in a run, a search, and the model checker if it ${what}`, async () => {
      expect(await verdictsOf(code)).to.deep.equal([verdict, verdict, verdict]);
    });

  it("runs a program's checks beside those of a checks file, unless they're turned off", async () => {
    const experiment = experimentWith({
      'p.py': `from murmuration import Node, run${SELFISH_PY}`,
      'checks.mjs': 'export default { checks: { other: () => true } };',
    });
    expect((await run(experiment)).verdict).to.equal('fail');
    expect((await run(experiment, { set: { 'protocol.programChecks': false } })).verdict).to.equal(
      'pass',
    );
  });

  it('is inconclusive if a Python check gets a field that does not exist', async () => {
    expect((await reading('decison')).verdict).to.equal('unknown');
    expect((await reading('decision')).verdict).to.equal('fail');
  });

  it("doesn't pass if a Python program never passes its checks to run", async () => {
    const code = SELFISH_PY.replace(
      /run\(Selfish.*/,
      'checks = {"agreement": agreement}\nrun(Selfish)',
    );
    expectMentions((await run(python(code))).summary!, 'Nothing reads checks');
  });

  it('tells Python objects of different classes apart, even if their fields are equal', async () => {
    expect((await run(voting('Abort'))).verdict).to.equal('fail');
    expect((await run(voting('Commit'))).verdict).to.equal('pass');
  });

  it('is inconclusive if a Python check reads a closure that a handler changed', async () => {
    const result = await run(
      python(`
def main():
    errors = []
    class Noting(Node):
        def start(self, saved=None): errors.append("oops")
    def clean(run): assert not errors
    run(Noting, checks={"clean": clean})
main()`),
    );
    expect(result.verdict).to.equal('unknown');
    expectMentions(result.summary!, 'errors in main()');
  });
});

const write = (atMs: number, key: string) => ({
  atMs,
  node: 'n1',
  name: 'write',
  args: { key, value: 1 },
});
const ask = (atMs: number, node: string, name: string, key?: string) => ({
  atMs,
  node,
  name,
  args: { ...(key && { key }) },
});

describe('a store that also gets other requests', () => {
  /** Nothing is replicated, so the store is only correct if one node gets every request. */
  const STORE = `export default {
    state: () => ({ data: {} }),
    request(node, request) {
      const { name, args } = request;
      if (name === 'write') node.state.data[args.key] = args.value;
      if (name === 'delete') delete node.state.data[args.key];
      node.answer(request, name === 'read' ? (node.state.data[args.key] ?? null) : true);
    },
  };`;
  const store = (...requests: object[]) => inline(STORE, { protocol: { requests } });

  for (const [verdict, what, requests] of [
    [
      'fail',
      'a stale read comes before a status request',
      [write(10, 'a'), ask(50, 'n2', 'read', 'a'), ask(90, 'n1', 'status')],
    ],
    [
      'unknown',
      'a request without a key could explain a stale read',
      [write(10, 'a'), ask(50, 'n1', 'clear'), ask(90, 'n2', 'read', 'a')],
    ],
    [
      'pass',
      'every read is right',
      [write(10, 'a'), ask(50, 'n1', 'status'), ask(90, 'n1', 'read', 'a')],
    ],
  ] as const)
    it(`gives "${verdict}" if ${what}`, async () => {
      const { checks } = await run(store(...requests));
      expect(checks.find(({ name }) => name === 'linearizable')).to.include({ verdict });
    });

  it("doesn't pass in the model checker with a stale read", () => {
    const experiment = store(write(10, 'a'), ask(50, 'n2', 'read', 'a'), ask(90, 'n1', 'status'));
    expect(explore(experiment).verdict).to.equal('fail');
  });

  it('says which keys it skipped', async () => {
    const deleted = [
      write(10, 'gone'),
      ask(30, 'n1', 'delete', 'gone'),
      ask(50, 'n1', 'read', 'gone'),
    ];
    const result = await run(store(...deleted, write(70, 'a'), ask(90, 'n1', 'read', 'a')));
    expect(result.verdict).to.equal('pass');
    expectMentions(
      result.checks.find(({ name }) => name === 'linearizable')!.detail,
      'skipped',
      'gone',
    );
  });
});

describe('a node that crashes before it starts', () => {
  const faults = { schedule: [{ atMs: 0, fault: 'crash', nodes: ['n1'] }] };
  const experiments = {
    JavaScript: () =>
      javascript(
        `export default {
          state: ({ input }) => ({ own: input }),
          start() {},
          checks: { own: ({ nodes }) => nodes.map(({ state }) => state.own).join() === '1,2,3' },
        };`,
        { faults },
      ),
    Python: () =>
      python(
        `
class Own(Node):
    def __init__(self, event):
        super().__init__(event)
        self.own = self.input
    def start(self, saved=None): pass
def own(run): assert [node["state"]["own"] for node in run["nodes"]] == [1, 2, 3]
run(Own, checks={"own": own})`,
        { faults },
      ),
  };
  for (const [language, experiment] of Object.entries(experiments))
    for (const engine of ['sim', 'tcp'] as const)
      it(`has its initial state in ${language} (${engine})`, async () => {
        const result = await run(experiment(), { engine });
        expect(
          result.checks.find(({ name }) => name === 'own'),
          result.summary,
        ).to.include({ verdict: 'pass' });
      });
});
