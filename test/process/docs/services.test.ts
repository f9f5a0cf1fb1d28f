/**
 * Runs the example in the services reference, and the programs that the services pages link to. `manual.test.ts` checks
 * the commands in the services guide.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { blocksOf } from '../../support/documents.ts';
import { Reader } from '../../support/manual/reader.ts';
import { freePorts } from '../../support/network/ports.ts';
import { runModule } from '../../support/processes/module-run.ts';
import { read } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

describe('the services documentation', () => {
  const folder = temporaryFolders();

  it('shows the real output of four sensor.mjs processes that agree on a value', async () => {
    const ports = await freePorts(4);
    const blocks = blocksOf('docs/guides/services.md');
    const [program = '', script = '', output] = blocks
      .slice(blocks.findIndex(({ file }) => file === 'sensor.mjs'))
      .map(({ code }) => code.replaceAll(/740([1-4])/g, (_, n) => String(ports[n - 1])));
    const clone = folder();
    const reader = new Reader(clone);
    writeFileSync(join(clone, 'sensor.mjs'), program);
    expect(await reader.run(script)).to.deep.equal({ code: 0, output });
  });

  it('shows the real output of the serialization example', async () => {
    const blocks = blocksOf('docs/reference/services.md');
    expect(blocks.map(({ language }) => language)).to.deep.equal(['js', 'text']);
    const [program = '', output] = blocks.map(({ code }) => code);
    const { code, stdout, stderr } = await runModule(program);
    expect({ code, stdout, stderr }).to.deep.equal({ code: 0, stdout: output, stderr: '' });
  });

  it('has a tour example (services-tour.mjs) that runs and prints the expected output', async () => {
    const { code, stdout, stderr } = await runModule(read('examples/services-tour.mjs'));
    expect({ code, stderr }).to.deep.equal({ code: 0, stderr: '' });
    expect(stdout.trimEnd().split('\n')).to.deep.equal([
      '4 workers are running',
      'Units: celsius, celsius, celsius, celsius',
      'The stub was called 4 times',
      "It's about 21 degrees",
      '3 workers are running',
      "It's about 21 degrees",
    ]);
  });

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
