import { describe, it } from 'mocha';
import { expectConfigRejected, SMALL, type Issue } from '../../support/experiments/config.ts';
import { didYouMean } from '../../support/texts.ts';

const NODES = ['count', 'inputs', 'id', 'ip', 'port', 'input'];
const DELAYS = ['min', 'max', 'mean', 'regions'];
const RULES = ['mean', 'midpoint', 'select', 'median', 'w-msr', 'iabc'];

const FIELDS: readonly { name: string; text: string; want: readonly Issue[] }[] = [
  {
    name: 'suggests the closest key for a misspelled one',
    text: `${SMALL}  epsilonn: 0.1\n`,
    want: [['7: agreement.epsilonn = 0.1', didYouMean('epsilon')]],
  },
  {
    name: 'suggests the right section for a misplaced key',
    text: `${SMALL}epsilon: 0.1\n`,
    want: [['7: epsilon = 0.1', didYouMean('agreement.epsilon')]],
  },
  {
    name: 'rejects a top-level key inside a section',
    text: `${SMALL}  seed: 3\n`,
    want: [['7: agreement.seed = 3', 'seed']],
  },
  {
    name: 'lists the valid keys when an unknown key has no close match',
    text: `${SMALL}trace: {colour: red}\n`,
    want: [['7: trace.colour = "red"', 'level']],
  },
  {
    name: 'rejects a string where a number is expected',
    text: SMALL.replace('f: 1', 'f: five'),
    want: [['6: agreement.f = "five"', 0, 999]],
  },
  {
    name: 'rejects a quoted number',
    text: SMALL.replace('count: 3', 'count: "3"'),
    want: [['3: nodes.count = "3"', 1, 1000]],
  },
  {
    name: 'rejects a fraction where an integer is expected',
    text: `${SMALL}seed: 1.5\n`,
    want: [['7: seed = 1.5', 0]],
  },
  {
    name: 'reports a single error for an integer above 2^53',
    text: `${SMALL}seed: 1e300\n`,
    want: [['7: seed = 1e+300', 0, '2^53']],
  },
  {
    name: 'rejects an epsilon of 0',
    text: `${SMALL}  epsilon: 0\n`,
    want: [['7: agreement.epsilon = 0', 'positive']],
  },
  {
    name: 'rejects an epsilon of 0 written as a fraction',
    text: `${SMALL}  arithmetic: rational\n  epsilon: 0/5\n`,
    want: [['8: agreement.epsilon = "0/5"', 'positive']],
  },
  {
    name: 'rejects a loss probability of 1',
    text: `${SMALL}network: {loss: 1}\n`,
    want: [['7: network.loss = 1', 0, 1]],
  },
  {
    name: 'rejects a negative number of Byzantine nodes',
    text: `${SMALL}faults: {liars: {nodes: -1}}\n`,
    want: [['7: faults.liars.nodes = -1', 'count']],
  },
  {
    name: 'lists the choices and suggests the closest for a misspelled value',
    text: `${SMALL}  rule: selct\n`,
    want: [['7: agreement.rule = "selct"', ...RULES, didYouMean('select')]],
  },
  {
    name: "reports a missing setting at its section's line",
    text: SMALL.replace('  f: 1', '  rule: mean'),
    want: [['5: agreement.f', 0, 999]],
  },
  {
    name: 'suggests a decimal point for a decimal comma',
    text: SMALL.replace('[1, 2, 3]', '["1,5", 2, 3]'),
    want: [['4: nodes.inputs[0] = "1,5"', 1.5]],
  },
  {
    name: 'rejects nonnumeric and infinite inputs',
    text: SMALL.replace('[1, 2, 3]', '[1, two, .inf]'),
    want: [
      ['4: nodes.inputs[1] = "two"', 'rational'],
      ['4: nodes.inputs[2] = Infinity', 'finite'],
    ],
  },
  {
    name: 'rejects a "nodes" value that\'s neither a mapping nor a list',
    text: SMALL.replace(/nodes:[^]*\]/, 'nodes: 3'),
    want: [['2: nodes = 3', ...NODES]],
  },
  {
    name: 'rejects an empty node list',
    text: SMALL.replace(/nodes:[^]*\]/, 'nodes: []'),
    want: [['2: nodes = []']],
  },
  {
    name: 'rejects a list of more than 1,000 nodes',
    text: SMALL.replace(/nodes:[^]*\]/, `nodes: [${'{input: 1},'.repeat(1001)}]`),
    want: [[`2: nodes = [${'{"input":1},'.repeat(5).slice(0, 56)}...`, 1000, 1001]],
  },
  {
    name: 'rejects an invalid ID, port, or IP address in a node list',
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
    name: 'reports both the missing and the misspelled key in a delay range',
    text: `${SMALL}network: {delayMs: {min: 1, maxx: 2}}\n`,
    want: [
      ['7: network.delayMs.max', 0, 86_400_000],
      ['7: network.delayMs.maxx = 2', didYouMean('max')],
    ],
  },
  {
    name: 'rejects a delay that has both a range and a mean',
    text: `${SMALL}network: {delayMs: {min: 1, max: 2, mean: 4}}\n`,
    want: [['7: network.delayMs.mean = 4', 'min', 'max']],
  },
  {
    name: 'lists the valid forms when the delay is a word',
    text: `${SMALL}network: {delayMs: fast}\n`,
    want: [['7: network.delayMs = "fast"', ...DELAYS]],
  },
  {
    name: 'lists the valid forms when the delay is an empty mapping',
    text: `${SMALL}network: {delayMs: {}}\n`,
    want: [['7: network.delayMs = {}', ...DELAYS]],
  },
  {
    name: 'rejects a name that contains a line break',
    text: `${SMALL}name: "a\\nb"\n`,
    want: [['7: name = "a\\nb"', 64]],
  },
  {
    name: 'escapes a line break when it reports an unknown key',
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
    name: 'rejects an Object.prototype key such as "constructor"',
    text: `${SMALL}trace: {constructor: {level: full}}\n`,
    want: [['7: trace.constructor = {"level":"full"}', 'level']],
  },
  {
    name: 'reports all errors at once, in line order',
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

describe('schema validation in loadConfig', () => {
  for (const { name, text, want } of FIELDS) {
    it(name, () => expectConfigRejected(text, want));
  }
});
