/** Following our advice must still run the user's rule, attacker, or protocol. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { main } from '../../../pkg/cli/main.ts';
import { loadConfig } from '../../../pkg/config/load.ts';
import { codeNamedIn } from '../../../pkg/config/named-code.ts';
import { seedExperiment } from '../../../pkg/lab/search/seed-experiment.ts';
import { expectMentions } from '../../support/facts.ts';
import { captured } from '../../support/processes/capture.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const FILES = {
  'rule.mjs': 'export default (values) => (values[0] + values.at(-1)) / 2;',
  'attacker.mjs': 'export default () => 5;',
  'honest.mjs': 'export default { send(node, message, to) { node.send(to, message); } };',
  'mode.mjs': readFileSync('test/fixtures/gossip-mode/spec.mjs', 'utf8'),
  'protocol.mjs': `export default {
    start(node) { node.broadcast({ value: 1 }); node.decide(1); },
    message() {},
  };`,
};

const RULE = { file: './rule.mjs' };
const ATTACKER = { nodes: 1, strategy: { file: './attacker.mjs' } };

const agreement = (section: object, liars?: object) => ({
  experiment: 'agreement',
  nodes: { inputs: [0, 1, 2, 3, 4, 5] },
  agreement: { f: 1, ...section },
  faults: { liars },
});

const PROTOCOL = {
  experiment: 'protocol',
  nodes: { count: 4 },
  protocol: { file: './protocol.mjs', f: 1 },
  faults: { liars: { nodes: 1, strategy: { file: './honest.mjs' } } },
};

const EXPERIMENTS = {
  'a rule in a synchronous model': agreement({ model: 'sync-byzantine', rule: RULE }, { nodes: 1 }),
  'a rule in a Byzantine model': agreement({
    model: 'async-byzantine',
    rule: { ...RULE, factor: 0.5 },
  }),
  'a rule without a factor': agreement({ rule: RULE }),
  'a rule with a factor': agreement({ rule: { ...RULE, factor: 0.5 } }),
  'a rule with a setting of another model': agreement({ rule: RULE, weights: 'metropolis' }),
  'an attacker': agreement({ model: 'async-byzantine' }, ATTACKER),
  'an attacker in a model without lies': agreement({ model: 'sync-omission' }, ATTACKER),
  'an attacker with a setting of another strategy': agreement(
    { model: 'sync-byzantine' },
    { ...ATTACKER, lastRound: 1 },
  ),
  'a gossip protocol': {
    experiment: 'gossip',
    nodes: { count: 3 },
    gossip: { mode: { file: './mode.mjs' } },
  },
  "a custom protocol's Byzantine strategy": PROTOCOL,
};

/** Advice that would replace the code without a `--set` option. */
const REPLACING =
  /default rule|(?:remove|different|set) faults\.liars\.strategy[ =.]|use (?:omit|the silent-after)/i;

const setsIn = (line: string) =>
  [...line.matchAll(/--set (?:'([^']+)'|([^\s),]+?)[.),]?(?=\s|$))/g)].map(([, a, b]) => (a ?? b)!);

describe('advice for an experiment', () => {
  const temporary = temporaryFolders();

  function save(experiment: object): string {
    const folder = temporary();
    for (const [name, text] of Object.entries(FILES)) writeFileSync(join(folder, name), text);
    writeFileSync(
      join(folder, 'x.yaml'),
      JSON.stringify({ engine: 'sim', seed: 1, ...experiment }),
    );
    return join(folder, 'x.yaml');
  }

  async function outputOf(command: string, file: string, ...args: string[]): Promise<string> {
    const folder = command === 'explore' ? [] : ['--out', temporary()];
    const { out, err } = await captured(() =>
      main('murmuration', [command, file, ...folder, ...args]),
    );
    return out + err;
  }

  for (const [name, experiment] of Object.entries(EXPERIMENTS))
    it(`keeps ${name}`, async () => {
      const file = save(experiment);
      const outputs = [
        await outputOf('run', file),
        await outputOf('sim', file, '--runs', '3', '--jobs', '1'),
        await outputOf('explore', file),
      ];
      const { length: files } = codeNamedIn(experiment);
      for (const output of outputs) {
        expect(output).to.match(/^(?:PASS|UNKNOWN|ERR_EXPLORE|ERR_CONFIG|\S+x\.yaml)/m);
        expect(output).to.not.match(REPLACING);
        for (const line of output.split('\n')) {
          const [sets, swarm] = [setsIn(line), line.includes('--swarm')];
          if (sets.length === 0 && !swarm) continue;
          const config = loadConfig({ file, overrides: { sets } });
          const { config: followed } = seedExperiment({ config, swarm, isSearch: true }, 1);
          expect(codeNamedIn(followed), line).to.have.length(files);
        }
      }
    });

  it('still makes a built-in rule, or an async-crash rule with a factor, small enough to explore', async () => {
    for (const experiment of [
      agreement({ model: 'sync-byzantine' }),
      EXPERIMENTS['a rule with a factor'],
    ]) {
      const file = save(experiment);
      const sets = setsIn(await outputOf('explore', file)).flatMap((set) => ['--set', set]);
      expectMentions(await outputOf('explore', file, ...sets), 'PASS');
    }
  });
});
