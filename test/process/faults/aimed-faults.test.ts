/** An aimed fault hits the node that last emitted an event, in both engines and in any language. */
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run } from '../../../pkg/lab/index.ts';
import { readTrace } from '../../../pkg/trace/read.ts';
import { protocolExperiments, UNTIL_DECIDED } from '../../support/experiments/protocol-files.ts';
import { longIf } from '../../support/effort.ts';
import { temporaryFolders } from '../../support/temporary.ts';

/** n2 emits an event and tells n3, which emits another and decides. The others decide when n3 tells them to. */
const PROGRAMS = {
  javascript: `export default {
    start(node) { if (node.input === 2) { node.emit('leader'); node.send('n3', 1); } },
    message(node) { node.id === 'n3' ? node.after(100, 'lead') : node.decide(1); },
    timer(node, name) {
      if (name === 'tell') return node.broadcast(1);
      node.emit('leader'); node.decide(1); node.after(100, 'tell');
    },
  };`,
  python: `
class Leader(Node):
    def start(self, saved=None):
        if self.input == 2:
            self.emit("leader")
            self.send("n3", 1)

    def message(self, message, sender):
        self.after(100, "lead") if self.id == "n3" else self.decide(1)

    def timer(self, name):
        if name == "tell":
            return self.broadcast(1)
        self.emit("leader")
        self.decide(1)
        self.after(100, "tell")

run(Leader)`,
};

function pausedIn(folder: string) {
  return [...readTrace(join(folder, 'trace.jsonl'))].flatMap((record) =>
    record.kind === 'fault' && record['turn'] === 'begin' ? record['nodes'] : [],
  );
}

describe('an aimed fault', () => {
  const experiments = protocolExperiments();
  const newFolder = temporaryFolders();

  function experimentOf(language: keyof typeof PROGRAMS, trigger: object) {
    const schedule = [{ fault: 'pause', nodes: ['n1'], aimed: true, forMs: 10, ...trigger }];
    return experiments[language](PROGRAMS[language], { faults: { schedule } });
  }

  for (const language of ['javascript', 'python'] as const)
    for (const engine of ['sim', 'tcp'] as const)
      longIf(language === 'python' && engine === 'tcp')(
        `hits the node that last emitted an event, and repeats (${language}, ${engine})`,
        async () => {
          const [out, again] = [join(newFolder(), 'run'), join(newFolder(), 'run')];
          await run(experimentOf(language, { whenDecided: 1 }), {
            engine,
            out,
            set: UNTIL_DECIDED,
          });
          expect(pausedIn(out)).to.deep.equal(['n3']);
          await run(join(out, 'config.yaml'), { engine: 'sim', out: again });
          expect(pausedIn(again)).to.deep.equal(['n3']);
        },
      );

  it('hits the node in the schedule if no node has emitted an event', async () => {
    const out = join(newFolder(), 'run');
    await run(experimentOf('javascript', { atMs: 0 }), { out });
    expect(pausedIn(out)).to.deep.equal(['n1']);
  });
});

describe('an aimed split', () => {
  const { javascript } = protocolExperiments();
  for (const engine of ['sim', 'tcp'] as const)
    it(`drops only one node's messages if every node emits at once (${engine})`, async () => {
      const code = `export default {
        start: (node) => node.after(200, 'go'),
        timer(node) { node.emit('go'); node.broadcast({}); node.decide(1); },
        message() {},
      };`;
      const split = {
        fault: 'split',
        nodes: 1,
        aimed: true,
        after: 'emit',
        atMs: 0,
        latestMs: 900,
        forMs: 5000,
      };
      const fields = {
        nodes: { count: 4 },
        network: { delayMs: 100 },
        faults: { schedule: [split] },
      };
      const { traffic } = await run(javascript(code, fields), { engine, set: UNTIL_DECIDED });
      expect(traffic).to.include({ sent: 12, droppedByFault: 6 });
    });
});
