/** In a clone, stack traces name the TypeScript files if source maps are enabled. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect } from 'chai';
import { afterEach, beforeEach, describe, it } from 'mocha';
import { expectMentions } from '../../support/facts.ts';
import { fiveNodes, ProcessWorkspace } from '../../support/processes/lab-process.ts';
import { REPO_ROOT } from '../../support/repository.ts';

const MAPS = '--enable-source-maps';

/** Prints a stack trace the first time that a process writes a record for a round. */
const TRACER = `const { stringify } = JSON;
  let isDone = false;
  JSON.stringify = (value, ...rest) => {
    if (!isDone && value?.kind === 'round') {
      isDone = true;
      require('node:fs').appendFileSync(__dirname + '/stacks.txt', process.argv[1] + ' ' + new Error().stack + '\\n\\n');
    }
    return stringify(value, ...rest);
  };`;

describe('a stack trace in a clone', () => {
  let bench: ProcessWorkspace;
  beforeEach(() => {
    bench = new ProcessWorkspace();
  });
  afterEach(() => bench.clear());

  it('names the source files of the command and of its nodes', async () => {
    writeFileSync(bench.path('tracer.cjs'), TRACER);
    const env = { NODE_OPTIONS: `${MAPS} --require ${bench.path('tracer.cjs')}` };
    const file = bench.experiment('five.yaml', fiveNodes());
    expect((await bench.lab('run', [file, '--json'], { env }).result()).verdict).to.equal('pass');
    const stacks = readFileSync(bench.path('stacks.txt'), 'utf8').split('\n\n');
    for (const program of ['run.js', 'node.cjs'])
      expect(
        stacks.find((stack) => stack.includes(`${program} Error`)),
        program,
      )
        .to.include(join(REPO_ROOT, 'pkg'))
        .and.match(/\.ts:\d+/);
  });

  it("names the library's source files", async () => {
    const library = pathToFileURL(join(REPO_ROOT, 'dist/lib/lab.js')).href;
    writeFileSync(bench.path('main.mjs'), `import { run } from '${library}'; await run({});`);
    const program = bench.start(process.execPath, [MAPS, 'main.mjs'], { cwd: bench.folder });
    await program.end();
    expect(program.stderr).to.include(join(REPO_ROOT, 'pkg/config/load.ts'));
  });

  for (const engine of ['sim', 'tcp'])
    it(`still names the line of an error in a user's protocol (${engine})`, async () => {
      writeFileSync(bench.path('p.mjs'), 'export default {\n  start() { null.x; },\n};');
      const protocol = { file: './p.mjs' };
      const file = bench.experiment('p.yaml', {
        experiment: 'protocol',
        nodes: { count: 2 },
        protocol,
      });
      const env = { NODE_OPTIONS: MAPS };
      const { summary } = await bench
        .lab('run', [file, '--json', '--engine', engine], { env })
        .result();
      expectMentions(String(summary), 'p.mjs:2', 'TypeError');
    });
});
