/** Tests `report --to svg`, which exports figures for use in papers. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync, readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { after, before, describe, it } from 'mocha';
import { call } from '../../support/processes/tcp-run-command.ts';
import { parseSweepJson } from '../../../pkg/lab/sweep/report.ts';
import { withRatio } from '../../../pkg/cli/sweep/ratios.ts';

const EXPERIMENT = `experiment: gossip
engine: sim
seed: 1
nodes: { count: 16 }
gossip: { mode: push, topology: { kind: small-world, degree: 4, rewire: 0.1 }, messages: { count: 1 } }
sweep: { repeat: 2, gossip.topology.rewire: [0, 0.001, 0.01, 0.1, 1], nodes.count: [16, 32] }`;

const placeOf = (svg: string, text: string): number =>
  Number(new RegExp(`x="([\\d.]+)"[^>]*"middle">${text}<`).exec(svg)?.[1]);

describe('report --to svg', () => {
  let folder = '';
  const command = (line: string) => call('murmuration', line.split(' '), { cwd: folder });
  const svgOf = async (options: string): Promise<string> => {
    expect((await command(`report ${options} --to svg --out out.svg`)).stderr).to.equal('');
    return readFileSync(join(folder, 'out.svg'), 'utf8');
  };

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), 'figures-'));
    writeFileSync(join(folder, 'e.yaml'), EXPERIMENT);
    await command('run --config e.yaml --out sweep');
  });
  after(() => rmSync(folder, { recursive: true }));

  it('plots one metric at the requested size, with the title and background turned off', async () => {
    const svg = await svgOf('sweep --y sent --width 85mm --height 55mm --no-title --no-background');
    expect(svg).to.include('width="85mm" height="55mm"').and.include('>total messages sent</text>');
    expect(svg).not.to.match(/<rect|by rewire<\/text>/);
  });

  it("plots a ratio from each run's own values", async () => {
    expect(await svgOf('sweep --y sent/nodes.count')).to.include('messages sent per node');
    const sweep = join(folder, 'sweep');
    const report = parseSweepJson(readFileSync(join(sweep, 'sweep.json'), 'utf8'));
    const ratio = (name: string) => withRatio(report, sweep, name).cells[0]!.measured[name];
    const lines = readFileSync(join(sweep, 'runs.jsonl'), 'utf8').trim().split('\n');
    const [a, b] = lines.map((line) => JSON.parse(line)).filter(({ cell }) => cell === 0);
    expect(ratio('sent/rounds')?.mean).to.be.closeTo(
      (a.sent / a.rounds + b.sent / b.rounds) / 2,
      1e-9,
    );
    expect(ratio('sent/gossip.topology.degree')?.mean).to.equal((a.sent + b.sent) / 8);
    expect(ratio('sent/rewire')).to.include({ mean: null, missing: 2 });
    expect(() => ratio('sent/nothing')).to.throw('nothing');
    expect(report.notes?.join()).to.include('from=random');
  });

  const noticeFor = async (more: string) =>
    (await command(`report sweep --to svg --out paper${more}`)).stderr;

  it('removes the figures that an earlier export would leave behind, and says so', async () => {
    expect([await noticeFor(''), await noticeFor('')]).to.deep.equal(['', '']);
    expect(await noticeFor(' --y sent')).to.include('Removed 2-');
    expect(readdirSync(join(folder, 'paper'))).to.have.members([
      '.murmuration.json',
      '1-lines.svg',
    ]);
  });

  it('draws one curve per algorithm from settings that vary together, without merging rows', async () => {
    const rows =
      '[[1, sync-crash, 4], [2, sync-crash, 7], [1, async-crash, 6], [2, async-crash, 8], [2, async-crash, 9]]';
    const sweep = `{repeat: 1, "agreement.f, agreement.model, nodes.count": ${rows}}`;
    writeFileSync(
      join(folder, 'g.yaml'),
      `experiment: agreement\nengine: sim\nnodes: {count: 4}\nagreement: {f: 1}\nsweep: ${sweep}`,
    );
    await command('run --config g.yaml --out grouped');
    expect(await svgOf('grouped --y sent --x n --curves model'))
      .to.include('>async-crash<')
      .and.not.include('f = ');
    expect(await svgOf('grouped --y sent --x f --curves model'))
      .to.include('n = 8')
      .and.include('n = 9');
  });

  it('gives 0 its own position on a logarithmic axis', async () => {
    const svg = await svgOf('sweep --y sent');
    const [zero, a, b, c] = ['0', '0.001', '0.01', '0.1'].map((text) => placeOf(svg, text));
    expect(a! - zero!).to.be.above(50);
    expect(b! - a!).to.be.closeTo(c! - b!, 0.2);
  });

  it('uses the setting named by --x for the x axis', async () => {
    const svg = await svgOf('sweep --y rounds --x nodes.count');
    expect(placeOf(svg, '32')).to.be.above(placeOf(svg, '16'));
    expect(svg).to.include('rewire = 0.01');
  });

  it("rejects a non-SVG output file, and a height that's too small for the figure", async () => {
    expect((await command('report sweep --to svg --y sent --out x.pdf')).stderr).to.include(
      'rsvg-convert',
    );
    const cramped = await command(
      'report sweep --to svg --y sent --x n --width 45mm --height 40mm',
    );
    expect(cramped.stderr).to.match(/at least \d+mm/);
  });

  it('draws the network graph of a single run', async () => {
    await command('run --config e.yaml --set sweep=null --out run');
    const svg = await svgOf('run --figure 3');
    expect(svg).to.include('16 nodes and 32 links');
    expect(svg.match(/: heard the rumor</g)).to.have.length(15);
  });

  for (const [options, hint] of [
    ['--y speed', 'rounds'],
    ['--x f', 'nodes.count'],
    ['--width 8', '85mm'],
    ['--figure 9', 'by rewire'],
  ]) {
    it(`rejects "${options}" and suggests a valid value`, async () => {
      const { code, stderr } = await command(`report sweep --to svg ${options}`);
      expect(code).to.equal(64);
      expect(stderr).to.include(hint);
    });
  }
});
