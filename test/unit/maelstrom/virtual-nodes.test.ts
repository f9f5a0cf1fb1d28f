import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { Program } from '../../../pkg/maelstrom/node/node.ts';
import { SILENT_OBSERVER, virtualSession } from '../../../pkg/maelstrom/virtual-nodes.ts';
import { RoutedMessage } from '../../../pkg/maelstrom/workbench/network/routed-message.ts';
import { TaskScheduler } from '../../../pkg/maelstrom/workbench/scheduler.ts';
import { findWorkload } from '../../../pkg/maelstrom/workbench/workloads/registry.ts';
import { SETTINGS } from '../../support/maelstrom/glomers.ts';

const NUMBERS = Array.from({ length: 20 }, (_, index) => index);

/** Responds to `count` by sending all the numbers in one step. */
const counter: Program = (node) =>
  node.on('count', () => {
    for (const number of NUMBERS) node.send('c1', { type: 'number', number });
    return undefined;
  });

/**
 * Starts and initializes n0, and records the numbers that it sends. Each of the node's steps takes some virtual time.
 */
function startNode() {
  const { nodes } = virtualSession(
    { ...SETTINGS, workload: 'echo', nodes: ['n0'], concurrency: 1 },
    findWorkload('echo')!,
    {
      spawn: () => ({ program: counter, run: (step) => step() }),
      isTimed: true,
      observer: SILENT_OBSERVER,
    },
  );
  const scheduler = new TaskScheduler();
  const sent: number[] = [];
  nodes.attach({
    scheduler,
    fromNode: (_, line) => {
      const { body } = JSON.parse(line);
      if (body.type === 'number') sent.push(body.number);
    },
  });
  const deliver = (body: RoutedMessage['message']['body']): void =>
    nodes.deliver('n0', new RoutedMessage(0, { src: 'c1', dest: 'n0', body }));
  const settle = (): void => scheduler.advance(scheduler.now + 1000);
  nodes.start('n0');
  deliver({ type: 'init', msg_id: 1, node_id: 'n0', node_ids: ['n0'] });
  settle();
  return { nodes, sent, deliver, settle };
}

describe('a Glomers node in virtual time', () => {
  it('emits messages in the order in which the program sent them', () => {
    const { sent, deliver, settle } = startNode();
    deliver({ type: 'count' });
    settle();
    expect(sent).to.deep.equal(NUMBERS);
  });

  it('drops its unsent messages when it is killed', () => {
    const { nodes, sent, deliver, settle } = startNode();
    deliver({ type: 'count' });
    nodes.kill('n0');
    settle();
    expect(sent).to.deep.equal([]);
  });

  it('waits until it resumes to handle a message that arrived while it was paused', () => {
    const { nodes, sent, deliver, settle } = startNode();
    nodes.pause('n0');
    deliver({ type: 'count' });
    settle();
    expect(sent).to.deep.equal([]);
    nodes.resume('n0');
    settle();
    expect(sent).to.have.members(NUMBERS);
  });
});
