import { readFileSync } from 'node:fs';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { loadConfig } from '../../pkg/config/load.ts';
import { apiMarkdown } from '../docs/api.ts';
import { cliMarkdown } from '../docs/cli.ts';
import { COMMON_SETTINGS, configMarkdown } from '../docs/config.ts';
import { editorSchema } from '../docs/schema.ts';

describe('generated documentation of the experiment file', () => {
  it('docs/config.md is fresh (npm run docs)', () => {
    expect(readFileSync('docs/config.md', 'utf8')).to.equal(configMarkdown());
  });

  it('docs/config.schema.json is fresh (npm run docs)', () => {
    const written: unknown = JSON.parse(readFileSync('docs/config.schema.json', 'utf8'));
    expect(written).to.deep.equal(editorSchema());
  });

  it('docs/api.md is fresh (npm run docs)', () => {
    expect(readFileSync('docs/api.md', 'utf8')).to.equal(apiMarkdown());
  });

  it('docs/cli.md is fresh (npm run docs)', () => {
    expect(readFileSync('docs/cli.md', 'utf8')).to.equal(cliMarkdown());
  });

  for (const [name, example] of COMMON_SETTINGS) {
    it(`shows a valid example for ${name}`, () => {
      const file =
        { gossip: 'examples/gossip.yaml', protocol: 'examples/average/average.yaml' }[
          name.split('.')[0] ?? ''
        ] ??
        (name.startsWith('faults.') || name.startsWith('network.') || name === 'nodes.inputs'
          ? 'examples/average/average.yaml'
          : 'examples/byzantine.yaml');
      const sets = [...(file.includes('average') ? ['protocol.f=1'] : []), `${name}=${example}`];
      expect(() => loadConfig({ file, overrides: { sets } })).not.to.throw();
    });
  }

  it('describes every field', () => {
    const rows = configMarkdown().match(/^\| `.*$/gm) ?? [];
    expect(rows).to.have.length.above(40);
    for (const row of rows)
      expect(row).to.match(/^\| `[^`]+` \| [^|]+ \|.*\| [^|]*\w{3}[^|]*\. \|$/);
  });
});
