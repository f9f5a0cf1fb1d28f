/**
 * Ordinary JavaScript and Python code either behaves as it would outside Murmuration, or gets a warning or an
 * inconclusive verdict.
 */
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from 'chai';
import type { ExperimentInput } from '../../../pkg/config/experiment-input.ts';
import { explore, run, search } from '../../../pkg/lab/index.ts';
import { userCodeTimeouts } from '../../../pkg/user-code/sandbox/timeouts.ts';
import { expectMentions } from '../../support/facts.ts';
import { cpuSlowdownFactor } from '../../support/processes/crowding.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const newFolder = temporaryFolders();

/** Saves the files to a new folder, and returns an experiment that simulates their protocol for one second. */
function experimentWith(files: Record<string, string>, fields = {}): ExperimentInput {
  const folder = newFolder();
  copyFileSync(join(REPO_ROOT, 'examples/protocol/murmuration.py'), join(folder, 'murmuration.py'));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  const protocol = {
    ...('p.py' in files
      ? { program: ['python3', join(folder, 'p.py')] }
      : { file: join(folder, 'p.mjs') }),
    ...('checks.mjs' in files && { checks: join(folder, 'checks.mjs') }),
    forMs: 1000,
    f: 1,
  };
  return {
    experiment: 'protocol',
    engine: 'sim',
    seed: 1,
    nodes: { inputs: [1, 2, 3] },
    protocol,
    ...fields,
  };
}

const javascript = (code: string, fields = {}) => experimentWith({ 'p.mjs': code }, fields);
const python = (code: string, fields = {}) =>
  experimentWith({ 'p.py': `from murmuration import Node, run\n${code}\n` }, fields);

describe('an invariant', () => {
  for (const [electedAt, verdict] of [
    [400, 'pass'],
    [600, 'fail'],
    [5000, 'fail'],
  ] as const) {
    it(`gets the verdict "${verdict}" if it requires a leader by 500 ms and the election is set for ${electedAt} ms`, async () => {
      const result = await run(
        javascript(`export default {
        start: (node) => node.after(${electedAt}, 'elect'),
        timer(node) { node.state.leads = true; },
        invariants: { soon: ({ at, nodes }) => at < 500 || nodes.some(({ state }) => state.leads) },
      };`),
      );
      expect(result.verdict).to.equal(verdict);
    });
  }

  it("is retried on the handler's final state if it throws on a state that a crash left partially updated", async () => {
    const experiment = javascript(
      `export default {
      start(node) { node.broadcast(1); node.state.seen = []; }, message() {},
      invariants: { empty: ({ nodes }) => nodes.every(({ state }) => state.seen.length === 0) },
    };`,
      { faults: { plan: [{ node: 'n1', afterSends: 1 }] } },
    );
    expect([(await run(experiment)).verdict, explore(experiment).verdict]).to.deep.equal([
      'pass',
      'pass',
    ]);
  });

  it("doesn't see a Byzantine node's input in the model checker", () => {
    const code = `export default { start() {}, invariants: { honest: ({ inputs }) => Object.keys(inputs).join() } };`;
    const { violation } = explore(javascript(code, { faults: { liars: { nodes: ['n2'] } } }));
    expectMentions(violation?.text ?? '', 'n1,n3');
  });
});

describe("a name that isn't part of the protocol API", () => {
  for (const [parts, ...facts] of [
    ['start: (node) => node.n', 'node.n', 'node.ids.length'],
    ['start() {}, checks: { a: ({ nodes }) => nodes.every((it) => !it.alive) }', 'alive', 'dead'],
    ['start(node) { node.state.x = 1; }, invariants: { a: ({ nodes }) => !nodes[0].x }', 'state.x'],
    ['start() {}, invariants: { a: ({ time }) => !(time > 5) }', 'moment.at'],
    ['start() {}, always: { a: () => false }', 'always', 'invariants'],
    ['start() {}, invariants: { safety: { a: () => false } }', 'invariants.safety'],
    ['start(node) { node.leads = true; }, checks: { a: ({ nodes }) => !nodes[0].leads }', 'leads'],
    ['init() {}, message() {}', 'init', 'start'],
  ] as const) {
    it(`triggers a warning from run(), search(), and explore(): { ${parts} }`, async () => {
      const experiment = javascript(`export default { ${parts} };`);
      for (const { warnings = [] } of [
        await run(experiment),
        await search(experiment, { runs: 2 }),
        explore(experiment),
      ])
        expectMentions(warnings.join(), ...facts);
    });
  }

  it("triggers no warning if it's a user-defined helper, setting, or field", async () => {
    const { warnings, verdict } = await run(
      javascript(`export default {
      timeout: 5, rules: { a: () => 1 }, init() {},
      start(node) { this.init(this.rules.a()); node.cache ??= node.settings.size ?? node.state.size; },
    };`),
    );
    expect([verdict, warnings]).to.deep.equal(['pass', undefined]);
  });
});

