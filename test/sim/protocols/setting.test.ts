/** The experiment settings that a protocol can read, and the requirements that it can declare with `needs`. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { loadConfig } from '../../../pkg/config/load.ts';
import { nodeAddresses } from '../../../pkg/experiment/schema/nodes.ts';
import { expectMentions, type Mention } from '../../support/facts.ts';
import { expectThrowsLabError } from '../../support/experiments/refusal.ts';
import { findShrunkFailure } from '../../support/experiments/search.ts';
import { simulateResult } from '../../support/experiments/simulate-result.ts';
import { temporaryFolders } from '../../support/temporary.ts';
import type { ExperimentConfig } from '../../../pkg/experiment/experiment.ts';
import { planRun } from '../../../pkg/lab/planner.ts';

/**
 * A Python program that uses f as its decision value, and reports two named checks: one that passes and one that fails.
 */
const PROGRAM = `
import json, sys
for line in sys.stdin:
    event = json.loads(line)["event"]
    answer = {"effects": []}
    if event["kind"] == "init":
        f = event["f"]
    elif event["kind"] == "start":
        answer = {"effects": [{"decide": f}]}
    elif event["kind"] == "check":
        run = event["run"]
        wrong = [node["id"] for node in run["nodes"] if node["decision"] == run["f"]]
        answer = {"violations": {"told": [], "silent": wrong}}
    print(json.dumps(answer), flush=True)
`;

describe('a custom protocol', () => {
  const folder = temporaryFolders();

  function experiment(file: string, text: string, nodes: number, f: number): ExperimentConfig {
    const path = join(folder(), file);
    writeFileSync(path, text);
    const protocol = file.endsWith('.py') ? { program: ['python3', path] } : { file: path };
    return loadConfig({
      file: 'x.yaml',
      text: JSON.stringify({
        experiment: 'protocol',
        protocol: { ...protocol, f, settings: { rounds: 0 } },
        nodes: { count: nodes },
      }),
      overrides: { engine: 'sim' },
    });
  }

  it('can read the fault tolerance from node.f', async () => {
    const code = 'export default { start(node) { node.decide(node.f); } };';
    const { result } = await simulateResult(experiment('f.mjs', code, 3, 2), 1);
    expect(result).to.nested.include({ verdict: 'pass', 'nodes[0].decision': 2 });
  });

  it("receives f and can name its own checks when it's an external program", async () => {
    const { result } = await simulateResult(experiment('f.py', PROGRAM, 2, 1), 1);
    expect(result).to.nested.include({ 'nodes[0].decision': 1 });
    const [told, silent] = result.checks.slice(-2);
    expect(told).to.include({ name: 'told', verdict: 'pass' });
    expect(silent).to.include({ name: 'silent', verdict: 'fail' });
    // The message names one of the two violating nodes, and counts the other.
    expectMentions(silent?.detail ?? '', 'n1', 1);
  });

  const refused: Readonly<Record<string, readonly Mention[]>> = {
    'needs: ({ n, f }) => n > 3 * f,': ['n > 3 * f', 'n = 3', 'f = 1'],
    "needs: ({ settings }) => settings.rounds > 0 || 'take some rounds',": ['take some rounds'],
    'needs({ n }) { return n > 3; },': ['n = 3', 'f = 1'],
    'needs: ({ m }) => m.n > 3,': ['m.mjs:1', 'needs', 'TypeError'],
  };
  for (const [needs, tells] of Object.entries(refused)) {
    it(`rejects an experiment that doesn't meet its declared requirement: { ${needs} }`, () => {
      const config = experiment('m.mjs', `export default { ${needs} start() {} };`, 3, 1);
      expectThrowsLabError(() => planRun(config, 1), 'ERR_PROTOCOL', 'm.mjs', ...tells);
    });
  }

  it('is never shrunk to a cluster size that its needs() function rejects', async () => {
    const code = `export default {
      needs: ({ n }) => n > 3,
      start(node) { node.decide(1); },
      checks: { zero: ({ nodes }) => nodes.every(({ decision }) => decision === 0) },
    };`;
    const config = experiment('m.mjs', code, 9, 1);
    const found = await findShrunkFailure({ config, check: 'zero' });
    expect(found && nodeAddresses(found.config)).to.have.length(4);
  });
});
