/** Runs each services page as one program, and compares every `js` block's output with the `text` block below it. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { blocksOf } from '../../support/documents.ts';
import { runModule } from '../../support/processes/module-run.ts';
import { read } from '../../support/repository.ts';

/** Printed after each snippet, so that we can split the program's output by snippet. */
const SEPARATOR = '--- end of snippet ---';

interface Snippet {
  readonly line: number;
  readonly code: string;
  /** The output that the page quotes. A snippet without a `text` block must print nothing. */
  readonly output: string;
}

function snippetsOf(page: string): Snippet[] {
  const blocks = blocksOf(page);
  return blocks.flatMap(({ language, line, code }, index) => {
    const next = blocks[index + 1];
    const output = next?.language === 'text' ? next.code : '';
    return language === 'js' ? [{ line, code, output }] : [];
  });
}

describe('the services documentation', () => {
  for (const page of ['docs/services.md', 'docs/services-api.md']) {
    it(`shows the real output of every snippet in ${page}`, async () => {
      const snippets = snippetsOf(page);
      expect(snippets.length).to.be.greaterThan(5);

      const program = snippets.map(({ code }) => `${code}\nconsole.log('${SEPARATOR}');\n`);
      const { code, stdout, stderr } = await runModule(program.join(''));
      expect({ code, stderr }).to.deep.equal({ code: 0, stderr: '' });

      const outputs = stdout.split(`${SEPARATOR}\n`);
      for (const [index, { line, output }] of snippets.entries())
        expect(outputs[index], `${page}:${line}`).to.equal(output);
    });
  }

  it('has an example that calls a service on three nodes', async () => {
    const { code, stdout, stderr } = await runModule(read('examples/services.mjs'));
    expect({ code, stderr }).to.deep.equal({ code: 0, stderr: '' });
    expect(stdout).to.include('errors: {}');
    expect(stdout.match(/: 3\b/g)).to.have.length(3);
  });

  it('has an example in which nodes agree despite a bad reading and a crash', async () => {
    const { code, stdout } = await runModule(read('examples/agree.mjs'));
    const lists = [...stdout.matchAll(/\[[^\]]*\]/g)].map(([list]): number[] => JSON.parse(list));
    expect({ code, answers: lists.map((list) => list.length) }).to.deep.equal({
      code: 0,
      answers: [7, 6],
    });
    for (const values of lists) {
      expect(Math.max(...values) - Math.min(...values)).to.be.at.most(0.01);
      for (const value of values) expect(value).to.be.within(20.8, 22.2);
    }
  });
});
