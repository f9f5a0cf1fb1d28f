/** Replays the experiments in `test/regressions`, each of which exposed a bug in Murmuration and must keep passing. */
import { readdirSync } from 'node:fs';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { simRunner } from '../../../pkg/lab/search/trial.ts';
import { agreementConfig } from '../../support/experiments/config.ts';

describe('regression cases from simulation testing', () => {
  for (const name of readdirSync('test/regressions')) {
    it(name, async () => {
      const file = `test/regressions/${name}`;
      const config = agreementConfig({ file });
      const { judgement } = await simRunner(false)(config, config.seed ?? 1);
      const replay = `replay: node cmd/run.js --config ${file} --engine sim`;
      expect(judgement.verdict, replay).to.equal('pass');
    });
  }
});
