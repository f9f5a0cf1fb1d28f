/** The deterministic commands that `npm run compare` runs with both the working tree and another commit. */
import { filesBelow, read } from '../support/repository.ts';

/** A script in `cmd/`, followed by its arguments. Paths are relative to the repository. */
export type Command = readonly string[];

const experiments = ['config.yaml', ...filesBelow('examples')].filter((path) =>
  path.endsWith('.yaml'),
);

/** Runs every example. Sweeps are limited to two repetitions, because more wouldn't exercise any additional code. */
const runs = experiments.map((path) => [
  ...`run.js --config ${path} --engine sim --seed 1 --details`.split(' '),
  ...(/^sweep:/m.test(read(path)) ? ['--set', 'sweep.repeat=2'] : []),
]);

function search(example: string, ...options: string[]): string[] {
  return [
    ...`sim.js --config examples/${example}.yaml --seed 1 --jobs 1 --runs 40`.split(' '),
    ...options,
  ];
}

function explore(example: string, ...options: string[]): string[] {
  return [
    ...`murmuration.js explore --config examples/${example}.yaml --seed 1`.split(' '),
    ...options,
  ];
}

function glomers(workload: string, program: string, options: string): string[] {
  const fixed = 'maelstrom.js test --engine sim --seed 1 --node-count 3 --time-limit 10';
  return `${fixed} -w ${workload} --bin ${program} ${options}`.split(' ');
}

const bug = (name: string): string[] => ['--set', `protocol.settings.bug=${name}`];

const searches = [
  search('byzantine'),
  search('byzantine', '--swarm'),
  search('crashes-8-nodes', '--swarm'),
  search('controls/async-crash-half'),
  search('controls/median'),
  search('gossip'),
  search('failure-detection'),
  search('vectors'),
  search('clocks'),
  search('protocol/start', '--swarm'),
  search('protocol/pbft'),
  search('protocol/raft', '--swarm'),
  search('protocol/generation', ...bug('wall clock')),
];

const explorations = [
  explore('model-checking/two-phase'),
  explore('model-checking/two-phase', '--set', 'nodes.count=2', ...bug('impatient')),
  explore('model-checking/two-phase', '--set', 'nodes.count=2', '--set', 'protocol.f=1'),
  explore('model-checking/paxos'),
  explore('model-checking/paxos', '--states', '1000'),
  explore('model-checking/abd', ...bug('no write-back')),
  explore('controls/async-crash-half', '--states', '20000'),
  explore('infect-and-die', '--set', 'nodes.count=3', '--states', '20000'),
  // Periodic gossip has thousands of loops to classify.
  'murmuration.js explore --config test/fixtures/explore/counter.yaml --backlog 5'.split(' '),
];

const FIXTURES = 'test/fixtures/virtual-time';

const glomersRuns = [
  glomers('echo', 'examples/glomers/echo-ten-lines.mjs', '--nemesis pause --nemesis-interval 2'),
  glomers('broadcast', `${FIXTURES}/broadcast.mjs`, '--latency 20'),
  glomers('broadcast', `${FIXTURES}/broadcast.mjs`, '--nemesis partition --nemesis-interval 2'),
  glomers('unique-ids', `${FIXTURES}/counting-ids.mjs`, '--rate 20'),
  glomers('unique-ids', `${FIXTURES}/counting-ids.mjs`, '--nemesis kill --nemesis-interval 2'),
];

export const COMMANDS: readonly Command[] = [...runs, ...searches, ...explorations, ...glomersRuns];
