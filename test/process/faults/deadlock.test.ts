import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run, type During } from '../../../pkg/lab/index.ts';
import { longIf } from '../../support/effort.ts';
import { temporaryFolders } from '../../support/temporary.ts';

/** Each node decides on the event that `settings.on` names, and has nothing else to do. */
const WAITING = `const decide = (node, event) => { if (node.settings.on === event && !node.state.isDone) { node.state.isDone = true; node.decide(1); } };
export default {
  state: () => ({ isDone: false }),
  start(node, saved) {
    if (node.settings.on === 'timer') node.after(node.settings.ms, 't');
    if (node.id === 'n2' && ['down', 'back'].includes(node.settings.on)) node.decide(1);
    node.broadcast(0);
  },
  message: (node) => decide(node, 'message'),
  timer: (node) => decide(node, 'timer'),
  down: (node) => decide(node, 'down'),
  back: (node) => decide(node, 'back'),
};`;

/** Much longer than it takes to detect a deadlock. */
const ms = 2000;

const on = (fault: object) => ({ faults: { schedule: [{ nodes: ['n2'], ...fault }] } });

describe('a custom protocol over TCP', () => {
  const folder = temporaryFolders();

  function resultOf(event: string, more: object = {}, during?: During) {
    const file = join(folder(), 'waiting.mjs');
    writeFileSync(file, WAITING);
    const protocol = { file, f: 1, settings: { on: event, ms } };
    const experiment = { experiment: 'protocol', nodes: { count: 2 }, protocol, ...more } as const;
    return run(experiment, { seed: 1, ...(during && { during }) });
  }

  for (const [name, more] of [
    ['no faults', {}],
    [
      'lost and duplicated messages',
      { nodes: { count: 4 }, network: { loss: 0.3, duplicate: 0.3 } },
    ],
    ['a crash', { nodes: { count: 3 }, ...on({ fault: 'crash', atMs: 0 }) }],
    ['a restart', on({ fault: 'restart', atMs: 50, forMs: 50 })],
  ] as const)
    longIf(name === 'no faults' || name === 'a restart')(
      `ends at a deadlock after ${name}`,
      async () => {
        const { verdict, summary, cause } = await resultOf('never', more);
        expect(verdict).to.equal('fail');
        expect(summary).to.match(/^Deadlock/);
        expect(cause).to.include('ran out of events');
      },
    );

  for (const [name, event, more] of [
    ['a timer', 'timer', {}],
    ['a delayed message', 'message', { network: { delayMs: ms } }],
    ['a held message', 'message', on({ fault: 'hold', atMs: 0, forMs: ms })],
    ['a paused node', 'message', on({ fault: 'pause', atMs: 0, forMs: ms })],
    ['a crash', 'down', on({ fault: 'crash', atMs: ms })],
    ['a restart', 'back', on({ fault: 'restart', atMs: 100, forMs: ms })],
    ['a join', 'back', on({ fault: 'join', atMs: ms })],
  ] as const)
    longIf(['a held message', 'a crash', 'a join'].includes(name))(
      `isn't deadlocked while it waits for ${name}`,
      async () => {
        const { verdict, summary } = await resultOf(event, more);
        expect(verdict, summary).to.equal('pass');
      },
    );

  it("stays open for a test's callback", async () => {
    const { verdict } = await resultOf('down', {}, async ({ sleep, crash }) => {
      await sleep(ms);
      await crash('n2');
    });
    expect(verdict).to.equal('pass');
  });
});
