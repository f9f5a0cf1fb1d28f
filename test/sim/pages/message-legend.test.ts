import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { parse } from 'yaml';
import { configOf } from '../../../pkg/config/load.ts';
import { figureFile } from '../../../pkg/report/draw/figure.ts';
import { figureOf, simulatePage } from '../../support/pages/run-pages.ts';
import { REPO_ROOT } from '../../support/repository.ts';

const EXAMPLES = join(REPO_ROOT, 'examples/protocol');

async function exportedDiagram(sections: object) {
  const experiment = { engine: 'sim', nodes: { count: 3 }, trace: { level: 'full' }, ...sections };
  const { page } = await simulatePage(configOf(experiment, { folder: EXAMPLES }), 1);
  return figureFile(figureOf(page, 'messages'), { width: 392 });
}

describe('the legend of an exported message diagram', () => {
  it('explains the dots that mark where rumors start', async () => {
    expect(await exportedDiagram({ experiment: 'gossip', gossip: {} })).to.include('>new rumor<');
  });

  it("explains the dots that mark a custom protocol's requests", async () => {
    const file = join(EXAMPLES, 'primary-backup.yaml');
    const example = parse(readFileSync(file, 'utf8'));
    expect(await exportedDiagram(example)).to.include('>request, response, or emitted event<');
  });

  it('has no entry for rumors when none were started', async () => {
    const svg = await exportedDiagram({ experiment: 'gossip', membership: {}, forMs: 1000 });
    expect(svg).not.to.include('>new rumor<');
  });
});
