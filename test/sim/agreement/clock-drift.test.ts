import { expect } from 'chai';
import { describe, it } from 'mocha';
import { simEngine } from '../../../pkg/lab/sim/simulate.ts';
import type { TraceRecord } from '../../../pkg/trace/record.ts';
import { agreementConfig } from '../../support/experiments/config.ts';
import { planRun } from '../../../pkg/lab/planner.ts';
import { judgeAgreement } from '../../support/judge-agreement.ts';

const NODES = 'nodes: {count: 5, inputs: [0, 1, 0.5, 0.25, 0.75]}';

async function simulated(text: string, seed: number) {
  const config = agreementConfig({ file: 'x.yaml', text });
  const plan = planRun(config, seed);
  const records: TraceRecord[] = [];
  await simEngine({ fast: false })(plan, {
    observe: (event) => {
      if (event.kind === 'record') records.push(event.record);
    },
    signal: new AbortController().signal,
    log: () => undefined,
  });
  return { records, judgement: judgeAgreement(plan.setup.plan, records) };
}

function synchronous(drift: number): string {
  return `experiment: agreement
engine: sim
${NODES}
agreement: {model: sync-crash, rule: midpoint, f: 2, epsilon: 0.01, stop: rounds, outsideModel: label}
network: {clockDrift: ${drift}, delayMs: {min: 8, max: 10}, roundMs: 30}
faults: {plan: [{node: n1, afterSends: 1}, {node: n2, afterSends: 5}]}
`;
}

/** Counts how many of 50 runs violate synchrony by missing a live node's message. */
async function missed(drift: number): Promise<number> {
  let runs = 0;
  for (let seed = 1; seed <= 50; seed++) {
    const { judgement } = await simulated(synchronous(drift), seed);
    const check = judgement.checks.find(({ name }) => name === 'synchrony');
    if (check?.verdict !== 'pass') runs += 1;
  }
  return runs;
}

describe('clock drift', () => {
  it("doesn't break asynchronous agreement, even with retransmissions", async () => {
    const text = `experiment: agreement
engine: sim
${NODES}
agreement: {f: 2, epsilon: 0.01}
network: {clockDrift: 0.5, loss: 0.2, resendMs: 20}
`;
    for (let seed = 1; seed <= 100; seed++) {
      const { judgement } = await simulated(text, seed);
      expect(judgement.verdict, `seed ${seed}`).to.equal('pass');
    }
  });

  it("violates the synchrony assumption when it's large enough to make messages miss their round", async () => {
    expect(await missed(0)).to.equal(0);
    expect(await missed(0.5)).to.be.above(0);
  });
});
