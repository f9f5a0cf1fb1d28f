/** Client workloads for custom protocols, and the linearizability of their reads and writes. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { after, before, describe, it } from 'mocha';
import type { Finding } from '../../../pkg/checkers/check.ts';
import { loadConfig } from '../../../pkg/config/load.ts';
import { simRunner } from '../../../pkg/lab/search/trial.ts';
import { expectMentions } from '../../support/facts.ts';
import { expectThrowsLabError } from '../../support/experiments/refusal.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { simulateResult } from '../../support/experiments/simulate-result.ts';
import type { ExperimentConfig } from '../../../pkg/experiment/experiment.ts';
import { planRun } from '../../../pkg/lab/planner.ts';

const STORE = join(REPO_ROOT, 'examples/protocol/store.mjs');

function experiment(file: string, load: object): ExperimentConfig {
  const text = JSON.stringify({
    experiment: 'protocol',
    protocol: { file, f: 1, load },
    nodes: { count: 3 },
    network: { delayMs: { mean: 15 } },
  });
  return loadConfig({ file: 'x.yaml', text, overrides: { engine: 'sim' } });
}

describe('a client workload', () => {
  let folder: string;
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'murmuration-load-'));
  });
  after(() => rmSync(folder, { recursive: true, force: true }));

  async function linearizable(code: string, seeds: number): Promise<(Finding | undefined)[]> {
    const file = join(folder, 'store.mjs');
    writeFileSync(file, code);
    const config = experiment(file, { rate: 100, forMs: 600, keys: 1 });
    const findings: (Finding | undefined)[] = [];
    for (let seed = 1; seed <= seeds; seed++) {
      const { judgement } = await simRunner(true)(config, seed);
      findings.push(judgement.checks.find(({ name }) => name === 'linearizable'));
    }
    return findings;
  }

  it('is generated from the seed with the configured rate, time window, and operation mix', () => {
    const load = { rate: 1000, fromMs: 100, forMs: 2000, operations: { read: 3, add: 1 }, keys: 2 };
    const config = experiment(STORE, load);
    const { plan } = planRun(config, 1).setup;
    const again = planRun(config, 1).setup.plan;
    expect(plan).to.deep.equal(again);
    if (plan.experiment !== 'protocol') throw new Error('not a protocol');
    const { requests } = plan;
    expect(requests).to.have.length(2000);
    expect(requests.every(({ atMs }) => atMs >= 100 && atMs <= 2100)).to.equal(true);
    // We expect 500 "add" requests, with a standard deviation of 19.
    expect(requests.filter(({ name }) => name === 'add').length).to.be.within(400, 600);
    expect(new Set(requests.map(({ node }) => node)).size).to.equal(3);
  });

  it('passes the linearizability check when every operation uses a majority quorum', async () => {
    const findings = await linearizable(readFileSync(STORE, 'utf8'), 5);
    expect(findings.map((finding) => finding?.verdict)).to.deep.equal(Array(5).fill('pass'));
  });

  it('fails the linearizability check when reads skip the write-back', async () => {
    const code = readFileSync(STORE, 'utf8');
    const mutant = code.replace(
      "if (kind === 'tell') store(node, operation);",
      "if (kind === 'tell' && operation.write !== undefined) store(node, operation);",
    );
    expect(mutant).to.not.equal(code);
    const failed = (await linearizable(mutant, 40)).filter((found) => found?.verdict === 'fail');
    expect(failed).to.not.deep.equal([]);
    expectMentions(failed[0]?.detail ?? '', 'k1', 'read');
  });

  for (const answers of [true, false]) {
    it(`waits for a response or a timeout before a client's next request (server responds: ${answers})`, async () => {
      const file = join(folder, 'slow.mjs');
      const answer = answers ? 'node.answer({ id: Number(name) }, 1)' : 'undefined';
      writeFileSync(
        file,
        `export default {
          request: (node, { id }) => node.after(50, String(id)),
          timer: (node, name) => ${answer},
        };`,
      );
      const load = { rate: 1000, forMs: 20, clients: 2, timeoutMs: 80 };
      const { records } = await simulateResult(experiment(file, load), 1);
      const asked = records.filter(({ kind }) => kind === 'request');
      expect(asked).to.have.length(20);
      // There are two clients. Each request gets a response after 50 ms or times out after 80 ms.
      const first = asked.filter(({ node }) => node === 'n1').map(({ at }) => at);
      const pauses = first.slice(1).map((at, i) => at - (first[i] ?? 0));
      for (const pause of pauses) expect(pause).to.be.closeTo(answers ? 50 : 80, 1);
      expect(new Set(asked.map(({ node }) => node))).to.have.property('size', 2);
    });
  }

  it('is rejected when it would generate too many requests', () => {
    expectThrowsLabError(
      () => experiment(STORE, { rate: 50_000, forMs: 1000 }),
      'ERR_CONFIG',
      'protocol.load.rate',
      50_000,
      10_000,
    );
  });
});
