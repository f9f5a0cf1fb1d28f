/** The steps that a failed run prints must be the cause, and not just whatever its trace recorded. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { projectIn } from '../../support/processes/project.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const folder = temporaryFolders();

async function printed(code: string, experiment: object): Promise<string> {
  const fields = { experiment: 'protocol', nodes: { count: 3 }, ...experiment };
  const project = projectIn(folder(), fields, { 'mine.mjs': `export default { ${code} };` });
  const { stdout, stderr } = await project.command('run', 'a.yaml', '--out', 'out');
  return stdout + stderr;
}

/** Each node waits for one message too many, whether or not n3 crashes. */
const deadlock = (protocol = {}) =>
  printed(
    `state: () => ({ heard: 0 }),
     start: (node) => node.broadcast('hello'),
     message(node) { if (++node.state.heard === 3) node.decide(1); }`,
    {
      engine: 'tcp',
      protocol: { file: 'mine.mjs', f: 1, ...protocol },
      faults: { plan: [{ node: 'n3', afterSends: 1 }] },
    },
  );

describe('the steps that led to a failure', () => {
  it('come from the simulator after a run over TCP', async () => {
    expect(await deadlock()).to.match(
      /What led to the failure in the simulator[^]*n\d gets "hello"[^]*FAIL {2}Deadlock/,
    );
  });

  it("are left out if the simulator didn't confirm the failure", async () => {
    expect(await deadlock({ resimulate: false }))
      .to.include('FAIL  Deadlock')
      .and.not.include('What led to');
  });

  it('include a request on a node that the violation does not name', async () => {
    const stdout = await printed(
      `start(node) { if (node.id === 'n2') node.after(50, 'bug'); },
       request: (node, request) => node.answer(request, 1),
       timer() { throw new Error('bug'); }`,
      {
        protocol: {
          file: 'mine.mjs',
          settleMs: 100,
          requests: [{ atMs: 10, node: 'n1', name: 'add' }],
        },
      },
    );
    expect(stdout).to.match(/What led to the failure[^]*n1 gets request 0[^]*FAIL/);
  });
});
