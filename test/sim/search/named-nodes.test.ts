/** Shrinking keeps a node that the code singles out, because without it a check can fail for another reason. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run, search } from '../../../pkg/lab/index.ts';
import { protocolExperiments } from '../../support/experiments/protocol-files.ts';
import { longIf } from '../../support/effort.ts';

describe('shrinking the cluster', () => {
  const { experimentWith, javascript, python } = protocolExperiments();
  const nodes = { nodes: { count: 5 } };

  const failingWith = (line: string) =>
    javascript(
      `${line}\nexport default { start() {}, message() {}, checks: { never: () => false } };`,
      nodes,
    );

  async function shrunkIds(experiment: ReturnType<typeof javascript>) {
    const { failure } = await search(experiment, { runs: 1, jobs: 1 });
    const result = await run(failure!.experiment);
    expect(result.verdict).to.equal('fail');
    return result.experiment === 'protocol' ? result.nodes.map(({ id }) => id) : [];
  }

  for (const id of ['n1', 'n4']) {
    it(`keeps ${id} if JavaScript code names it`, async () => {
      const ids = await shrunkIds(failingWith(`export const INITIATOR = '${id}';`));
      expect(ids).to.include(id).and.have.length.below(5);
    });

    longIf(id === 'n1')(`keeps ${id} if Python code names it`, async () => {
      const code = `INITIATOR = "${id}"\nrun(Node, checks={"never": lambda run: False})`;
      expect(await shrunkIds(python(code, nodes)))
        .to.include(id)
        .and.have.length.below(5);
    });
  }

  for (const line of [
    "export const ROLES = { n4: 'initiator' };",
    "/* The initiator. */ export const ID = 'n4';",
    "export const roles = {\n  *initiators() { yield 'n4'; },\n};",
  ])
    it(`keeps the node in ${JSON.stringify(line)}`, async () => {
      expect(await shrunkIds(failingWith(line))).to.include('n4');
    });

  it('keeps a node that an imported JSON file names', async () => {
    const files = {
      'p.mjs': `import roles from './roles.json' with { type: 'json' };
        export default { start() {}, checks: { never: () => !roles } };`,
      'roles.json': '{"initiator": "n4"}',
    };
    expect(await shrunkIds(experimentWith(files, nodes))).to.include('n4');
  });

  it('ignores variables that are named like nodes', async () => {
    const line = 'export const sum = (n3, n4) => (n3 === n4 ? n3 : n4);';
    expect(await shrunkIds(failingWith(line))).to.deep.equal(await shrunkIds(failingWith('')));
  });

  it('ignores the nodes in a comment', async () => {
    expect(await shrunkIds(failingWith("// 'n1', 'n2', 'n3', 'n4', 'n5'"))).to.deep.equal(
      await shrunkIds(failingWith('')),
    );
  });
});
