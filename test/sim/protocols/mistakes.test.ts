/** Error messages for common mistakes in custom protocols. The fixtures are in `test/fixtures/protocol`. */
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { errorText } from '../../../pkg/core/errors.ts';
import { loadConfig } from '../../../pkg/config/load.ts';
import { userCodeTimeouts } from '../../../pkg/user-code/sandbox/timeouts.ts';
import { expectMentions, type Mention } from '../../support/facts.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { useShortUserCodeTimeouts } from '../../support/sim-patience.ts';
import { simulateResult } from '../../support/experiments/simulate-result.ts';
import { temporaryFolders } from '../../support/temporary.ts';
import { didYouMean } from '../../support/texts.ts';

const FOLDER = 'test/fixtures/protocol';

/** Mistakes that are detected at load time, with the location and details that each error must mention. */
const REFUSED: Readonly<Record<string, readonly Mention[]>> = {
  'syntax.mjs': ['syntax.mjs:3:18'],
  'node-module.mjs': ['node-module.mjs:1', 'node:fs'],
  'at-load.mjs': ['at-load.mjs:1', 'TypeError', 'first'],
  'no-default.mjs': ['no-default.mjs', 'export default'],
  'handler-name.mjs': ['handler-name.mjs', 'onMessage', didYouMean('"message"')],
};

/**
 * Mistakes that are detected at run time. Each entry gives the check that reports the mistake, followed by the line,
 * event, and cause that its message must mention.
 */
const FAILED: Readonly<Record<string, readonly [check: string, ...tells: readonly Mention[]]>> = {
  'type-error.mjs': ['no-errors', 'type-error.mjs:6', 'hi', 'TypeError', 'length'],
  'later-error.mjs': ['no-errors', 'later-error.mjs:3', 'later', 'start', 'value'],
  'waits-forever.mjs': ['no-errors', 'waits-forever.mjs:2', 'start', 'node.after'],
  'lost-rejection.mjs': ['no-errors', 'lost-rejection.mjs:3', 'start', 'Error: lost'],
  'empty-rejection.mjs': ['no-errors', 'start', 'undefined'],
  'set-timeout.mjs': ['no-errors', 'set-timeout.mjs:3', 'start', 'node.after'],
  'process.mjs': ['no-errors', 'process.mjs:3', 'start', 'process is not defined'],
  'global.mjs': ['no-errors', 'global.mjs:3', 'start', 'count'],
  'set-in-message.mjs': ['no-errors', 'set-in-message.mjs:4', 'start', 'message.seen', 'Set'],
  'nan-in-message.mjs': ['no-errors', 'nan-in-message.mjs:3', 'start', 'message.value', 'NaN'],
  'stranger.mjs': ['no-errors', 'stranger.mjs:3', 'start', 'n9'],
  'nobody.mjs': ['no-errors', 'nobody.mjs:3', 'node.send', 'undefined'],
  'no-handler.mjs': ['no-errors', 'no-handler.mjs:1', 'hi', 'message'],
  'never-decides.mjs': ['termination', 'n1', 'n2', 'n3'],
  'broken-check.mjs': ['same', 'broken-check.mjs:6', 'TypeError', 'decision'],
  'prints.py': ['no-errors', 'start', 'hello', 'stderr'],
  'raises.py': ['no-errors', 'start', 'raises.py:9', "KeyError: 'input'"],
  'unseeded.py': ['determinism', 'start'],
};

/** Mistakes that are detected by a timeout. */
const HANGING = ['endless.mjs', 'hangs.py'];

function run(name: string): Promise<readonly { name: string; detail: string }[]> {
  return name.endsWith('.py')
    ? runWith({ program: ['python3', `${FOLDER}/${name}`], twice: true }, 1)
    : runWith({ file: join(REPO_ROOT, FOLDER, name) }, 3);
}

/**
 * @param count The number of nodes. Keep it low for external programs, which use two processes per node and are slow to
 * start or time out.
 */
async function runWith(
  protocol: object,
  count: number,
): Promise<readonly { name: string; detail: string }[]> {
  const text = JSON.stringify({
    experiment: 'protocol',
    nodes: { count, inputs: { uniform: { min: 0, max: 1 } } },
    protocol,
  });
  const { result } = await simulateResult(loadConfig({ file: join(REPO_ROOT, 'x.yaml'), text }), 1);
  expect(result.verdict).to.not.equal('pass');
  return result.checks;
}

/** Runs a protocol and returns the given check's message. */
async function findingOf(check: string, protocol: string): Promise<string> {
  return (await run(protocol)).find(({ name }) => name === check)?.detail ?? '';
}

describe('faulty custom protocols', () => {
  const folder = temporaryFolders();

  it('have a test case for every fixture file', () => {
    const listed = [...Object.keys(REFUSED), ...Object.keys(FAILED), ...HANGING];
    expect(readdirSync(join(REPO_ROOT, FOLDER))).to.have.members(listed);
  });

  for (const [name, tells] of Object.entries(REFUSED)) {
    it(`are rejected at load time with the location of the mistake: ${name}`, async () => {
      const refusal = await run(name).then(() => 'nothing', errorText);
      expectMentions(refusal, ...tells);
    });
  }

  for (const [name, [check, ...tells]] of Object.entries(FAILED)) {
    it(`produce an error that says what went wrong and where: ${name}`, async () => {
      const detail = await findingOf(check, name);
      expectMentions(detail, ...tells);
      // Every message must name a node, except for the "same" check, where the bug is in the check itself.
      if (check !== 'same') expect(detail).to.match(/\bn\d\b/);
    });
  }

  describe('that hang', () => {
    useShortUserCodeTimeouts();

    it('time out with an error that names the node, event, and line', async () => {
      const detail = await findingOf('no-errors', 'endless.mjs');
      expect(detail).to.match(/\bn\d\b.*\bendless\.mjs:[45]\b/);
      expectMentions(detail, 'start', userCodeTimeouts.stepMs);
    });

    it('time out with an error that names the node, event, and external program', async () => {
      const detail = await findingOf('no-errors', 'hangs.py');
      expect(detail).to.match(/\bn\d\b/);
      expectMentions(detail, 'start', 'hangs.py', userCodeTimeouts.answerMs);
    });
  });

  it("fail when the operating system can't start the program", async () => {
    const program = join(folder(), 'strange');
    writeFileSync(program, '#!/no/such/interpreter\n', { mode: 0o755 });
    const found = (await runWith({ program: [program] }, 1)).find(
      ({ name }) => name === 'no-errors',
    );
    expect(found?.detail).to.match(/\bn\d\b/);
    expectMentions(found?.detail ?? '', 'start', 'strange');
  });
});
