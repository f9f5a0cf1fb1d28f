/** Tests the configuration warnings that a services node logs before it starts listening. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { createDistribution } from '../../../pkg/runtime/distribution.ts';
import { expectMentions } from '../../support/facts.ts';

describe('createDistribution', () => {
  it('accepts a secret shorter than 16 characters but logs a warning', () => {
    const heard: unknown[] = [];
    const log = (...line: unknown[]): void => void heard.push(line);
    createDistribution({ ip: '127.0.0.1', port: 0, secret: 'sixteen letters!', log });
    expect(heard).to.deep.equal([]);
    const { node } = createDistribution({ ip: '127.0.0.1', port: 0, secret: 'short', log });
    expect(node.config.secret).to.equal('short');
    expectMentions(JSON.stringify(heard), 'warn', 'config.secret', 5, 16);
  });
});
