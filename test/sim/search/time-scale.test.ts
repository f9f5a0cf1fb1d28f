/** Multiplying all of an experiment's times by 100 changes neither its verdict nor its counts, for any kind of user code. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { longIf } from '../../support/effort.ts';
import { call } from '../../support/processes/tcp-run-command.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const example = (name: string) => join(REPO_ROOT, 'examples', name);

const CODE = {
  'rounds.mjs': `export default {
    state: () => ({ round: 0, heard: new Set() }),
    start(node) { node.after(700 * node.settings.unit, 'round'); },
    timer(node) {
      if (node.state.heard.size === node.peers.length && ++node.state.round >= 3) return node.decide(1);
      node.broadcast('hello');
      node.after(700 * node.settings.unit, 'round');
    },
    message(node, _, from) { node.state.heard.add(from); },
  };`,
  'batch.mjs': `export default {
    learned(node, rumor) { node.after(200 * node.settings.unit, rumor); },
    timer(node, rumor) { for (const peer of node.sample(2)) node.tell(peer, rumor); },
  };`,
};

interface Case {
  /** The experiment, if a millisecond becomes `unit` of them. */
  readonly of: (unit: number) => object;
  readonly counts: readonly string[];
}

const network = (unit: number, more = {}) => ({
  delayMs: { min: 10 * unit, max: 400 * unit },
  latencyMs: unit,
  ...more,
});
const protocol = (unit: number, more = {}) => ({
  experiment: 'protocol',
  protocol: { file: './rounds.mjs', settings: { unit }, ...more },
  nodes: { count: 3 },
  network: network(unit, { loss: 0.1 }),
});
const gossip = (unit: number) => ({
  experiment: 'gossip',
  nodes: { count: 12 },
  gossip: { mode: { file: './batch.mjs', settings: { unit } }, messages: { count: 1 } },
  network: network(unit),
});
const agreement = (unit: number, section: object, faults = {}) => ({
  experiment: 'agreement',
  nodes: { count: 7 },
  agreement: { model: 'async-byzantine', f: 1, ...section },
  network: network(unit),
  faults,
});

const CASES: Readonly<Record<string, Case>> = {
  'a protocol that decides': { of: protocol, counts: ['sent'] },
  'a protocol with churn': {
    of: (unit) => ({
      ...protocol(unit, { forMs: 20_000 * unit }),
      faults: { random: { churn: { stayMs: 3000 * unit, awayMs: 100 * unit } } },
    }),
    counts: ['sent'],
  },
  'a protocol with a scheduled partition': {
    of: (unit) => ({
      ...protocol(unit),
      faults: {
        schedule: [{ fault: 'partition', nodes: ['n1'], atMs: 500 * unit, forMs: 2000 * unit }],
      },
    }),
    counts: ['sent'],
  },
  'a gossip protocol': { of: gossip, counts: ['coverage'] },
  'a gossip protocol at large scale': {
    of: (unit) => ({ ...gossip(unit), trace: { level: 'sums' } }),
    counts: ['coverage'],
  },
  'an averaging protocol': {
    of: (unit) => ({
      experiment: 'gossip',
      nodes: { count: 6 },
      averaging: {
        protocol: { file: example('papers/push-flow.mjs') },
        cycleMs: 1000 * unit,
        stop: { after: 20 },
      },
      network: network(unit),
    }),
    counts: ['sent'],
  },
  'an averaging rule': {
    of: (unit) => agreement(unit, { rule: { file: example('own-rule/middle.mjs') } }),
    counts: ['rounds', 'sent'],
  },
  'an attacker': {
    of: (unit) =>
      agreement(
        unit,
        {},
        { liars: { nodes: 1, strategy: { file: example('own-rule/cosine.mjs') } } },
      ),
    counts: ['rounds', 'sent'],
  },
};

describe('a time scale of 100', () => {
  const temporary = temporaryFolders();

  async function outputOf(experiment: object) {
    const folder = temporary();
    for (const [name, code] of Object.entries(CODE)) writeFileSync(join(folder, name), code);
    writeFileSync(
      join(folder, 'x.yaml'),
      JSON.stringify({ engine: 'sim', seed: 1, ...experiment }),
    );
    const jobs = 'sweep' in experiment ? ['--jobs', '1'] : [];
    const { stdout, stderr } = await call('run', [
      join(folder, 'x.yaml'),
      '--json',
      ...jobs,
      '--out',
      join(folder, 'out'),
    ]);
    expect(stdout, stderr).to.not.equal('');
    return JSON.parse(stdout);
  }

  for (const [name, { of, counts }] of Object.entries(CASES)) {
    it(`doesn't change a run of ${name}`, async () => {
      const [fast, slow] = [await outputOf(of(1)), await outputOf(of(100))];
      expect([fast.verdict, slow.verdict], slow.summary).to.deep.equal(['pass', 'pass']);
      expect(slow.exercised.faults).to.deep.equal(fast.exercised.faults);
    });

    longIf(name.includes('large scale'))(`doesn't change a sweep of ${name}`, async () => {
      const sweep = { repeat: 5 };
      const [fast] = (await outputOf({ ...of(1), sweep })).cells;
      const [slow] = (await outputOf({ ...of(100), sweep })).cells;
      expect(slow.verdicts).to.deep.equal(fast.verdicts).and.include({ pass: 5 });
      for (const count of counts)
        expect(slow[count].mean, count).to.equal(fast[count].mean).and.be.above(0);
    });
  }
});
