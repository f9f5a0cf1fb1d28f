import { expect } from 'chai';
import { describe, it } from 'mocha';
import { canRedraw, knownWidth } from '../../../../pkg/cli/view/terminal.ts';

describe('a terminal', () => {
  it('has an unknown width when it reports 0 columns', () => {
    for (const columns of [0, undefined]) expect(knownWidth(columns)).to.equal(undefined);
    expect(knownWidth(80)).to.equal(80);
  });

  it('supports redrawing only if it\'s a TTY with a known width and TERM isn\'t "dumb"', () => {
    const screen = { isTTY: true, columns: 80 };
    expect(canRedraw(screen, 'xterm')).to.equal(true);
    expect(canRedraw(screen, 'dumb')).to.equal(false);
    expect(canRedraw({ ...screen, columns: 0 }, 'xterm')).to.equal(false);
    expect(canRedraw({ ...screen, isTTY: false }, 'xterm')).to.equal(false);
  });
});
