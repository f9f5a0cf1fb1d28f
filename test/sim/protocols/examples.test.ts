/**
 * The protocols in `examples/protocol/` pass their checks, and simulation finds a typical bug injected into each one.
 */
import { expect } from 'chai';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'mocha';
import { loadConfig } from '../../../pkg/config/load.ts';
import { simRunner } from '../../../pkg/lab/search/trial.ts';
import { read, REPO_ROOT } from '../../support/repository.ts';
import type { ExperimentConfig } from '../../../pkg/experiment/experiment.ts';

interface Bug {
  readonly what: string;
  /** The example's original code, which `wrong` replaces. */
  readonly right: string;
  readonly wrong: string;
  readonly check: string;
  /** Settings that expose the bug. */
  readonly sets?: readonly string[];
}

const restartOfOne = (atMs: number): string =>
  `{ fault: restart, nodes: [n1], atMs: ${atMs}, forMs: 1 }`;

const BUGS: Readonly<Record<string, readonly Bug[]>> = {
  'raft-election.ts': [
    {
      what: 'a vote is sent but not saved',
      right: 'node.save({ term, votedFor });',
      wrong: 'node.save({ term, votedFor: null });',
      check: 'one leader per term',
      sets: [
        'nodes.count=3',
        'network.delayMs={min: 1, max: 60}',
        'protocol.settings.electionMs=100',
        `faults.schedule=[${[140, 160, 180, 200].map(restartOfOne).join(', ')}]`,
      ],
    },
    {
      what: 'a duplicated vote is counted twice',
      right: 'if (!state.votes.includes(from)) state.votes.push(from);',
      wrong: 'state.votes.push(from);',
      check: 'one leader per term',
    },
  ],
  'two-phase-commit.py': [
    {
      what: 'a vote is sent but not saved',
      right: 'return save(node) if node["vote"]',
      wrong: 'return [] if node["vote"]',
      check: 'atomic',
    },
  ],
  'ben-or.ts': [
    {
      what: 'a node decides on a value that only one honest node may have proposed',
      right: 'if (isCertain && !state.decided)',
      wrong: 'if (count(most) > f && !state.decided)',
      check: 'agreement',
    },
  ],
};

/** The number of seeds that each correct protocol must pass. */
const PASSING = 5;

/** Each bug must be found within this many seeds. */
const SEARCHED = 100;

describe('an example protocol', () => {
  let folder = '';

  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'murmuration-protocols-'));
  });

  after(() => rmSync(folder, { recursive: true, force: true }));

  for (const [file, bugs] of Object.entries(BUGS)) {
    const experiment = `examples/protocol/${file.replace(/\.\w+$/, '.yaml')}`;
    const load = (place: string, sets: Bug['sets'] = []): ExperimentConfig =>
      loadConfig({
        file: join(place, 'x.yaml'),
        text: read(experiment),
        overrides: { engine: 'sim', sets },
      });

    it(`passes every check: ${file}`, async () => {
      const config = load(join(REPO_ROOT, 'examples/protocol'));
      const idle: number[] = [];
      for (let seed = 1; seed <= PASSING; seed++) {
        const { judgement } = await simRunner(true)(config, seed);
        const open = judgement.checks.filter(({ verdict }) => verdict !== 'pass');
        // If the Byzantine nodes had no message to forge, the run is vacuous. Allow that for some seeds, but not for
        // all.
        if (open.some(({ vacuous }) => vacuous)) idle.push(seed);
        const wrong = open.filter(({ vacuous }) => vacuous !== true);
        expect(wrong, `seed ${seed}`).to.deep.equal([]);
      }
      expect(idle.length).to.be.below(PASSING);
    });

    for (const { what, right, wrong, check, sets } of bugs) {
      it(`fails the expected check when ${what}: ${file}`, async () => {
        const source = read(`examples/protocol/${file}`);
        expect(source.split(right)).to.have.length(2);
        writeFileSync(join(folder, file), source.replace(right, wrong));
        const config = load(folder, sets);
        const violated = new Set<string>();
        for (let seed = 1; seed <= SEARCHED && violated.size === 0; seed++) {
          const { judgement } = await simRunner(true)(config, seed);
          for (const { name, verdict } of judgement.checks) {
            if (verdict === 'fail') violated.add(name);
          }
        }
        expect([...violated]).to.deep.equal([check]);
      });
    }
  }
});
