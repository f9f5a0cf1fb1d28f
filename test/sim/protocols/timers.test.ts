/** A custom protocol's timers can have any name, even one that the simulated clients use for their own timers. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { expectMentions } from '../../support/facts.ts';
import { protocolRunner, checkVerdictText } from '../../support/experiments/own-protocol.ts';

const NAMES = ['request#0', 'request##0', 'request#x'];

/**
 * Both protocols set the timers in `NAMES`, plus one more that they cancel. On the second request, they report the list
 * of fired timers as their decision.
 */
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
  'an external program': `#!/usr/bin/env python3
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

describe('a protocol timer with an internal-looking name such as "request#0"', () => {
  const simulate = protocolRunner();

  for (const [what, code] of Object.entries(PROTOCOLS)) {
    it(`fires without interfering with requests: ${what}`, async () => {
      const requests = [50, 60].map((atMs) => ({ atMs, node: 'n1', name: 'ask' }));
      const result = await simulate(code, { nodes: { count: 1 }, protocol: { requests } });
      expect(result.nodes[0]?.decision).to.deep.equal(NAMES);
      expect(result.verdict).to.equal('pass');
    });
  }

  it('appears under its original name in error messages', async () => {
    const code = `export default { start: (node) => node.after(1, 'request#x'), timer() { throw 1; } };`;
    expectMentions(checkVerdictText(await simulate(code), 'no-errors'), 'request#x');
  });
});
