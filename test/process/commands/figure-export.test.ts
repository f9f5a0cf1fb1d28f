/** `report --to svg` makes figures for a paper. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { after, before, describe, it } from 'mocha';
import { TOP } from '../../support/repository.ts';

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
  const command = (line: string) =>
    spawnSync(process.execPath, [join(TOP, 'cmd/murmuration.js'), ...line.split(' ')], {
      cwd: folder,
      encoding: 'utf8',
    });
  const svgOf = (options: string): string => {
    expect(command(`report ${options} --to svg --out out.svg`).stderr).to.equal('');
    return readFileSync(join(folder, 'out.svg'), 'utf8');
  };

  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'figures-'));
    writeFileSync(join(folder, 'e.yaml'), EXPERIMENT);
    command('run --config e.yaml --out sweep');
  });
  after(() => rmSync(folder, { recursive: true }));

  it('writes one quantity in the size that is asked for, without title and background', () => {
    const svg = svgOf('sweep --y sent --width 85mm --height 55mm --no-title --no-background');
    expect(svg).to.include('width="85mm" height="55mm"').and.include('>sent</text>');
    expect(svg).not.to.match(/<rect|by rewire<\/text>/);
  });

  it('gives 0 a place of its own on a logarithmic axis', () => {
    const svg = svgOf('sweep --y sent');
    const [zero, a, b, c] = ['0', '0.001', '0.01', '0.1'].map((text) => placeOf(svg, text));
    expect(a! - zero!).to.be.above(50);
    expect(b! - a!).to.be.closeTo(c! - b!, 0.2);
  });

  it('puts the chosen setting on the x axis', () => {
    const svg = svgOf('sweep --y rounds --x nodes.count');
    expect(placeOf(svg, '32')).to.be.above(placeOf(svg, '16'));
    expect(svg).to.include('rewire = 0.01');
  });

  it('refuses a file that is no SVG, and a height in which the figure does not fit', () => {
    expect(command('report sweep --to svg --y sent --out x.pdf').stderr).to.include('rsvg-convert');
    const cramped = command('report sweep --to svg --y sent --x n --width 45mm --height 40mm');
    expect(cramped.stderr).to.match(/at least \d+mm/);
  });

  it('draws the graph of a run', () => {
    command('run --config e.yaml --set sweep=null --out run');
    const svg = svgOf('run --figure 3');
    expect(svg).to.include('16 nodes and 32 pairs');
    expect(svg.match(/: heard it</g)).to.have.length(15);
  });

  for (const [options, hint] of [
    ['--y speed', 'rounds'],
    ['--x f', 'nodes.count'],
    ['--width 8', '85mm'],
    ['--figure 9', 'by rewire'],
  ]) {
    it(`refuses ${options}, and says what is possible`, () => {
      const { status, stderr } = command(`report sweep --to svg ${options}`);
      expect(status).to.equal(64);
      expect(stderr).to.include(hint);
    });
  }
});
