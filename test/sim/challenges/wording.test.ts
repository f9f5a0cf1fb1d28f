/**
 * A challenge's scenarios must test everything that its task description requires, so that a solution fails even if
 * it's wrong only in an edge case.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe } from 'mocha';
import { builtInChallengeFolders, loadChallenge } from '../../../pkg/challenge/definition.ts';
import { judgeAttempt } from '../../../pkg/challenge/judge.ts';
import { longIf, quickOrLong } from '../../support/effort.ts';
import { temporaryFolders } from '../../support/temporary.ts';

/** A description of a mistake, followed by the text replacements that introduce it into the reference solution. */
type Mistake = readonly [what: string, ...edits: (readonly [from: string | RegExp, to: string])[]];

const IGNORES_EQUAL: Mistake = [
  'ignores a value that equals one it has already received',
  ['heard.push(value);', 'if (heard.includes(value)) return; heard.push(value);'],
];
const IGNORES_ZERO: Mistake = [
  'ignores the value 0',
  [/message\(node, \{.*\{$/m, '$& if (!value) return;'],
];
const givesUp = (ms: number): Mistake => [
  `gives up after ${ms} ms`,
  [
    'start(node) {',
    `timer(node) { if (!node.state.done) node.decide(mean(node.state.heard)); node.state.done = true; }, start(node) { node.after(${ms}, 'give up');`,
  ],
  [
    /if \((heard\.length ===.*)\) node\.decide\(mean\(heard\)\);/,
    'if ($1 && !node.state.done) { node.state.done = true; node.decide(mean(heard)); }',
  ],
];

const MISTAKES: Readonly<Record<string, readonly Mistake[]>> = {
  hello: [IGNORES_EQUAL, IGNORES_ZERO, givesUp(29_900)],
  crash: [
    IGNORES_EQUAL,
    IGNORES_ZERO,
    givesUp(29_900),
    ['makes n1 wait for every node', ['ids.length - node.f', "ids.length - (node.self === 'n1' ? 0 : node.f)"]],
  ],
  rounds: [
    IGNORES_ZERO,
    ['uses the mean but stops after only four rounds', ['ROUNDS = 10', 'ROUNDS = 4']],
    ['uses the midpoint but stops after only eight rounds', ['ROUNDS = 10', 'ROUNDS = 8'], [/values\.reduce.*/, '(Math.min(...values) + Math.max(...values)) / 2;']],
    ['makes n1 wait for every node in the first round', ['ids.length - node.f', "ids.length - (node.self === 'n1' && state.round === 0 ? 0 : node.f)"]],
  ],
  liar: [
    ['loses precision by summing all values and then subtracting the extremes', [/left\.reduce.*/, '(values.reduce((a, b) => a + b) - Math.min(...values) - Math.max(...values)) / left.length;']],
    ['uses the mean but stops after only 14 rounds', ['ROUNDS = 20', 'ROUNDS = 14']],
    ['gives up after 10 s', ['start(node) {', "timer(node) { if (node.state.round < ROUNDS) node.decide(node.state.value); node.state.round = ROUNDS; }, start(node) { node.after(10000, 'give up');"]],
  ],
  stop: [
    IGNORES_ZERO,
    ['stops after at most 22 rounds', ['state.round += 1;', 'state.rounds = Math.min(state.rounds, 22); $&']],
    ['takes 30 rounds if all five inputs are equal', ['state.round += 1;', 'if (state.round === 0 && values[0] === values.at(-1)) state.rounds = 30; $&']],
  ],
  rumor: [
    ['expects a response within 38 ms', ['EVERY_MS = 60', 'EVERY_MS = 38'], ["if (name === 'ask') node.state.asks = false;", "if (name === 'ask') for (const peer of node.state.text === null ? node.peers : []) ask(node, peer);"], ["if (kind === 'ask')", "if (kind === 'ask' && state.text !== null)"]],
    ['decides only after it learns that n1 has the rumor', ['node.decide(text);', ''], ['else tell(node);', "else { tell(node); const { state } = node; if (!state.done && (node.self === 'n1' || state.have.includes('n1'))) { state.done = true; node.decide(state.text); } }"], ['state.told ?', 'false ?']],
  ],
  suspect: [
    ['never suspects a node that it has not heard from', ['?? 0) < SILENCE_MS', '?? Infinity) < SILENCE_MS']],
    ['stops checking for crashes after 3 s', ['dead.includes(peer) ||', 'node.now > 3000 || $&']],
    ['lengthens its timeout as the run goes on', ['< SILENCE_MS', '< SILENCE_MS + node.now / 20']],
    ['relays heartbeats only for the first 3 s', ['node.broadcast(beats)', 'node.broadcast(node.now < 3000 ? beats : { [node.self]: beats[node.self] })']],
  ],
}; // prettier-ignore

for (const [name, source] of builtInChallengeFolders()) {
  describe(`the "${name}" challenge's scenarios`, () => {
    const folder = temporaryFolders();

    for (const [what, ...edits] of MISTAKES[name]!) {
      longIf(/gives up after 10 s|\d+ rounds/.test(what))(
        `fail a solution that ${what}`,
        async () => {
          let code = readFileSync(join(source, 'solution.mjs'), 'utf8');
          for (const [from, to] of edits) {
            expect(code.replace(from, to), String(from)).not.to.equal(code);
            code = code.replace(from, to);
          }
          const program = join(folder(), 'mine.mjs');
          writeFileSync(program, code);
          const challenge = await loadChallenge(source);
          for (let i = 0; i < quickOrLong(1, 5); i++) {
            let last;
            for await (last of judgeAttempt({ challenge, program, seed: 1 + 1000 * i }));
            expect(last?.verdict, last?.reason).to.equal('fail');
            // Make sure that the solution didn't simply throw, as it would if the edits contained a typo.
            expect(last?.check, last?.reason).not.to.equal('no-errors');
          }
        },
      );
    }
  });
}
