/** Mutates each challenge's reference solution. Incorrect mutants must fail, and correct variants must pass. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe } from 'mocha';
import { builtInChallengeFolders, loadChallenge } from '../../../pkg/challenge/definition.ts';
import { judgeAttempt, type ScenarioResult } from '../../../pkg/challenge/judge.ts';
import { temporaryFolders } from '../../support/temporary.ts';
import { everyNth, quickOrLong } from '../../support/effort.ts';

type Mutation = readonly [what: string, from: string | RegExp, to: string];

const WHOLE = /^[^]*$/;
const CONSTANT: Mutation = [
  'decides a constant',
  /node\.decide\((?:[^()]|\([^()]*\))*\)/,
  'node.decide(2)',
];
const ALONE: Mutation = [
  'ignores its peers',
  WHOLE,
  'export default { state: ({ input }) => ({ value: input }), start(node) { node.broadcast(node.input); node.decide(node.input); }, message() {}, request() {} };',
];
const ROUNDED: Mutation = [
  'rounds its input',
  WHOLE,
  'export default { state: ({ input }) => ({ value: input }), start(node) { node.broadcast(node.input); node.decide(Math.round(node.input / 10) * 10); }, message() {} };',
];
/** A solution that floods the values it knows, and assumes that they've all arrived after a fixed timeout. */
const waiting = (ms: number): Mutation => [
  `decides after a fixed ${ms} ms timeout`,
  WHOLE,
  `export default { state: ({ input }) => ({ value: input, all: [input] }),
    start(node) { node.broadcast(node.input); node.after(${ms}, 'over'); },
    message(node, value) { if (!node.state.all.includes(value)) { node.state.all.push(value); node.broadcast(value); } },
    timer(node) { node.decide(Math.min(...node.state.all)); } };`,
];

const WRONG: Readonly<Record<string, readonly Mutation[]>> = {
  hello: [CONSTANT, ALONE, ROUNDED, ['waits for one value too few', 'node.ids.length', 'node.ids.length - 1'], ['uses 0 instead of its own input', 'node.state.heard.push(node.input);', 'node.state.heard.push(0);']],
  crash: [CONSTANT, ALONE, ROUNDED, waiting(1000), ['waits for one value too few', '- node.f', '- node.f - 1'], ['waits for every node', '- node.f', '']],
  rounds: [CONSTANT, ALONE, ROUNDED, waiting(1000), waiting(19_000), waiting(100_000), ['waits for every node', '- node.f', ''], ['waits for one value too few', '- node.f', '- node.f - 1'], ['stops too early', 'ROUNDS = 10', 'ROUNDS = 3']],
  liar: [CONSTANT, ALONE, ROUNDED, ["doesn't trim the highest values", 'values.length - f)', 'values.length)'], ["doesn't trim the lowest values", '.slice(f,', '.slice(0,'], ['waits for every node', 'ids.length - f', 'ids.length'], ['discards only values that are far from its own', '.slice(f, values.length - f)', '.filter((value) => Math.abs(value - state.value) <= 5)'], ['stops too early', 'ROUNDS = 20', 'ROUNDS = 2']],
  stop: [CONSTANT, ALONE, ROUNDED, waiting(1000), ['keeps outliers', 'values.slice(f, values.length - f)', 'values'], ['forgets the final values of nodes that have stopped', 'if (last)', 'if (false)'], ['overestimates the convergence rate', 'LEFT = 1 / 4', 'LEFT = 1 / 16'], ['waits for every node', 'ids.length - f', 'ids.length']],
  rumor: [CONSTANT, ALONE, ['asks only once', "node.after(EVERY_MS, 'ask');", ''], ['announces only once', "node.after(EVERY_MS, 'tell');", ''], ['adds the text to announcements', "{ kind: 'have' }", "{ kind: 'have', text: state.text }"], ['lets only n1 respond to requests', "if (kind === 'ask')", "if (kind === 'ask' && node.self === 'n1')"]],
  suspect: [['never reports a crash', "node.emit('dead', peer);", ''], ['always reports n1 as the crashed node', "node.emit('dead', peer)", "node.emit('dead', 'n1')"], ["doesn't relay heartbeats", 'node.broadcast(beats)', 'node.broadcast({ [node.self]: beats[node.self] })'], ['treats a repeated heartbeat as new', 'beat <= (', 'beat < ('], ['uses too long a timeout', 'SILENCE_MS = 700', 'SILENCE_MS = 1000'], ['uses too short a timeout', 'SILENCE_MS = 700', 'SILENCE_MS = 150']],
}; // prettier-ignore

