/** `report --to tex` writes a table that can go straight into a paper. */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const command = (...args: string[]) =>
  spawnSync(process.execPath, ['cmd/murmuration.js', ...args], {
    cwd: REPO_ROOT,
    encoding: 'utf8',
  });

function exported(folder: string, ...options: string[]): string {
  const { status, stderr } = command('report', folder, '--to', 'tex', ...options);
  expect(status, stderr).to.equal(0);
  return readFileSync(join(folder, 'table.tex'), 'utf8');
}

describe('report --to tex', () => {
  const newFolder = temporaryFolders();
  const NAME = String.raw`[a]_50% & #1 \b {c} ~^$ ` + 'α ≤ Σ';

  function sweep(file: string, values: string): string {
    const out = join(newFolder(), 'sweep');
    command(
      'run',
      file,
      '--engine',
      'sim',
      '--seed',
      '1',
      '--set',
      `sweep=${values}`,
      '--out',
      out,
    );
    return out;
  }

  it('keeps the math in a label', () => {
    const folder = sweep('config.yaml', '{repeat: 1, agreement.epsilon: [0.1, 0.01]}');
    const label = String.raw`agreement.epsilon=$\epsilon_1$ (50%)`;
    expect(exported(folder, '--y', 'rounds', '--label', label)).to.include(
      String.raw`$\epsilon_1$ (50\%)`,
    );
  });

  it("has sweep.json's means and intervals, escapes names, and compiles", () => {
    const folder = sweep('config.yaml', '{repeat: 4, agreement.model: [async-crash, sync-crash]}');
    const text = exported(
      folder,
      '--y',
      'sent',
      '--y',
      'finalSpread',
      '--label',
      `sync-crash=${NAME}`,
    );
    const rows = text.split('\\midrule\n')[1]!.split('\n');
    const { cells } = JSON.parse(readFileSync(join(folder, 'sweep.json'), 'utf8'));
    for (const [i, { sent }] of cells.entries()) {
      const numbers = rows[i]!.split(' & ')
        .slice(1, 3)
        .join(' ')
        .match(/-?[\d.]+/g)!
        .map(Number);
      const wanted = [sent.mean, sent.low, sent.high];
      expect(numbers).to.have.length(3);
      for (const [k, number] of numbers.entries())
        expect(number).to.be.closeTo(wanted[k], (sent.high - sent.low) / 20);
    }
    expect(rows[1]).to.include(String.raw`{[}a]\_50\% \& \#1 \textbackslash{}b \{c\}`);

    const paper = String.raw`\documentclass{article}\usepackage{booktabs}\begin{document}\input{table}\end{document}`;
    writeFileSync(join(folder, 'paper.tex'), paper);
    const latex = spawnSync('pdflatex', ['-halt-on-error', 'paper.tex'], {
      cwd: folder,
      encoding: 'utf8',
      input: '',
    });
    // LaTeX may not be installed.
    if (latex.error === undefined) expect(latex.status, latex.stdout).to.equal(0);
  });

  it("removes its table when the sweep changes, but never a user's own", () => {
    const folder = sweep('config.yaml', '{repeat: 2}');
    const extend = (repeat: number) =>
      command(
        'run',
        'config.yaml',
        '--engine',
        'sim',
        '--seed',
        '1',
        '--set',
        `sweep.repeat=${repeat}`,
        '--out',
        folder,
      );
    const file = join(folder, 'table.tex');
    exported(folder, '--y', 'sent');
    expect(extend(3).stderr).to.include('Removed table.tex');
    writeFileSync(file, 'mine');
    for (const repeat of [4, 5]) expect(extend(repeat).status).to.equal(0);
    expect(command('report', folder, '--to', 'tex', '--y', 'sent').status).to.not.equal(0);
    expect(readFileSync(file, 'utf8')).to.equal('mine');
  });

  it('says which rows include failed runs, and needs a sweep and a metric', () => {
    const folder = sweep(
      'examples/controls/median.yaml',
      '{repeat: 3, faults.liars.strategy: [split-brain, constant]}',
    );
    expect(exported(folder, '--y', 'sent')).to.match(/Notes[^]*failed/);
    expect(command('report', folder, '--to', 'tex').stderr).to.include('--y rounds');
    expect(command('report', sweep('config.yaml', 'null'), '--to', 'tex').stderr).to.include(
      'only applies to sweeps',
    );
  });
});
