/** Tests `murmuration play` from the command line. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { PlayLaunch } from '../../../pkg/lab/play/scene.ts';
import { expectMentions } from '../../support/facts.ts';
import { read, REPO_ROOT } from '../../support/repository.ts';
import { tcpRun } from '../../support/processes/tcp-run.ts';
import { call } from '../../support/processes/tcp-run-command.ts';
import { temporaryFolders } from '../../support/temporary.ts';

/** Extracts the launch data that's embedded in a page. */
function dataOf(page: string): PlayLaunch {
  const [, packed = ''] = /id="data">([^<]*)</.exec(page) ?? [];
  return JSON.parse(gunzipSync(Buffer.from(packed, 'base64')).toString());
}

const stateOf = ({ recorded }: PlayLaunch): unknown => recorded?.stage.nodes[0]?.holds[0]?.text;

async function fetched(url: string): Promise<PlayLaunch> {
  const page = await (await fetch(url)).text();
  const [, action] = /<form method="post" action="([^"]+)"/.exec(page) ?? [];
  if (action === undefined) return dataOf(page);
  const answer = await fetch(new URL(action, url), { method: 'POST' });
  return dataOf(await answer.text());
}

/** Runs `play` with these arguments and returns the launch data that it serves. */
async function opened(...args: readonly string[]): Promise<PlayLaunch> {
  let data: Promise<PlayLaunch> | undefined;
  const { code, stderr } = await call('murmuration', ['play', ...args], {
    heard: (stdout) => {
      const [url = ''] = stdout.split('\n');
      // Stop the server by simulating a closed terminal.
      data ??= fetched(url).finally(() => process.emit('SIGHUP', 'SIGHUP'));
    },
  });
  expect(code, stderr).to.equal(0);
  if (data === undefined) throw new Error(`it has named no page\n${stderr}`);
  return data;
}

describe('murmuration play', () => {
  const folder = temporaryFolders();

  it('serves a page with the experiment file and the command to run it, and exits on Ctrl-C', async () => {
    const args = ['cmd/murmuration.js', 'play', 'config.yaml'];
    const child = spawn(process.execPath, args, { cwd: REPO_ROOT });
    let said = '';
    while (!said.includes('\n')) said += String(await once(child.stdout, 'data'));
    const [url = ''] = said.split('\n');
    const data = await fetched(url).finally(() => child.kill('SIGINT'));
    const [code] = await once(child, 'exit');
    expect(code).to.equal(0);
    expect(data).to.deep.equal({
      text: read('config.yaml'),
      file: 'config.yaml',
      run: 'node cmd/murmuration.js run --config',
    });
  });

  it("serves the experiment and summary from a TCP run's folder", async () => {
    const out = join(folder(), 'run');
    const two = { experiment: 'agreement', nodes: { inputs: [0, 1] }, agreement: { f: 0 } };
    await tcpRun(two, out);
    const { summary } = JSON.parse(readFileSync(join(out, 'result.json'), 'utf8'));
    const { text, overTcp } = await opened(out);
    expect(text).to.equal(readFileSync(join(out, 'config.yaml'), 'utf8'));
    expect(overTcp).to.equal(summary);
  });

  it("records a custom protocol's run in Node.js, because the browser can't run it", async () => {
    const { recorded } = await opened(join('examples', 'protocol', 'averaging.yaml'));
    expect(recorded?.page.verdict).to.equal('pass');
    expect(recorded?.steps.kept.length).to.be.above(10);
    expect(recorded?.steps.kept.some(({ state = '' }) => state.includes('state'))).to.equal(true);
  });

  it('reads the file again on each load, and asks again if it names other code', async () => {
    const base = folder();
    const [file, code] = [join(base, 'mine.yaml'), join(base, 'a.mjs')];
    const write = (name: string): void =>
      writeFileSync(
        file,
        `experiment: protocol\nprotocol: { file: ./${name}, forMs: 9 }\nnodes: { count: 2 }\n`,
      );
    writeFileSync(file, 'experiment: gossip\r\n');
    const child = spawn(process.execPath, ['cmd/murmuration.js', 'play', file], { cwd: REPO_ROOT });
    try {
      const [url = ''] = String(await once(child.stdout, 'data')).split('\n');
      const load = async (): Promise<string> => (await fetch(url)).text();
      expect(dataOf(await load()).text).to.equal('experiment: gossip\n');
      write('a.mjs');
      writeFileSync(code, 'export default { state: () => ({ value: 1 }), message() {} };');
      expect(await load()).to.include('Run this code?');
      expect(stateOf(await fetched(url))).to.equal('1');
      writeFileSync(code, 'export default { state: () => ({ value: 2 }), message() {} };');
      expect(stateOf(dataOf(await load()))).to.equal('2');
      write('b.mjs');
      expect(await load()).to.include('Run this code?');
    } finally {
      child.kill('SIGINT');
      await once(child, 'exit');
    }
  });

  it("shows which program an experiment would run, and doesn't run it without confirmation", async () => {
    const base = folder();
    const mark = join(base, 'it-ran');
    const program = ['node', '-e', `require('fs').writeFileSync(${JSON.stringify(mark)}, '')`];
    const gift = { experiment: 'protocol', protocol: { program }, nodes: { count: 2 } };
    writeFileSync(join(base, 'gift.yaml'), JSON.stringify(gift));
    let asked = '';
    const { code } = await call('murmuration', ['play', join(base, 'gift.yaml')], {
      heard: (stdout) => {
        if (asked !== '') return;
        asked = 'nothing';
        const [url = ''] = stdout.split('\n');
        void (async () => {
          const foreign = await fetch(new URL('/run/guessed', url), { method: 'POST' });
          expect(foreign.status).to.equal(404);
          asked = await (await fetch(url)).text();
        })().finally(() => process.emit('SIGHUP', 'SIGHUP'));
      },
    });
    expect(code).to.equal(0);
    expectMentions(asked, 'node -e', 'gift.yaml');
    expect(existsSync(mark)).to.equal(false);
  });

  for (const [path, ...tells] of [['no.yaml'], ['docs', 'config.yaml']]) {
    it(`rejects "${path}", which is neither a run folder nor an experiment file`, async () => {
      const { code, stderr } = await call('murmuration', ['play', path!]);
      expect(code).to.equal(65);
      expectMentions(stderr, path!, ...tells);
    });
  }
});
