/** Code that's sent to other nodes must keep the strict or sloppy mode of the program that sent it. */
import { writeFileSync } from 'node:fs';
import { expect } from 'chai';
import { after, before, describe, it } from 'mocha';
import { ProcessWorkspace } from '../../support/processes/lab-process.ts';
import { REPO_ROOT } from '../../support/repository.ts';

const PROGRAM = `
const run = async () => {
  const d = createDistribution({ ip: '127.0.0.1', port: 0 });
  await d.node.start();
  const node = await d.local.status.spawn({ ip: '127.0.0.1', port: 0 });
  const service = { assign: () => { undeclared = 'sloppy'; return undeclared; } };
  await d.all.routes.put(service, 'mode');
  const call = d.local.comm.send([], { node, service: 'mode', method: 'assign' });
  console.log(await call.catch((error) => 'strict: ' + error.message));
  await d.local.status.stop();
};
run();
`;

describe('code sent to other nodes', () => {
  let bench: ProcessWorkspace;
  before(() => {
    bench = new ProcessWorkspace();
  });
  after(() => bench.clear());

  const from = JSON.stringify(`${REPO_ROOT}/dist/lib/index.js`);
  for (const [file, load, expected] of [
    ['program.mjs', `import { createDistribution } from ${from};`, 'strict: undeclared is not'],
    ['program.cjs', `const { createDistribution } = require(${from});`, 'sloppy'],
  ] as const) {
    it(`runs in the same mode (strict or sloppy) as its sender, ${file}`, async () => {
      writeFileSync(bench.path(file), load + PROGRAM);
      const program = bench.start(process.execPath, [bench.path(file)]);
      await program.end();
      expect(program.stdout, program.transcript()).to.include(expected);
    });
  }
});
