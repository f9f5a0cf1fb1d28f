/** Tests the errors for an invalid experiment kind, and for keys that belong to another kind or section. */
import { describe, it } from 'mocha';
import {
  expectConfigRejected,
  SMALL,
  SMALL_GOSSIP,
  type Issue,
} from '../../support/experiments/config.ts';
import { didYouMean } from '../../support/texts.ts';

const KINDS = ['agreement', 'gossip', 'broadcast', 'vectors', 'clocks', 'protocol'];
const COMMON_KEYS = [
  'name',
  'seed',
  'engine',
  'nodes',
  'network',
  'trace',
  'faults',
  'master',
  'security',
  'sweep',
];
const GOSSIP_KEYS = [...COMMON_KEYS, 'forMs', 'gossip', 'membership', 'averaging'];
const AGREEMENT_KEYS = [...COMMON_KEYS, 'agreement'];

const CASES: readonly { name: string; text: string; want: readonly Issue[] }[] = [
  {
    name: 'a misspelled kind and suggests a correction',
    text: SMALL_GOSSIP.replace('gossip', 'gosip'),
    want: [['1: experiment = "gosip"', ...KINDS, didYouMean('gossip')]],
  },
  {
    name: 'an unknown kind and lists the valid ones',
    text: SMALL.replace('agreement', 'weather'),
    want: [['1: experiment = "weather"', ...KINDS]],
  },
  {
    name: "a kind that isn't a string",
    text: SMALL.replace('agreement', '3'),
    want: [['1: experiment = 3', ...KINDS]],
  },
  {
    name: 'a file without a kind, and still validates its agreement section',
    text: 'nodes: {count: 3, inputs: [1, 2, 3]}\nagreement: {f: 3}\n',
    want: [
      ['experiment', ...KINDS],
      ['2: agreement.f = 3', 3],
    ],
  },
  {
    name: 'a file without a kind, and still validates its gossip section',
    text: 'nodes: {count: 3}\ngossip: {mode: pusch}\n',
    want: [
      ['experiment', ...KINDS],
      [
        '2: gossip.mode = "pusch"',
        'spec',
        'push',
        'pull',
        'push-pull',
        'reliable',
        didYouMean('push'),
      ],
    ],
  },
  {
    name: 'an agreement section in a gossip experiment',
    text: `${SMALL_GOSSIP}agreement: {f: 1}\n`,
    want: [['4: agreement = {"f":1}', ...GOSSIP_KEYS]],
  },
  {
    name: 'a sweep over an agreement setting in a gossip experiment',
    text: `${SMALL_GOSSIP}sweep: {agreement.f: [1]}\n`,
    want: [['4: sweep', 'agreement.f', 1, ...GOSSIP_KEYS]],
  },
  {
    name: 'a sweep over nodes.count when the input points are a fixed list',
    text:
      'experiment: vectors\nnodes: {count: 3}\nvectors: {f: 1, inputs: [[0, 0], [0, 1], [1, 0]]}\n' +
      'sweep: {nodes.count: [3, 4]}\n',
    want: [['4: sweep', 'nodes.count', 4, 'vectors.inputs', 'sweep.skipInvalid']],
  },
  {
    name: 'a sweep over experiment kinds',
    text: `${SMALL_GOSSIP}sweep: {experiment: [gossip, broadcast]}\n`,
    want: [['4: sweep.experiment']],
  },
  {
    name: 'gossip sections and keys in an agreement experiment',
    text: `${SMALL}gossip: {}\nforMs: 3\n`,
    want: [
      ['7: gossip = {}', ...AGREEMENT_KEYS],
      ['8: forMs = 3', ...AGREEMENT_KEYS],
    ],
  },
  {
    name: 'faults.liars in a gossip experiment',
    text: `${SMALL_GOSSIP}faults: {liars: {nodes: 1}}\n`,
    want: [['4: faults.liars = {"nodes":1}', 'gossip', 'plan', 'schedule']],
  },
  {
    name: 'network.roundMs in a gossip experiment and suggests gossip.roundMs',
    text: `${SMALL_GOSSIP}network: {roundMs: 3}\n`,
    want: [['4: network.roundMs = 3', didYouMean('gossip.roundMs')]],
  },
  {
    name: 'a misplaced top-level key and suggests the right section',
    text: `${SMALL_GOSSIP}mode: push\ncycles: 3\n`,
    want: [
      ['4: mode = "push"', didYouMean('gossip.mode')],
      ['5: cycles = 3', didYouMean('averaging.cycles')],
    ],
  },
  {
    name: 'gossip.probeMs and suggests membership.probeMs',
    text: SMALL_GOSSIP.replace('{}', '{probeMs: 3}'),
    want: [['3: gossip.probeMs = 3', didYouMean('membership.probeMs')]],
  },
  {
    name: 'an unknown fan-out and suggests a correction',
    text: SMALL_GOSSIP.replace('{}', '{fanOut: log}'),
    want: [['3: gossip.fanOut = "log"', 'ln', 'missing', didYouMean('log2')]],
  },
  {
    name: 'a fan-out that sets both "ln" and "missing"',
    text: SMALL_GOSSIP.replace('{}', '{fanOut: {ln: 2, missing: 0.1}}'),
    want: [['3: gossip.fanOut = {"ln":2,"missing":0.1}', 'log2', 'ln', 'missing']],
  },
  {
    name: 'an out-of-range stop counter',
    text: SMALL_GOSSIP.replace('{}', '{stop: {counter: 0}}'),
    want: [['3: gossip.stop.counter = 0', 1, 1000]],
  },
];

describe('validation by experiment kind', () => {
  for (const { name, text, want } of CASES) {
    it(`rejects ${name}`, () => {
      expectConfigRejected(text, want);
    });
  }
});
