import { expect } from 'chai';
import { describe, it } from 'mocha';
import { runModule } from '../../support/processes/module-run.ts';
import { read } from '../../support/repository.ts';

/** Printed after each block, so that what each has printed can be told apart. */
const CUT = '--- end of block ---';

/** A block of code, and what the page says that it prints. */
interface Block {
  readonly code: string;
  readonly printed: string;
}

function blocksOf(document: string): Block[] {
  const found = read(document).matchAll(/^```js\n([^]*?)^```\n(?:\n```text\n([^]*?)^```\n)?/gm);
  return [...found].map(([, code = '', printed = '']) => ({ code, printed }));
}

function flat(text: string): string {
  return text.replaceAll(/\s+/g, ' ').trim();
}

/** `…` stands for anything within a line, and how an object is broken into lines is no matter. */
function matches(printed: string, expected: string): boolean {
  const escaped = flat(expected).replaceAll(/[.*+?^${}()|[\]\\]/g, String.raw`\$&`);
  return new RegExp(`^${escaped.replaceAll('…', '.+?')}$`).test(flat(printed));
}

/** A block that begins with an import begins a program; those after it continue it. */
function programsOf(blocks: readonly Block[]): Block[][] {
  const programs: Block[][] = [];
  for (const block of blocks) {
    if (block.code.startsWith('import ')) programs.push([]);
    programs.at(-1)?.push(block);
  }
  return programs;
}

describe('the page on services', () => {
  const blocks = blocksOf('docs/services.md');
  const programs = programsOf(blocks);

  it('has a running example for every topic', () => {
    expect(blocks.length).to.be.greaterThan(10);
    expect(matches('a 7 c\n', 'a … c')).to.equal(true);
    expect(matches('a 7 d\n', 'a … c')).to.equal(false);
  });

  for (const [number, program] of programs.entries()) {
    it(`prints what it says: program ${number + 1}`, async () => {
      const text = program.map(({ code }) => `${code}\nconsole.log('${CUT}');\n`).join('');
      const { code, stdout, stderr } = await runModule(text);
      expect({ code, stderr }).to.deep.equal({ code: 0, stderr: '' });
      const parts = stdout.split(`${CUT}\n`);
      for (const [index, { code: source, printed }] of program.entries()) {
        const part = parts[index] ?? '';
        const told = `${source}\nprinted\n${part}\nand not\n${printed}`;
        expect(matches(part, printed), told).to.equal(true);
      }
    });
  }

  it('has an example in which processes agree, despite a wrong reading and a kill', async () => {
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

  it('begins with the example', () => {
    const example = read('examples/services.mjs').replace(/^\/\/.*\n/, '');
    expect(programs[0]?.map(({ code }) => code)).to.deep.equal([example]);
  });
});
