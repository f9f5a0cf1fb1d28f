/** A report's figure of the nodes' roles ends each role when its node crashes, in both engines. */
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { readReport } from '../../../pkg/lab/report/report-file.ts';
import { ENGINES, runIn } from '../../support/experiments/during.ts';
import { inlineProtocols } from '../../support/experiments/inline-protocol.ts';
import { temporaryFolders } from '../../support/temporary.ts';

/** The highest node that's up leads. */
const BULLY = `const choose = (node) => { node.state.role = node.up.every((id) => id < node.id) ? 'leader' : 'follower'; };
export default { start: choose, down: choose, back: choose };`;

for (const engine of ENGINES)
  describe(`the figure of the leaders (${engine})`, () => {
    const [inline, folder] = [inlineProtocols(), temporaryFolders()];

    async function figureWith(fault: object) {
      const out = join(folder(), 'run');
      const protocol = { f: 1, settleMs: 300, watch: ['role'] };
      const faults = { schedule: [{ nodes: ['n4'], atMs: 700, ...fault }] };
      await runIn(engine)(inline(BULLY, { nodes: { count: 4 }, protocol, faults }), { out });
      const figure = readReport(join(out, 'report.html')).figures.find(
        ({ kind }) => kind === 'spans',
      );
      if (figure?.kind !== 'spans') return expect.fail('The figure is missing.');
      const row = figure.groups[0]!.rows.find(({ name }) => name === 'n4')!;
      return { ...figure, terms: row.spans, down: row.bands!.find(({ role }) => role === 'dead')! };
    }

    it("shows a crashed leader's whole term", async () => {
      const { title, terms, down } = await figureWith({ fault: 'crash' });
      expect(title).to.match(/n4.*n3/);
      expect(terms.map(({ state, untilMs }) => [state, untilMs])).to.deep.equal([
        ['leader', down.from],
      ]);
    });

    it('shows no leader while it is down', async () => {
      const { terms, down } = await figureWith({ fault: 'restart', forMs: 400 });
      expect(terms.map(({ state }) => state)).to.deep.equal(['leader', 'leader']);
      expect(terms[0]!.untilMs).to.equal(down.from);
      expect(terms[1]!.fromMs).to.be.at.least(down.until - 1);
    });
  });
