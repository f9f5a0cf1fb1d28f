/** The timers of a user's protocol may have any name, even that of a timer of the simulated clients. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { expectTold } from '../../support/facts.ts';
import { protocolRunner, saidBy } from '../../support/experiments/own-protocol.ts';

const NAMES = ['request#0', 'request##0', 'request#x'];

/** Both set these timers, set and cancel one more, and answer a request with the names of those that have fired. */
const PROTOCOLS = {
  handlers: `export default {
    state: () => ({ fired: [] }),
    start(node) {
      ${JSON.stringify(NAMES)}.forEach((name, i) => node.after(1 + i, name));
      node.after(9, 'request#1');
      node.cancel('request#1');
    },
    timer: (node, name) => node.state.fired.push(name),
    request(node, request) {
      if (request.id === 1) node.decide(node.state.fired);
      node.answer(request);
    },
  };`,
  'a program': `#!/usr/bin/env python3
import json, sys
for line in sys.stdin:
    event = json.loads(line)["event"]
    effects = []
    if event["kind"] == "start":
        fired = []
        effects = [{"after": 1 + i, "timer": name} for i, name in enumerate(${JSON.stringify(NAMES)})]
        effects += [{"after": 9, "timer": "request#1"}, {"cancel": "request#1"}]
    if event["kind"] == "timer": fired.append(event["timer"])
    if event["kind"] == "request":
        effects = ([{"decide": fired}] if event["id"] == 1 else []) + [{"answer": event["id"]}]
    print(json.dumps({"effects": effects}), flush=True)
`,
};

describe('a timer that is named like a request', () => {
  const simulate = protocolRunner();

  for (const [what, code] of Object.entries(PROTOCOLS)) {
    it(`fires, and leaves the requests alone: ${what}`, async () => {
      const requests = [50, 60].map((atMs) => ({ atMs, node: 'n1', name: 'ask' }));
      const result = await simulate(code, { nodes: { count: 1 }, protocol: { requests } });
      expect(result.nodes[0]?.decision).to.deep.equal(NAMES);
      expect(result.verdict).to.equal('pass');
    });
  }

  it('has its own name in an error', async () => {
    const code = `export default { start: (node) => node.after(1, 'request#x'), timer() { throw 1; } };`;
    expectTold(saidBy(await simulate(code), 'no-errors'), 'request#x');
  });
});
