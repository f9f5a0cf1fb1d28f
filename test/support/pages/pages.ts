/** Provides an example report page with every kind of figure, and reads the pages that runs write. */
import { join } from 'node:path';
import { readReport } from '../../../pkg/lab/report/report-file.ts';
import type { Figure, Page } from '../../../pkg/report/page.ts';

/** Reads the page data from a folder's `report.html`. */
export function readPage(folder: string): Page {
  return readReport(join(folder, 'report.html'));
}

const VALUES: Figure = {
  kind: 'lines',
  title: 'The values come within epsilon after 2 rounds',
  caption: 'Each line is a node.',
  x: { name: 'round', counted: true },
  y: { name: 'value' },
  areas: [
    {
      name: 'allowed values',
      role: 'bound',
      points: [
        [0, 0, 1],
        [2, 0, 1],
      ],
    },
  ],
  series: [
    {
      name: 'n1',
      role: 'correct',
      points: [
        [0, 0],
        [1, 0.5],
        [2, 0.5],
      ],
    },
    {
      name: 'n2',
      role: 'crashed',
      points: [
        [0, 1],
        [1, null],
      ],
    },
  ],
  marks: [
    {
      x: 1,
      y: 90,
      shape: 'diamond',
      name: 'Byzantine value',
      role: 'faulty',
      text: 'n3 told n1 90',
    },
  ],
};

const MESSAGES: Figure = {
  kind: 'messages',
  title: '3 messages between the nodes',
  caption: 'Each row is a node.',
  nodes: [
    { id: 'n1', role: 'correct' },
    { id: 'n2', role: 'crashed' },
    { id: 'n3', role: 'faulty' },
  ],
  endMs: 12,
  messages: {
    from: [0, 1, 2],
    to: [1, 2, 0],
    sentMs: [0, 1, 2.5],
    receivedMs: [3, null, 4.25],
    fate: ['received', 'dropped', 'received'],
    text: [0, 1, 1],
    matters: [true, false, true],
    texts: ['value 0.5, round 1', 'echo <1>'],
  },
  bands: [{ from: 1, until: 4, role: 'partition', text: 'n2 is cut off', nodes: [1] }],
  events: [
    { node: 0, atMs: 3, label: '1', text: 'n1 begins round 1', role: 'round' },
    { node: 1, atMs: 5, label: '', text: 'n2 dies', role: 'crash' },
    { node: 0, atMs: 8, label: '', text: 'n1 decides 0.5', role: 'decision' },
    { node: 0, atMs: 9, label: '!', text: 'n1 violates validity', role: 'violation' },
  ],
};

const TREES: Figure = {
  kind: 'trees',
  title: 'Who told whom',
  caption: 'Each row is a node.',
  nodes: ['n1', 'n2', 'n3', 'n4'],
  chosen: 0,
  trees: [
    {
      name: 'n1:1',
      title: 'Who told whom',
      root: 0,
      edges: [
        [1, 0, 2],
        [2, 1, 3.5],
      ],
    },
    { name: 'n2:1', title: 'n2 told n1', root: 1, edges: [[0, 1, 1]] },
  ],
};

const SPANS: Figure = {
  kind: 'spans',
  title: 'n2 is taken for dead after 1.2 s',
  caption: 'A thin row for each observer.',
  endMs: 9000,
  groups: [
    {
      name: 'n2',
      bands: [{ from: 2000, until: 9000, role: 'dead', text: 'n2 is dead' }],
      rows: [
        {
          name: 'n1',
          spans: [
            { fromMs: 2600, untilMs: 3200, state: 'suspect' },
            { fromMs: 3200, untilMs: 9000, state: 'dead' },
          ],
        },
        { name: 'n3', spans: [] },
      ],
    },
  ],
};

const TABLE: Figure = {
  kind: 'table',
  title: 'Nodes',
  caption: 'What became of each.',
  columns: ['node', 'decision'],
  rows: [
    ['n1', 0.5],
    ['n2', null],
  ],
};

export function examplePage(): Page {
  return {
    name: 'example',
    verdict: 'fail',
    summary: '1 of 3 nodes agreed on 0.5',
    about: ['simulated, 12 ms of virtual time', 'seed 7'],
    checks: [
      { name: 'validity', verdict: 'pass', doc: 'Values stay in range.', detail: 'all of them' },
      { name: 'termination', verdict: 'fail', doc: 'All decide.', detail: 'n3 did not <decide>' },
      {
        name: 'accounting',
        verdict: 'unknown',
        doc: 'All arrives.',
        detail: 'records are missing',
      },
    ],
    figures: [VALUES, MESSAGES, TREES, SPANS, TABLE],
    repeat: 'node cmd/run.js --config config.yaml',
  };
}
