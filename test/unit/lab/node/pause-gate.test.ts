import { expect } from 'chai';
import { describe, it } from 'mocha';
import { millis, nodeId } from '../../../../pkg/core/ids.ts';
import type { TransportHandlers } from '../../../../pkg/host/transport.ts';
import { NumberedTransport } from '../../../../pkg/lab/node/numbered-transport.ts';
import { PauseGate } from '../../../../pkg/lab/node/pause-gate.ts';

describe('PauseGate', () => {
  it("keeps a waiting message's ID if its sender restarts", () => {
    let restart = 0;
    let arrivals!: TransportHandlers<string>;
    const links = new NumberedTransport<string>(
      {
        send: () => 0,
        congested: () => false,
        pause() {},
        bind: (handlers) => void (arrivals = handlers),
      },
      () => restart,
    );
    const gate = new PauseGate();
    const ids: unknown[] = [];
    gate
      .transport(links)
      .bind({ message: (_from, _body, _holdMs, id) => ids.push(id), drained() {} });
    gate.set(true);
    arrivals.message(nodeId('n2'), 'old', millis(0));
    restart = 1;
    arrivals.message(nodeId('n2'), 'new', millis(0));
    gate.set(false);
    expect(ids).to.deep.equal([1, 1_000_000_001]);
  });
});
