/** Tests checks that read variables outside `node.state`. */
import { expect } from 'chai';
import { explore, run } from '../../../pkg/lab/index.ts';
import { protocolExperiments } from '../../support/experiments/protocol-files.ts';

const { experimentWith, python } = protocolExperiments();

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
