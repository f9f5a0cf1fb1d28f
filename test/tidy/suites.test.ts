import { createRequire } from 'node:module';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { REPO_ROOT } from '../support/repository.ts';

const require = createRequire(join(REPO_ROOT, 'package.json'));
const { lookupFiles } = require('mocha/lib/cli/lookup-files.js');

// Mocha only warns about a pattern that matches nothing, such as one that has braces but no wildcard.
describe('the test suites', () => {
  for (const suite of ['quick', 'slow', 'timed', 'hosts', 'portable']) {
    it(`finds files for every pattern of the ${suite} suite`, () => {
      for (const pattern of [require(`./test/mocha/${suite}.cjs`).spec].flat())
        expect(lookupFiles(pattern, ['js']), pattern).to.have.length.above(0);
    });
  }
});
