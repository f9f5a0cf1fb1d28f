/** The scenarios must cover each task's full statement, so a solution that's wrong only in an edge case still fails. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { builtInChallengeFolders, loadChallenge } from '../../../pkg/challenge/definition.ts';
import { judgeAttempt } from '../../../pkg/challenge/judge.ts';
import { quickOrLong } from '../../support/effort.ts';
import { temporaryFolders } from '../../support/temporary.ts';

/** A description, and the replacements that turn the reference solution into the mistake. */
type Mistake = readonly [what: string, ...edits: (readonly [from: string | RegExp, to: string])[]];

const IGNORES_EQUAL: Mistake = [
  'ignores equal inputs',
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
    ['expects n1 to hear from every node', ['ids.length - node.f', "ids.length - (node.self === 'n1' ? 0 : node.f)"]],
  ],
  rounds: [
    IGNORES_ZERO,
    ['takes the mean for four rounds', ['ROUNDS = 10', 'ROUNDS = 4']],
    ['takes the midpoint for eight rounds', ['ROUNDS = 10', 'ROUNDS = 8'], [/values\.reduce.*/, '(Math.min(...values) + Math.max(...values)) / 2;']],
    ['expects n1 to hear from every node once', ['ids.length - node.f', "ids.length - (node.self === 'n1' && state.round === 0 ? 0 : node.f)"]],
  ],
  liar: [
    ['subtracts the extremes from the sum', [/left\.reduce.*/, '(values.reduce((a, b) => a + b) - Math.min(...values) - Math.max(...values)) / left.length;']],
    ['takes the mean for 14 rounds', ['ROUNDS = 20', 'ROUNDS = 14']],
    ['gives up after 10 s', ['start(node) {', "timer(node) { if (node.state.round < ROUNDS) node.decide(node.state.value); node.state.round = ROUNDS; }, start(node) { node.after(10000, 'give up');"]],
  ],
  stop: [
    IGNORES_ZERO,
    ['stops after at most 22 rounds', ['state.round += 1;', 'state.rounds = Math.min(state.rounds, 22); $&']],
    ['takes 30 rounds if all five inputs are equal', ['state.round += 1;', 'if (state.round === 0 && values[0] === values.at(-1)) state.rounds = 30; $&']],
  ],
  rumor: [
    ['expects a response within 38 ms', ['EVERY_MS = 60', 'EVERY_MS = 38'], ["if (name === 'ask') node.state.asks = false;", "if (name === 'ask') for (const peer of node.state.text === null ? node.peers : []) ask(node, peer);"], ["if (kind === 'ask')", "if (kind === 'ask' && state.text !== null)"]],
    ['decides only if n1 is known to have the text', ['node.decide(text);', ''], ['else tell(node);', "else { tell(node); const { state } = node; if (!state.done && (node.self === 'n1' || state.have.includes('n1'))) { state.done = true; node.decide(state.text); } }"], ['state.told ?', 'false ?']],
  ],
  suspect: [
    ['never suspects a node that it has not heard from', ['?? 0) < SILENCE_MS', '?? Infinity) < SILENCE_MS']],
    ['stops watching after 3 s', ['dead.includes(peer) ||', 'node.now > 3000 || $&']],
    ['lengthens its timeout as the run goes on', ['< SILENCE_MS', '< SILENCE_MS + node.now / 20']],
    ['relays heartbeats only for the first 3 s', ['node.broadcast(beats)', 'node.broadcast(node.now < 3000 ? beats : { [node.self]: beats[node.self] })']],
  ],
}; // prettier-ignore

for (const [name, source] of builtInChallengeFolders()) {
  describe(`the ${name} challenge's scenarios`, () => {
    const folder = temporaryFolders();

    for (const [what, ...edits] of MISTAKES[name]!) {
      it(`fail a solution that ${what}`, async () => {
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
          // A typo in the edits would fail too, but for the wrong reason.
          expect(last?.check, last?.reason).not.to.equal('no-errors');
        }
      });
    }
  });
}
