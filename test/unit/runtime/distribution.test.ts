/** Tests the security settings that a services node checks before it starts listening. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { createDistribution } from '../../../pkg/runtime/distribution.ts';
import { parseDistributionConfig } from '../../../pkg/runtime/parse-distribution-config.ts';
import { expectThrowsLabError } from '../../support/experiments/refusal.ts';

const HERE = { ip: '127.0.0.1', port: 0 };

const modeWith = (config: object): string =>
  parseDistributionConfig({ ...HERE, ...config }, () => '').security;

describe('createDistribution', () => {
  it('rejects a secret shorter than 16 characters', () => {
    const secret = 'sixteen letters!';
    expect(createDistribution({ ...HERE, secret }).node.config.secret).to.equal(secret);
    const create = () => createDistribution({ ...HERE, secret: secret.slice(1) });
    expectThrowsLabError(create, 'ERR_INSECURE', 'config.secret', 15, 16);
  });

  it('encrypts by default unless both "ip" and "listen" are loopback addresses', () => {
    expect([{}, { listen: 'localhost' }].map(modeWith)).to.deep.equal(['auth', 'auth']);
    for (const config of [{ listen: '0.0.0.0' }, { ip: 'alpha', listen: '127.0.0.1' }])
      expect(modeWith(config)).to.equal('tls');
  });
});
