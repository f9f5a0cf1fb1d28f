import { expect } from 'chai';
import { describe, it } from 'mocha';
import { allowedHosts } from '../../../pkg/cli/page-server.ts';

/** The Host header that a browser sends. */
const host = (port: number): string => new URL(`http://localhost:${port}`).host;

describe('the names of a page server', () => {
  it('have no port only where browsers leave it out', () => {
    expect(host(80)).to.equal('localhost');
    expect(allowedHosts(80)).to.include(host(80));
    expect(allowedHosts(8080)).to.include(host(8080)).and.not.to.include('localhost');
  });
});
