/** What the user wrote is what runs. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { combinationsOf } from '../../../pkg/config/combinations.ts';
import { loadConfig } from '../../../pkg/config/load.ts';
import { valueAt } from '../../../pkg/experiment/schema/problem.ts';
import { run } from '../../../pkg/lab/index.ts';
import { portableSweep } from '../../../pkg/lab/sweep/repeat-file.ts';
import { inlineProtocols } from '../../support/experiments/inline-protocol.ts';
import { loadWithFiles } from '../../support/experiments/with-files.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const [folder, inline] = [temporaryFolders(), inlineProtocols()];

const load = (protocol: string, more = '') =>
  loadWithFiles(
    folder(),
    `experiment: protocol\nnodes: {count: 3}\nprotocol: {file: p.mjs${protocol}}\nfaults: {crash: {probability: 0.3}}\n${more}`,
    { 'p.mjs': 'export default { start() {} };' },
  );

describe("a custom protocol's crash probability", () => {
  it('is refused if the default f would turn it off', () => {
    expect(() => load('')).to.throw('protocol.f');
  });

  it('is accepted if f is 0 on purpose, as in a sweep', () => {
    expect(load(', f: 0').faults).to.deep.nested.include({ 'crash.probability': 0.3 });
    expect(combinationsOf(load('', 'sweep: {protocol.f: [0, 1]}'))).to.have.length(2);
  });
});

function repeated(): { readonly file: string; readonly text: string } {
  const here = folder();
  const config = loadWithFiles(
    here,
    `experiment: agreement\nnodes: {count: 4}\nagreement: {f: 1}
      network: {delayMs: {regions: near.csv, jitter: 0.1}}
      sweep: {network.delayMs.regions: [near.csv, far.csv], nodes.inputs: [a.csv, b.csv]}`,
    {
      'near.csv': 'from,eu,us\neu,1,40\nus,40,1\n',
      'far.csv': 'from,eu,us\neu,1,90\nus,90,1\n',
      'a.csv': '1\n2\n3\n4\n',
      'b.csv': '5\n6\n7\n8\n',
    },
  );
  return { file: join(folder(), 'repeat.yaml'), text: portableSweep(config, new Map(), here) };
}

const valuesAt = (path: string, options: Parameters<typeof loadConfig>[0]) =>
  combinationsOf(loadConfig(options)).map(({ data }) => valueAt(data, path.split('.')));

describe("a sweep's repeat.yaml", () => {
  it('obeys --set, and an edit, next to a swept file', () => {
    const { file, text } = repeated();
    const overrides = { sets: ['network.delayMs.jitter=0.9'] };
    for (const options of [
      { text, overrides },
      { text: text.replace('jitter: 0.1', 'jitter: 0.9') },
    ]) {
      expect(valuesAt('network.delayMs.jitter', { file, ...options })).to.deep.equal([
        0.9, 0.9, 0.9, 0.9,
      ]);
      expect(
        valuesAt('network.delayMs.regions.eu', { file, ...options }).flat(),
      ).to.include.members([40, 90]);
    }
  });

  it('obeys --set inside the data of a swept file', () => {
    const overrides = { sets: ['nodes.inputs[0]=0'] };
    const inputs = valuesAt('nodes.inputs', { ...repeated(), overrides }).map(String);
    expect(new Set(inputs)).to.have.all.keys('0,2,3,4', '0,6,7,8');
  });
});

describe('a protocol in TypeScript', () => {
  it('can import types inline, although that loads the module', async () => {
    const here = folder();
    const entry = JSON.parse(readFileSync(join(REPO_ROOT, 'package.json'), 'utf8')).exports[
      './protocol'
    ];
    const source = `import { type Protocol } from '${join(REPO_ROOT, entry.default)}';
      export default { start: (node) => node.decide(1) } satisfies Protocol;`;
    writeFileSync(join(here, 'typed.ts'), source);
    writeFileSync(
      join(here, 'tsconfig.json'),
      '{"compilerOptions": {"verbatimModuleSyntax": true}}',
    );
    const { verdict } = await run(inline('', { protocol: { file: join(here, 'typed.ts') } }));
    expect(verdict).to.equal('pass');
  });
});
