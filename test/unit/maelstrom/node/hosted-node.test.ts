import { setImmediate } from 'node:timers/promises';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { nodeId } from '../../../../pkg/core/ids.ts';
import type { Body } from '../../../../pkg/maelstrom/message.ts';
import { HostedNode } from '../../../../pkg/maelstrom/node/hosted-node.ts';
import type { Program } from '../../../../pkg/maelstrom/node/node.ts';
import { RpcError } from '../../../../pkg/maelstrom/node/rpc-error.ts';
import { KeyValue, isMissing, isOutdated } from '../../../../pkg/maelstrom/node/services.ts';
import { FakeClock } from '../../../support/fakes.ts';

/**
 * Starts a node and returns hear(), which delivers a message, and wait(), which advances the clock. Both return the
 * bodies of the messages that the node sends as a result.
 */
function start(program: Program) {
  const sent: Body[] = [];
  const clock = new FakeClock();
  const hosted = new HostedNode(program, {
    incarnation: 1,
    seed: 1,
    clock,
    write: (line) => void sent.push(JSON.parse(line).body),
    log: () => {},
    congested: () => false,
  });
  const deliver = (body: Body): void =>
    hosted.receive({ src: nodeId('c1'), dest: nodeId('n0'), body });
  const after = async (event: () => void): Promise<Body[]> => {
    sent.length = 0;
    event();
    await setImmediate();
    return [...sent];
  };
  deliver({ type: 'init', node_id: 'n0', node_ids: ['n0'] });
  return {
    hear: (body: Body) => after(() => deliver(body)),
    wait: (ms: number) => after(() => clock.advance(ms)),
  };
}

const GO = { type: 'go', msg_id: 9 };

describe('a node with async handlers', () => {
  for (const [error, code] of [
    [new RpcError('abort', 'no'), 14],
    [new TypeError('no'), 13],
  ] as const) {
    it(`replies with error code ${code} when a handler rejects with ${error.name}`, async () => {
      const { hear } = start((node) => node.on('go', () => Promise.reject(error)));
      expect(await hear(GO)).to.deep.equal([{ type: 'error', code, text: 'no', in_reply_to: 9 }]);
    });
  }

  it("doesn't reply when a handler's promise resolves to undefined", async () => {
    const { hear } = start((node) => node.on('go', () => Promise.resolve()));
    expect(await hear(GO)).to.deep.equal([]);
  });

  it("replies as soon as a handler's sleep() call resolves", async () => {
    const { hear, wait } = start((node) =>
      node.on('go', () => node.sleep(10).then(() => ({ type: 'go_ok' }))),
    );
    expect([await hear(GO), await wait(9)]).to.deep.equal([[], []]);
    expect(await wait(1)).to.deep.equal([{ type: 'go_ok', in_reply_to: 9 }]);
  });

  it('measures the deadline from the time of the call when rpc() is called outside a handler', async () => {
    let ask: (() => void) | undefined;
    const { wait } = start((node) => {
      const report = (error: RpcError): void => node.send('c1', error.body);
      ask = () =>
        void node.rpc('n1', { type: 'ask' }, { deadlineMs: 50, retryMs: 30 }).catch(report);
    });
    await wait(1000);
    ask?.();
    expect(await wait(49)).to.deep.equal([{ type: 'ask', msg_id: 1 }]);
    expect((await wait(1))[0]).to.include({ type: 'error', code: 0 });
  });

  for (const [reply, result] of [
    [{ type: 'read_ok', value: 5 }, 5],
    [{ type: 'error', code: 20 }, [true, false]],
    [{ type: 'error', code: 22 }, [false, true]],
  ] as const) {
    it(`passes the outcome of KeyValue.read() to the handler when the store replies with ${JSON.stringify(reply)}`, async () => {
      const { hear } = start((node) =>
        node.on('go', async () => {
          const read = new KeyValue(node, 'lin-kv').read('k');
          return { type: 'go_ok', result: await read.catch((e) => [isMissing(e), isOutdated(e)]) };
        }),
      );
      await hear(GO);
      expect((await hear({ ...reply, in_reply_to: 1 }))[0]).to.deep.include({ result });
    });
  }
});
