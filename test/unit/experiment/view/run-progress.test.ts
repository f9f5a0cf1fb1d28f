import { describe, it } from 'mocha';
import { phaseLines } from '../../../../pkg/experiment/view/run-progress.ts';
import { expectMentions } from '../../../support/facts.ts';

describe('phaseLines', () => {
  it('puts an IPv6 address in brackets', () => {
    const [line = ''] = phaseLines({ kind: 'listening', ip: '::', port: 45_391, of: 3 });
    expectMentions(line, '[::]:45391');
  });
});
