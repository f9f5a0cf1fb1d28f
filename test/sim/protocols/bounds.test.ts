/** When a custom protocol exceeds a limit, Murmuration reports a protocol error instead of hanging or ignoring it. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { userCodeTimeouts } from '../../../pkg/user-code/sandbox/timeouts.ts';
import { expectMentions, type Mention } from '../../support/facts.ts';
import { protocolRunner, checkVerdictText } from '../../support/experiments/own-protocol.ts';

const MISTAKES: Readonly<
  Record<string, { readonly code: string; readonly tells: readonly Mention[] }>
> = {
  'a zero-delay timer that keeps rescheduling itself': {
    code: `export default { start: (node) => node.after(0, 'again'), timer: (node) => node.after(0, 'again') };`,
    tells: ['again'],
  },
  'endless log messages in one step': {
    code: `export default { start(node) { for (;;) node.log('more'); } };`,
    tells: ['mine.mjs:1', 'start', 100_000],
  },
  'a message that exceeds the frame size limit': {
    code: `export default { start(node) { node.broadcast('x'.repeat(20e6)); } };`,
    tells: ['mine.mjs:1', 'network.frameBytesMax', 16_777_216],
  },
  "a delay that's a string": {
    code: `export default { start(node) { node.after('10', 'x'); } };`,
    tells: ['node.after', '"10"'],
  },
  'a response to an undefined request': {
    code: `export default { start(node) { node.answer(undefined, 1); } };`,
    tells: ['node.answer', 'undefined'],
  },
};

const ECHO = (answer: string): string => `#!/usr/bin/env python3
import json, sys
sys.stdin.reconfigure(encoding="utf-8"); sys.stdout.reconfigure(encoding="utf-8")
for line in sys.stdin:
    event = json.loads(line)["event"]
    effects = []
    if event["kind"] == "init": me = event
${answer}
    print(json.dumps({"effects": effects}, ensure_ascii=False), flush=True)
`;

describe('error detection for custom protocols', () => {
  const simulate = protocolRunner();

  for (const [what, { code, tells }] of Object.entries(MISTAKES)) {
    it(`reports ${what}`, async () => {
      const said = checkVerdictText(await simulate(code), 'no-errors');
      expect(said).to.match(/^fail/);
      expectMentions(said, ...tells);
    });
  }

  it("doesn't fail or stall a run when a restart discards a pending request", async () => {
    const code = `export default {
      request: (node, { id }) => node.after(30, String(id)),
      timer: (node, id) => node.answer(Number(id), true),
    };`;
    const result = await simulate(code, {
      protocol: { f: 1, requests: [{ atMs: 40, node: 'n2', name: 'add' }] },
      faults: { schedule: [{ fault: 'restart', nodes: ['n2'], atMs: 50, forMs: 20 }] },
    });
    expect(result.verdict).to.equal('pass');
    expect(result.timing.runMs).to.be.below(1000);
  });

  it('reports linearizability as inconclusive, with the request count, when no request gets a response', async () => {
    const requests = [{ atMs: 10, node: 'n1', name: 'read', args: { key: 'a' } }];
    const code = 'export default { request() {} };';
    const said = checkVerdictText(
      await simulate(code, { protocol: { forMs: 100, requests } }),
      'linearizable',
    );
    expect(said).to.match(/^unknown/);
    expectMentions(said, 1);
  });
});

describe('a program in another language', () => {
  const simulate = protocolRunner();

  it('can send long non-ASCII strings and write thousands of log lines', async () => {
    const code = ECHO(`    elif event["kind"] == "start":
        for i in range(3000): print("looking at €", i, file=sys.stderr)
        if me["self"] == "n1": effects = [{"send": "n2", "message": "€" * 100000}, {"decide": 0}]
    elif event["kind"] == "message": effects = [{"decide": event["message"] == "€" * 100000}]`);
    const result = await simulate(code, { nodes: { count: 2 } });
    expect(result.nodes.map(({ decision }) => decision)).to.deep.equal([0, true]);
    expect(result.verdict).to.equal('pass');
  });

  it('fails with an error that names a misspelled field', async () => {
    const code = ECHO(
      `    elif event["kind"] == "start": effects = [{"send": me["peers"][0], "mesage": 1}]`,
    );
    const said = checkVerdictText(await simulate(code, { nodes: { count: 2 } }), 'no-errors');
    expect(said).to.match(/^fail/);
    expectMentions(said, 'message', 'mesage');
  });

  for (const [what, load, verdict] of [
    ['fails the run on an idle machine', Infinity, 'fail'],
    ['makes the run inconclusive on a busy machine', -1, 'unknown'],
  ] as const) {
    it(`${what} if it stops responding`, async () => {
      const before = { ...userCodeTimeouts };
      Object.assign(userCodeTimeouts, { answerMs: 400, load });
      try {
        const code = ECHO(`    elif event["kind"] == "start":
        import time
        time.sleep(60)`);
        const result = await simulate(code, { nodes: { count: 1 }, protocol: { twice: false } });
        expect(checkVerdictText(result, 'no-errors')).to.match(new RegExp(`^${verdict}`));
        expect(result.verdict).to.equal(verdict);
      } finally {
        Object.assign(userCodeTimeouts, before);
      }
    });
  }
});