const MEAN =
  /(?:values|left)\.reduce\(\(sum, value\) => sum \+ value, 0\) \/ (values|left)\.length/;
const MIDPOINT = '(Math.min(...$1) + Math.max(...$1)) / 2';
const CYCLE: Mutation = [
  'keeps cycles and non-JSON values in its state',
  /^ {2}(?:message|request)\(node.*\{$/m,
  '$& node.state.odd = { node, big: 2n ** 80n, none: NaN, seen: new Map([[1, node.state]]) };',
];

const RIGHT: Readonly<Record<string, readonly Mutation[]>> = {
  hello: [CYCLE, ['sorts the values before averaging', 'mean(heard)', 'mean(heard.toSorted())'], ['sends to each peer instead of broadcasting', 'node.broadcast({ value: node.input })', 'for (const to of node.peers.toReversed()) node.send(to, { value: node.input })']],
  crash: [CYCLE, ['takes the midpoint', MEAN, MIDPOINT], ['takes the median', 'mean(heard)', 'heard.toSorted((a, b) => a - b)[2]']],
  rounds: [CYCLE, ['takes the midpoint', MEAN, MIDPOINT], ['takes the fewest rounds', 'ROUNDS = 10', 'ROUNDS = 6']],
  liar: [CYCLE, ['takes the midpoint', MEAN, MIDPOINT], ['sends strings', /message\(node, \{ round, value \}, from\) \{([^]*)broadcast\(\{ round, value \}\)/, "message(node, text, from) { const [round, value] = text.split(':').map(Number);$1broadcast(round + ':' + value)"]],
  stop: [CYCLE, ['takes the midpoint in round 0', 'state.round += 1;', 'if (state.round === 0) state.value = (left[0] + left.at(-1)) / 2; state.round += 1;'], ['underestimates the convergence rate', 'LEFT = 1 / 4', 'LEFT = 1 / 2']],
  rumor: [CYCLE, ['retries less often', 'EVERY_MS = 60', 'EVERY_MS = 90'], ['always announces to every peer', 'state.told ?', 'false ?']],
  suspect: [CYCLE, ['sends heartbeats more often', 'EVERY_MS = 100', 'EVERY_MS = 40'], ['uses a slightly shorter timeout', 'SILENCE_MS = 700', 'SILENCE_MS = 550']],
}; // prettier-ignore

for (const [name, source] of builtInChallengeFolders()) {
  describe(`the "${name}" challenge`, () => {
    const folder = temporaryFolders();

    async function judge(
      [, from, to]: Mutation,
      runsMax: number,
    ): Promise<ScenarioResult | undefined> {
      const solution = readFileSync(join(source, 'solution.mjs'), 'utf8');
      const mutant = solution.replace(from, to);
      expect(mutant).not.to.equal(solution);
      const program = join(folder(), 'mine.mjs');
      writeFileSync(program, mutant);
      const challenge = await loadChallenge(source);
      let last;
      for await (const result of judgeAttempt({
        challenge: { ...challenge, runs: Math.min(challenge.runs, runsMax) },
        program,
        seed: 1,
      }))
        last = result;
      return last;
    }

    for (const [verdict, mutations, runsMax] of [
      ['fail', WRONG[name]!, Infinity],
      ['pass', RIGHT[name]!, quickOrLong(3, Infinity)],
    ] as const) {
      for (const [row, mutation] of mutations.entries()) {
        everyNth(4, row)(
          `gives a "${verdict}" verdict to a solution that ${mutation[0]}`,
          async () => {
            const result = await judge(mutation, runsMax);
            expect(result?.verdict, result?.reason).to.equal(verdict);
          },
        );
      }
    }
  });
}
