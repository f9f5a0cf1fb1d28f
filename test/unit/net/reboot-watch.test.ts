import { expect } from 'chai';
import { afterEach, describe, it } from 'mocha';
import { millis } from '../../../pkg/core/ids.ts';
import { TestNode, closeNodes } from '../../support/network/test-node.ts';

const OPTIONS = {
  successors: 'accept',
  limits: { redialMs: 1, redialMsMax: 4, silenceMs: 10 },
} as const;

const open = async (id: string, port = 0) => (await TestNode.open(id, { ...OPTIONS, port })).bind();

/** Returns a node, and a peer that doesn't acknowledge the node's message. */
async function withSilentPeer(weDial: boolean) {
  const [node, peer] = [await open('n2'), await open('n1')];
  if (weDial) node.dial(peer);
  else peer.dial(node);
  await Promise.all([node.untilEvent('up n1'), peer.untilEvent('up n2')]);
  peer.transport.pause(true);
  node.transport.send(peer.id, 'waiting', millis(0));
  return { node, peer };
}

const warningsOf = ({ log }: TestNode) => log.filter(({ level }) => level === 'warn');

describe("a process that asks for a silent peer's ID", () => {
  afterEach(closeNodes);

  it("replaces the peer if it has the peer's address", async () => {
    const { node, peer } = await withSilentPeer(true);
    peer.mesh.stopListening();
    const next = await open('n1', peer.mesh.address.port);
    next.dial(node);
    next.transport.send(node.id, 'rebooted', millis(0));
    await node.until(() => node.bodies.includes('rebooted'), 'a message');
    expect(warningsOf(node)).to.have.length(1);
  });

  for (const weDial of [true, false])
    it(`is refused with one warning while a peer that ${weDial ? 'we dialed' : 'dialed us'} still has its address`, async () => {
      const { node, peer } = await withSilentPeer(weDial);
      (await open('n1')).dial(node);
      await peer.until(() => peer.turnedAway.length >= 3, 'three checks of its address');
      peer.transport.pause(false);
      await peer.until(() => peer.bodies.includes('waiting'), 'the message');
      expect(node.events).to.deep.equal(['up n1']);
      expect(warningsOf(node)).to.have.length(1);
      expect(warningsOf(peer)).to.deep.equal([]);
    });
});
