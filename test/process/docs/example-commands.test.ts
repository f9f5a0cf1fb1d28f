/** Users copy the commands in an example's header comment, so each of them has to reach a verdict. */
import { spawnSync } from 'node:child_process';
import { readdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe } from 'mocha';
import { longIf, quickOrLong } from '../../support/effort.ts';
import { REPO_ROOT, read } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const COMMAND = /^(?:#|\/\/) +(?:[A-Z][\w ]*: +)?((?:for .* do )?(?:node cmd\/|npx ).*[^&\n])$/gm;

/** A header of each form. `test/sim/experiments/examples.test.ts` simulates every example. */
const QUICK = /^config\.yaml$|protocol\/start\./;

/** A folder that looks like a clone, so that the commands' output stays out of the real one. */
function cloneIn(folder: string): string {
  for (const name of ['cmd', 'examples', 'node_modules', 'config.yaml', 'package.json'])
    symlinkSync(join(REPO_ROOT, name), join(folder, name));
  return folder;
}

function shortened(command: string): string {
  if (!command.startsWith('node cmd/sim.js')) return command;
  return `${command.replace(/ +#.*| --runs \d+/g, '')} --runs 2`;
}

describe("the commands in an example's header", () => {
  const folder = temporaryFolders();
  const files = readdirSync(join(REPO_ROOT, 'examples'), { recursive: true, encoding: 'utf8' })
    .filter((file) => /\.(?:yaml|mjs|ts|py)$/.test(file))
    .map((file) => `examples/${file}`);

  for (const file of ['config.yaml', ...files]) {
    const text = read(file);
    const commands = Array.from(text.matchAll(COMMAND), ([, command = '']) => command);
    if (commands.length === 0) continue;
    // A "Then:" line continues from a plain run.
    if (/^# Then:/m.test(text)) commands.unshift(`node cmd/run.js --config ${file}`);

    longIf(!QUICK.test(file))(`work in ${file}`, () => {
      const cwd = cloneIn(folder());
      for (const command of commands) {
        const line = quickOrLong(shortened(command), command).replace(' --open', '');
        const { status, stdout, stderr } = spawnSync(line, { cwd, shell: true, encoding: 'utf8' });
        const transcript = `${line}\n${stdout}${stderr}`;
        const isJudged = /cmd\/(?:run|sim)\.js| explore /.test(command);
        const codes = command.includes('# rejected') ? [65] : isJudged ? [0, 1, 2] : [0];
        expect(status, transcript).to.be.oneOf(codes);
        expect(transcript).not.to.match(/\bERR_[A-Z]+|\b[A-Z]\w*Error\b|threw an error/);
      }
    });
  }
});
