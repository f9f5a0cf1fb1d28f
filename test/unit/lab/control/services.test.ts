import { expect } from 'chai';
import { describe, it } from 'mocha';
import { experimentService } from '../../../../pkg/lab/control/services.ts';
import { expectThrowsLabError } from '../../../support/experiments/refusal.ts';

describe('experimentService', () => {
  const GO = JSON.stringify({ epochMs: 1 });

  it('turns method calls into control messages and rejects malformed ones', () => {
    const heard: unknown[] = [];
    const service = experimentService((message) => heard.push(message));
    service['go']?.(GO, () => undefined);
    expect(heard).to.deep.equal([{ kind: 'go', epochMs: 1 }]);
    expectThrowsLabError(
      () => service['go']?.('{}', () => undefined),
      'ERR_BAD_SHAPE',
      'go.epochMs',
    );
  });

  it("rethrows a handler's error as an uncaught exception", async () => {
    const bug = new Error('a bug');
    const service = experimentService(() => {
      throw bug;
    });
    const others = process.listeners('uncaughtException');
    process.removeAllListeners('uncaughtException');
    try {
      const thrown = new Promise((resolve) => process.once('uncaughtException', resolve));
      service['go']?.(GO, () => undefined);
      expect(await thrown).to.equal(bug);
    } finally {
      for (const listener of others) process.on('uncaughtException', listener);
    }
  });
});
