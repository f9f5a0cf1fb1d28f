import { expect } from 'chai';
import { describe, it } from 'mocha';
import { LabError } from '../../../../pkg/core/errors.ts';
import { nodeId } from '../../../../pkg/core/ids.ts';
import { ResponseCollector } from '../../../../pkg/services/rumors/answer-collector.ts';

describe('ResponseCollector', () => {
  it("keeps the response of a member that restarts, and doesn't wait for it again", () => {
    const [a, b] = [nodeId('a'), nodeId('b')];
    const replies: unknown[] = [];
    const collector = new ResponseCollector({
      from: new Map([
        [a, 'a'],
        [b, 'b'],
      ]),
      deadline: 1,
      timeoutMs: 1,
      reply: (...reply) => replies.push(reply),
    });
    collector.accept(a, true);
    collector.expect(a, 'a');
    collector.reject(a, new LabError('ERR_NOT_RUNNING', ''));
    collector.accept(b, true);
    expect(replies).to.deep.equal([[{}, { a: true, b: true }]]);
  });
});
