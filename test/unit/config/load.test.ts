import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { gzipSync } from 'node:zlib';
import { join } from 'node:path';
import { expect } from 'chai';
import { after, describe, it } from 'mocha';
import { ConfigError } from '../../../pkg/core/errors.ts';
import { loadConfig } from '../../../pkg/config/load.ts';
import { configErrorLines, expectIssues, SMALL } from '../../support/experiments/config.ts';
import type { Mention } from '../../support/facts.ts';
import { didYouMean } from '../../support/texts.ts';

function nameFor(file: string, text = SMALL): string {
  return loadConfig({ file, text }).name;
}

function expectUnreadable(file: string, ...facts: readonly Mention[]): void {
  const load = (): unknown => loadConfig({ file });
  expect(load).to.throw(ConfigError, `${file}: `);
  expectIssues(load, [['', ...facts]]);
}

describe('loadConfig', () => {
  it('applies every default', () => {
    expect(loadConfig({ file: 'runs/my lab.yaml', text: SMALL })).to.deep.equal({
      name: 'my-lab',
      experiment: 'agreement',
      fromFiles: { notes: [], omitted: ['agreement.maxRounds'] },
      engine: 'tcp',
      nodes: { count: 3, inputs: [1, 2, 3], ip: '127.0.0.1' },
      agreement: {
        model: 'async-crash',
        rule: 'select',
        f: 1,
        epsilon: 0.001,
        stop: 'master',
        topology: 'complete',
        maxRounds: 200,
        arithmetic: 'float',
        outsideModel: 'refuse',
      },
      network: {
        clockDrift: 0,
        delayMs: 0,
        loss: 0,
        duplicate: 0,
        reorder: 0,
        roundMs: 1000,
        resendMs: 200,
        frameBytesMax: 16_777_216,
        queueBytesMax: 67_108_864,
      },
      trace: { level: 'facts' },
      faults: { crash: { probability: 0 }, schedule: [], allowOverBudget: false },
      master: { ip: '127.0.0.1', port: 0, joinMs: 30_000, runMs: 120_000, overtime: true },
      security: { mode: 'auth' },
    });
  });

  it('takes the experiment\'s name from the "name" setting, and falls back to the file name', () => {
    expect(nameFor('a/b/sixteen.yaml')).to.equal('sixteen');
    expect(nameFor('a/b/sixteen.yaml', `${SMALL}name: mine\n`)).to.equal('mine');
    expect(nameFor('..')).to.equal('experiment');
    expect(nameFor(`${'x'.repeat(100)}.yaml`)).to.have.length(64);
  });

  it('resolves YAML aliases', () => {
    const text = SMALL.replace('[1, 2, 3]', '[&v 0.5, *v, *v]');
    expect(loadConfig({ file: 'x.yaml', text }).nodes).to.deep.include({ inputs: [0.5, 0.5, 0.5] });
  });

  it("exposes each issue's path, line, and value on the ConfigError", () => {
    const text = `${SMALL}  epsilon: 0\n`;
    const load = (): unknown => loadConfig({ file: 'x.yaml', text });
    expect(load).to.throw(ConfigError).with.property('code', 'ERR_CONFIG');
    expect(load)
      .to.throw(ConfigError)
      .with.deep.nested.property('issues[0]')
      .that.includes({ path: 'agreement.epsilon', line: 7, value: '0' });
  });

  it('reports each issue on its own line, prefixed with file:line or the option that caused it', () => {
    const lines = configErrorLines(`${SMALL}  epsilon: 0\n`, { sets: ['trace.level=some'] });
    expect(lines).to.have.length(2);
    expect(lines[0]).to.match(/^x\.yaml:7: agreement\.epsilon must be .*, but got 0\./);
    expect(lines[1]).to.match(
      /^--set trace\.level=some: trace\.level must be .*, but got "some"\./,
    );
    expect(configErrorLines(SMALL.replace('  f: 1', '\tf: 1'))[0]).to.match(/^x\.yaml:6:1: ./);
  });

  describe('when reading from disk', () => {
    const folder = mkdtempSync(join(tmpdir(), 'config-'));
    after(() => rmSync(folder, { recursive: true }));
    const written = (name: string, content: string | Uint8Array): string => {
      writeFileSync(join(folder, name), content);
      return join(folder, name);
    };

    it('accepts a file with a byte order mark', () => {
      expect(loadConfig({ file: written('bom.yaml', `\uFEFF${SMALL}`) }).name).to.equal('bom');
    });

    it("explains why a missing, empty, oversized, or unreadable file can't be loaded @slow", () => {
      written('bom.yaml', SMALL);
      expectUnreadable(join(folder, 'none.yaml'), didYouMean('bom.yaml'));
      expectUnreadable(folder);
      expectUnreadable(written('a.yaml', ''), 'experiment', 'nodes');
      expectUnreadable(written('b.yaml', Uint8Array.of(0x61, 0xff)), 'UTF-8');
      expectUnreadable(written('c.yaml', gzipSync(Buffer.alloc(2 ** 27 + 1))), 128);
      expectUnreadable(join(folder, 'a.yaml', 'b'), 'ENOTDIR');
    });
  });
});
