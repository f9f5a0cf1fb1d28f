/** If Node.js removes a private API that we rely on, the run must stop instead of giving a different verdict. */
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { sandboxOf } from '../../../pkg/cli/maelstrom/sandbox.ts';
import { takeDescriptor } from '../../../pkg/user-code/programs/program.ts';
import { REPO_ROOT } from '../../support/repository.ts';

describe('a missing private Node.js API', () => {
  it('makes takeDescriptor() throw when a pipe exposes no file descriptor', () => {
    expect(() => takeDescriptor(new PassThrough())).to.throw(/file descriptor/);
  });

  it('makes sandboxOf() throw when process._tickCallback is unavailable', () => {
    const bin = join(REPO_ROOT, 'examples/glomers/counter.mjs');
    const original: unknown = Reflect.get(process, '_tickCallback');
    expect(() => sandboxOf(bin, [])).not.to.throw();
    Reflect.set(process, '_tickCallback', undefined);
    try {
      expect(() => sandboxOf(bin, [])).to.throw(/_tickCallback/);
    } finally {
      Reflect.set(process, '_tickCallback', original);
    }
  });
});
