/** What figures call the fields of an experiment and their values. */
import { isMapping } from '../../experiment/schema/problem.ts';
import { wholeSettingText } from './table.ts';

export interface FieldWords {
  /** On an axis: `number of nodes n`. */
  readonly name: string;
  /** In a legend, and above a panel: `n`. */
  readonly symbol: string;
  readonly unit?: string;
  /** Its values need no name before them: `w-msr`. */
  readonly speaksForItself?: true;
}

const NODES: FieldWords = { name: 'number of nodes n', symbol: 'n' };
const FAULTS: FieldWords = { name: 'tolerated faults f', symbol: 'f' };

const plain = (name: string): FieldWords => ({ name, symbol: name });
const inMs = (name: string): FieldWords => ({ ...plain(name), unit: 'ms' });
const choice = (name: string): FieldWords => ({ ...plain(name), speaksForItself: true });

/** By the end of the path. */
const WORDS: Readonly<Record<string, FieldWords>> = {
  'nodes.count': NODES,
  'agreement.f': FAULTS,
  'vectors.f': FAULTS,
  'clocks.f': FAULTS,
  'protocol.f': FAULTS,
  'delayMs.max': inMs('maximum delay'),
  'delayMs.min': inMs('minimum delay'),
  'inputs.uniform.max': plain('largest input'),
  'inputs.uniform.min': plain('smallest input'),
  'network.loss': plain('probability of loss'),
  'network.duplicate': plain('probability of a duplicate'),
  'churn.stayMs': inMs('mean stay of a node'),
  'liars.nodes': plain('liars'),
  'liars.value': plain('value of the liars'),
  'liars.strategy': plain('attack'),
  'messages.count': plain('rumors'),
  fanOut: plain('fan-out'),
  fPer: plain('f per'),
  topology: choice('graph'),
  rule: choice('rule'),
  weights: choice('weights'),
  model: choice('model'),
  mode: choice('mode'),
  'averaging.protocol': choice('protocol'),
  'protocol.file': choice('protocol'),
  'rule.file': choice('rule'),
  'topology.kind': choice('graph'),
  'topology.file': choice('graph'),
};

/** These say nothing without the name of their section. */
const VAGUE = /^(?:.|min|max|mean|count|probability|nodes|file|kind|size|value|rate|(?:for|at)Ms)$/;

export function fieldWords(path: string): FieldWords {
  const known = Object.entries(WORDS).find(([end]) => `.${path}`.endsWith(`.${end}`));
  if (known !== undefined) return known[1];
  const parts = path.split('.');
  const isVague = VAGUE.test(parts.at(-1) ?? '') && parts.at(-2) !== 'settings';
  return wordsOfName(parts.slice(isVague ? -2 : -1).join(' '));
}

/** `suspicionMs` is the suspicion in ms, `maxRounds` the max rounds. */
export function wordsOfName(text: string): FieldWords {
  const name = text
    .replaceAll(/Ms\b/g, '')
    .replaceAll(/(?<=[a-z])[A-Z](?=[a-z])/g, (letter) => ` ${letter.toLowerCase()}`);
  return /Ms\b/.test(text) ? inMs(name) : plain(name);
}

/** Only known extensions count, so that a value such as `v1.x` stays whole. */
const FILE_STEM =
  /([^/\\]+)\.(?:[cm]?[jt]sx?|py|[ct]sv|txt|dat|json|edges|edgelist|adjlist|mtx|gml|graphml|gexf|dot|gv|net|col|gz)$/i;

/** `mine` for `{file: ./mine.mjs}`, and `ring, k = 2` for `{kind: ring, k: 2}`. */
export function valueWords(value: unknown): string {
  if (typeof value === 'string') return FILE_STEM.exec(value)?.[1] ?? value;
  if (!isMapping(value)) return wholeSettingText(value);
  const parts = Object.entries(value).map(([key, inner]) =>
    key === 'file' || key === 'kind' ? valueWords(inner) : `${key} = ${wholeSettingText(inner)}`,
  );
  return parts.join(', ') || '{}';
}
