import { expect } from 'chai';
import { describe, it } from 'mocha';
import { spawnSync } from 'node:child_process';
import { readFileSync, realpathSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expectMentions } from '../../support/facts.ts';
import { writeNode } from '../../support/maelstrom/node.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { call } from '../../support/processes/tcp-run-command.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const folder = temporaryFolders();

/** Options for a half-second run. */
const SHORT = ['--time-limit', '0.5', '--recovery-time', '0', '--seed', '1'];

describe('a Maelstrom-compatible node', () => {
  it('can generate 64-bit IDs and include extra fields in its response to "init"', async () => {
    const bin = writeNode(
      folder(),
      `const text = '{"type":"generate_ok","in_reply_to":' + body.msg_id + ',"id":' +
         ((BigInt(Date.now()) << 22n) + (BigInt(id.slice(1)) << 12n) + BigInt(requests)) + '}';
       if (body.type === 'init') reply({ ...body, ...echo, in_reply_to: body.msg_id });
       else console.log('{"src":"' + id + '","dest":"' + message.src + '","body":' + text + '}');`,
    );
    const args = ['test', '-w', 'unique-ids', '--bin', bin, '--node-count', '2', '--rate', '100'];
    const cwd = folder();
    const { code, stdout } = await call('maelstrom', [...args, ...SHORT, '--json'], { cwd });
    expect(code, stdout).to.equal(0);
    const [, first, last] = /"range":\[(\d{19}),(\d{19})\]/.exec(stdout) ?? [];
    expect(first).not.to.equal(last);
    const history = readFileSync(join(cwd, 'store/latest/history.jsonl'), 'utf8');
    expect(history).to.contain(`"value":${first},`).and.to.contain(`"value":${last},`);
  });
});

describe('a command line written for Maelstrom', () => {
  it('runs unchanged and produces the output that existing scripts look for', async () => {
    const cwd = folder();
    writeNode(cwd, `console.error(process.argv.slice(2).join()); reply(echo);`);
    // Invoke the command through a symlink named `maelstrom`.
    symlinkSync(join(REPO_ROOT, 'cmd/maelstrom.js'), join(cwd, 'maelstrom'));
    const line =
      './maelstrom test -w echo --bin node.js --node-count 1 --rate 1 --rate 50 --no-ssh ' +
      '--time-limit 0.5 \u2013-nemesis partition --log-stderr own -- --more';
    const { stdout, status } = spawnSync('/bin/sh', ['-c', line], { cwd, encoding: 'utf8' });
    expect(status, stdout).to.equal(0);
    expect(stdout).to.contain('n0 \u2013-nemesis,partition,own,--more');
    expectMentions(stdout, '--nemesis', '--no-ssh');
    // Existing scripts look for this exact Maelstrom message.
    expect(stdout.trim().split('\n').at(-1)).to.match(/^Everything looks good!/);
    const log = readFileSync(join(cwd, 'store/latest/jepsen.log'), 'utf8').trim().split('\n');
    expect(log.at(-1)).to.equal('Everything looks good!');
    expect(log.filter((text) => text.includes(':ok\t:echo')).length).to.be.above(5);
  });

  it('prints the path of the stored results when the subcommand is "serve"', async () => {
    const cwd = realpathSync(folder());
    const { code, stdout } = await call('maelstrom', ['serve', '-p', '8080'], { cwd });
    expect(code).to.equal(0);
    expectMentions(stdout, join(cwd, 'store'));
  });
});

describe('a node that omits the newline after its messages', () => {
  it('fails with a report that shows the unterminated output', async () => {
    const answer = `{ src: id, dest: message.src, body: { type: 'x', in_reply_to: body.msg_id } }`;
    const bin = writeNode(
      folder(),
      `if (body.type === 'init') reply(echo); else process.stdout.write(JSON.stringify(${answer}));`,
    );
    const args = ['test', '-w', 'lin-kv', '--bin', bin, '--node-count', '1', '--rate', '20'];
    const { code, stdout } = await call('maelstrom', [...args, ...SHORT, '--json'], {
      cwd: folder(),
    });
    expect(code).to.equal(1);
    const { unfinished } = JSON.parse(stdout).nodes.n0;
    expect(unfinished.first[0]).to.match(/\{"src":"n0","dest":"c\d+","body":\{"type":"x"/);
  });
});
