import { expect } from 'chai';
import { describe, it } from 'mocha';
import { changedVerdicts } from './verdicts.ts';

const run = (verdict: string, checks: Record<string, string> = {}) => ({
  verdict,
  checks: Object.entries(checks).map(([name, own]) => ({ name, verdict: own })),
});

describe('changedVerdicts', () => {
  it('marks a verdict as lost if it became unknown or went missing, even in a run that still fails', () => {
    const before = run('fail', { a: 'fail', b: 'pass', c: 'fail' });
    expect(changedVerdicts(before, run('fail', { a: 'fail', b: 'unknown' }))).to.deep.equal([
      'LOST b: pass -> unknown',
      'LOST c: fail -> missing',
    ]);
  });

  it('reports other changes without that mark, and ignores the timing check', () => {
    expect(changedVerdicts(run('unknown', { timing: 'unknown' }), run('pass'))).to.deep.equal([
      'the run: unknown -> pass',
    ]);
  });
});
