import { describe, it } from 'mocha';
import { expectRefused, SMALL, type Issue } from '../../support/experiments/config.ts';
import { didYouMean } from '../../support/texts.ts';

const NODES = ['count', 'inputs', 'id', 'ip', 'port', 'input'];
const DELAYS = ['min', 'max', 'mean', 'regions'];
const RULES = ['mean', 'midpoint', 'select', 'median', 'w-msr', 'iabc'];

const FIELDS: readonly { name: string; text: string; want: readonly Issue[] }[] = [
  {
    name: 'an unknown key',
    text: `${SMALL}  epsilonn: 0.1\n`,
    want: [['7: agreement.epsilonn = 0.1', didYouMean('epsilon')]],
  },
  {
    name: 'a key of another section',
    text: `${SMALL}epsilon: 0.1\n`,
    want: [['7: epsilon = 0.1', didYouMean('agreement.epsilon')]],
  },
  {
    name: 'a key of the top level inside a section',
    text: `${SMALL}  seed: 3\n`,
    want: [['7: agreement.seed = 3', 'seed']],
  },
  {
    name: 'a key that resembles nothing',
    text: `${SMALL}trace: {colour: red}\n`,
    want: [['7: trace.colour = "red"', 'level']],
  },
  {
    name: 'a text for a number',
    text: SMALL.replace('f: 1', 'f: five'),
    want: [['6: agreement.f = "five"', 0, 999]],
  },
  {
    name: 'a number in quotes',
    text: SMALL.replace('count: 3', 'count: "3"'),
    want: [['3: nodes.count = "3"', 1, 1000]],
  },
  {
    name: 'a fraction for an integer',
    text: `${SMALL}seed: 1.5\n`,
    want: [['7: seed = 1.5', 0]],
  },
  {
    name: 'an integer that doubles cannot hold, once',
    text: `${SMALL}seed: 1e300\n`,
    want: [['7: seed = 1e+300', 0, '2^53']],
  },
  {
    name: 'epsilon 0',
    text: `${SMALL}  epsilon: 0\n`,
    want: [['7: agreement.epsilon = 0', 'positive']],
  },
  {
    name: 'an exact epsilon of 0',
    text: `${SMALL}  arithmetic: rational\n  epsilon: 0/5\n`,
    want: [['8: agreement.epsilon = "0/5"', 'positive']],
  },
  {
    name: 'a share of 1 for loss',
    text: `${SMALL}network: {loss: 1}\n`,
    want: [['7: network.loss = 1', 0, 1]],
  },
  {
    name: 'a negative number of Byzantine nodes',
    text: `${SMALL}faults: {liars: {nodes: -1}}\n`,
    want: [['7: faults.liars.nodes = -1', 'count']],
  },
  {
    name: 'a misspelt choice',
    text: `${SMALL}  rule: selct\n`,
    want: [['7: agreement.rule = "selct"', ...RULES, didYouMean('select')]],
  },
  {
    name: 'a missing field, at the line of its section',
    text: SMALL.replace('  f: 1', '  rule: mean'),
    want: [['5: agreement.f', 0, 999]],
  },
  {
    name: 'a decimal comma',
    text: SMALL.replace('[1, 2, 3]', '["1,5", 2, 3]'),
    want: [['4: nodes.inputs[0] = "1,5"', 1.5]],
  },
  {
    name: 'inputs of the wrong kinds',
    text: SMALL.replace('[1, 2, 3]', '[1, two, .inf]'),
    want: [
      ['4: nodes.inputs[1] = "two"', 'rational'],
      ['4: nodes.inputs[2] = Infinity', 'finite'],
    ],
  },
  {
    name: 'nodes that are neither form',
    text: SMALL.replace(/nodes:[^]*\]/, 'nodes: 3'),
    want: [['2: nodes = 3', ...NODES]],
  },
  {
    name: 'no nodes',
    text: SMALL.replace(/nodes:[^]*\]/, 'nodes: []'),
    want: [['2: nodes = []']],
  },
  {
    name: 'too many nodes',
    text: SMALL.replace(/nodes:[^]*\]/, `nodes: [${'{input: 1},'.repeat(1001)}]`),
    want: [[`2: nodes = [${'{"input":1},'.repeat(5).slice(0, 56)}...`, 1000, 1001]],
  },
  {
    name: 'entries of the list form',
    text: `experiment: agreement
nodes:
  - {id: 1x, input: 1}
  - input: 2
    port: 99999
  - {ip: 300.1.1.1, input: 3}
agreement: {f: 1}
`,
    want: [
      ['3: nodes[0].id = "1x"'],
      ['5: nodes[1].port = 99999', 0, 65535],
      ['6: nodes[2].ip = "300.1.1.1"'],
    ],
  },
  {
    name: 'a half-written range of delays',
    text: `${SMALL}network: {delayMs: {min: 1, maxx: 2}}\n`,
    want: [
      ['7: network.delayMs.max', 0, 86_400_000],
      ['7: network.delayMs.maxx = 2', didYouMean('max')],
    ],
  },
  {
    name: 'two kinds of delays at once',
    text: `${SMALL}network: {delayMs: {min: 1, max: 2, mean: 4}}\n`,
    want: [['7: network.delayMs.mean = 4', 'min', 'max']],
  },
  {
    name: 'delays of no kind',
    text: `${SMALL}network: {delayMs: fast}\n`,
    want: [['7: network.delayMs = "fast"', ...DELAYS]],
  },
  {
    name: 'delays that say nothing',
    text: `${SMALL}network: {delayMs: {}}\n`,
    want: [['7: network.delayMs = {}', ...DELAYS]],
  },
  {
    name: 'a name of two lines',
    text: `${SMALL}name: "a\\nb"\n`,
    want: [['7: name = "a\\nb"', 64]],
  },
  {
    name: 'a key that hides a line break',
    text: `${SMALL}"a\\nb": 1\n`,
    want: [
      [
        '7: ["a\\nb"] = 1',
        'name',
        'experiment',
        'seed',
        'engine',
        'nodes',
        'agreement',
        'network',
        'trace',
        'faults',
        'master',
        'security',
        'sweep',
      ],
    ],
  },
  {
    name: 'a key that objects are born with',
    text: `${SMALL}trace: {constructor: {level: full}}\n`,
    want: [['7: trace.constructor = {"level":"full"}', 'level']],
  },
  {
    name: 'everything at once, in the order of the lines',
    text: `seed: -1
experiment: agrement
nodes: {count: 7, inputs: {uniform: {min: 2, max: 1}}}
agreement:
  f: 9
  epsilon: 0
  modle: async-crash
trace: {level: all}
`,
    want: [
      ['1: seed = -1', 0],
      [
        '2: experiment = "agrement"',
        'agreement',
        'gossip',
        'broadcast',
        'vectors',
        'clocks',
        'protocol',
        didYouMean('agreement'),
      ],
      ['3: nodes.inputs.uniform.max = 1', 2],
      ['5: agreement.f = 9', 7],
      ['6: agreement.epsilon = 0', 'positive'],
      ['7: agreement.modle = "async-crash"', didYouMean('model')],
      ['8: trace.level = "all"', 'off', 'facts', 'full'],
    ],
  },
];

describe('loadConfig refuses fields, with line, path, value and what would be right:', () => {
  for (const { name, text, want } of FIELDS) {
    it(name, () => expectRefused(text, want));
  }
});
