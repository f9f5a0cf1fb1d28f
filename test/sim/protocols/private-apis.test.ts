/** If Node.js removes a private API that we rely on, the run must stop instead of giving a different verdict. */
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { sandboxOf } from '../../../pkg/cli/maelstrom/sandbox.ts';
import { takeDescriptor } from '../../../pkg/user-code/program.ts';
import { REPO_ROOT } from '../../support/repository.ts';

describe('a missing private API', () => {
  it('stops an external program whose pipes have no descriptor', () => {
    expect(() => takeDescriptor(new PassThrough())).to.throw(/file descriptor/);
  });

  it("stops a Glomers program whose rejections couldn't be detected", () => {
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