describe('checking variables outside node.state, where "count" changes and "max" doesn\'t', () => {
  for (const [field, verdict] of [
    ['count', 'unknown'],
    ['max', 'pass'],
  ] as const) {
    const start = 'count = 0; max = 1; start() { this.count += 2; }';
    for (const [style, files] of Object.entries<Record<string, string>>({
      'an arrow function': {
        'p.mjs': `export default new (class { ${start} invariants = { a: () => this.${field} < 2 }; })();`,
      },
      'a bound method': {
        'p.mjs': `export default new (class { ${start} a() { return this.${field} < 2; } invariants = { a: this.a.bind(this) }; })();`,
      },
      'a checks file that imports the protocol': {
        'p.mjs': `export default new (class { ${start} })();`,
        'checks.mjs': `import p from './p.mjs'; export default { checks: { a: () => p.${field} < 2 } };`,
      },
      'a checks file that imports a shared module': {
        'lib.mjs': 'export let count = 0, max = 1; export const add = () => { count += 2; };',
        'p.mjs': "import { add } from './lib.mjs'; export default { start: add };",
        'checks.mjs': `import { ${field} } from './lib.mjs'; export default { checks: { a: () => ${field} < 2 } };`,
      },
    })) {
      it(`gives the verdict "${verdict}" if ${style} reads "${field}"`, async () => {
        const experiment = experimentWith(files);
        expect([(await run(experiment)).verdict, explore(experiment).verdict]).to.deep.equal([
          verdict,
          verdict,
        ]);
      });
    }

    it(`gives the verdict "${verdict}" if a Python check reads "${field}"`, async () => {
      const code = `class P(Node):\n  count, max = 0, 1\n  def start(self, saved): P.count += 2\nrun(P, {"a": lambda run: [] if P.${field} < 2 else ["high"]})`;
      expect((await run(python(code))).verdict).to.equal(verdict);
    });
  }
});

describe('a JavaScript protocol', () => {
  it('keeps its class names, and can use a shebang, standard globals, and packages', async () => {
    const { nodes } = await run<'protocol'>(
      experimentWith({
        'node_modules/salted/index.js':
          'const salt = Math.random(); export default () => [typeof salt, process.env.NODE_ENV];',
        'p.mjs': `#!/usr/bin/env node
        import salted from 'salted';
        class Leader { static MS = 5; ms = Leader.MS; }
        export default { start(node) {
          console.assert(true); console.table([1]);
          node.decide([new Leader().constructor.name, new TextDecoder().decode(new TextEncoder().encode('é')), btoa('a'), ...salted()]);
        } };`,
      }) as ExperimentInput<'protocol'>,
    );
    expect(nodes[0]?.decision).to.deep.equal(['Leader', 'é', 'YQ==', 'number', 'development']);
  });
});

describe('a Python protocol', () => {
  it('starts each run with fresh class attributes and imported globals', async () => {
    const experiment = experimentWith({
      'lib.py': 'seen = []',
      'p.py':
        'import lib\nfrom murmuration import Node, run\nclass P(Node):\n  heard = []\n  def start(self, saved):\n    assert self.heard + lib.seen == []\n    self.heard.append(1); lib.seen.append(1)\ntry: run(P)\nfinally: lib.seen.append(2)',
    });
    for (const seed of [1, 2, 3])
      expect((await run(experiment, { seed })).verdict).to.equal('pass');
  });

  it('reports its state as of the crash when it crashes in the middle of a handler', async () => {
    const code =
      'class P(Node):\n  def start(self, saved):\n    self.x = 1; self.broadcast(0); self.x = 2\nrun(P)';
    const result = await run(python(code, { faults: { plan: [{ node: 'n1', afterSends: 1 }] } }));
    expect(result).to.nested.include({ 'nodes[0].state.x': 1, 'nodes[1].state.x': 2 });
  });

  it("reports the line of an infinite loop, and doesn't wait for the timeout again on a rerun", async () => {
    const usual = { ...userCodeTimeouts };
    Object.assign(userCodeTimeouts, { answerMs: 1000 * cpuSlowdownFactor(), load: Infinity });
    try {
      const experiment = python(
        'class P(Node):\n  def start(self, saved):\n    while True: pass\nrun(P)',
      );
      expectMentions((await run(experiment)).summary ?? '', 'p.py:4');
      userCodeTimeouts.answerMs = Infinity;
      expectMentions((await run(experiment)).summary ?? '', 'p.py:4');
    } finally {
      Object.assign(userCodeTimeouts, usual);
    }
  });
});
