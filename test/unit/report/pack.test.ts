import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import { packPage, unpackPage } from '../../../pkg/report/pack.ts';
import type { MessageColumns, Page } from '../../../pkg/report/page.ts';
import { examplePage } from '../../support/pages/pages.ts';

function pageWith(messages: MessageColumns): Page {
  const { figures, ...page } = examplePage();
  return {
    ...page,
    figures: figures.map((figure) =>
      figure.kind === 'messages' ? { ...figure, messages } : figure,
    ),
  };
}

/** One message. `pause` is the time since the previous send and `took` is the latency, both in units of 0.01 ms. */
const message = fc.record({
  from: fc.nat(300),
  to: fc.nat(300),
  pause: fc.nat(2 ** 31),
  took: fc.option(fc.nat(2 ** 31)),
  fate: fc.constantFrom('received', 'dropped', 'lost', 'open'),
  matters: fc.boolean(),
});

describe('a packed report page', () => {
  it('unpacks to the original page for arbitrary messages', async () => {
    await fc.assert(
      fc.property(fc.array(message), (all) => {
        let now = 0;
        const sent = all.map(({ pause }) => (now += pause));
        const page = pageWith({
          from: all.map(({ from }) => from),
          to: all.map(({ to }) => to),
          sentMs: sent.map((at) => at / 100),
          receivedMs: all.map(({ took }, i) =>
            took === null ? null : ((sent[i] ?? 0) + took) / 100,
          ),
          fate: all.map(({ fate }) => fate),
          text: all.map((_, i) => i),
          matters: all.map(({ matters }) => matters),
          texts: all.map((_, i) => `value ${i}`),
        });
        expect(unpackPage(packPage(page))).to.deep.equal(page);
      }),
    );
  });

  it('preserves non-ASCII text and markup', () => {
    const page = { ...examplePage(), summary: '「合意」 </script> ε 🐦' };
    expect(unpackPage(packPage(page)).summary).to.equal(page.summary);
  });
});
