/** `maelstrom doc`: prints a protocol and workload reference, generated from the definitions that the runner uses. */
import { ERROR_KINDS } from '../../maelstrom/errors.ts';
import { replySchemaText, type RpcDefinition } from '../../maelstrom/workbench/clients/rpc.ts';
import { SERVICES } from '../../maelstrom/workbench/services.ts';
import { WORKLOADS } from '../../maelstrom/workbench/workloads/registry.ts';
import { EXIT } from '../shell/exit-codes.ts';
import { isHelpOrVersion } from '../options/parser.ts';
import { parseOptions } from './options.ts';

const MESSAGE_RULES = `These rules apply in every language:

- Flush stdout after every line. The runner accepts lines of up to about 33 million characters, and the JavaScript
  library skips incoming lines that are longer than about 16 million.
- A response to a client must have the request's type followed by \`_ok\`, and its \`in_reply_to\` must be the request's
  \`msg_id\`. Its own \`msg_id\` is an optional integer. For the response to \`init\`, only the type is checked.
- Integers can be any size, but they can't have a decimal point. Watch out for libraries that write 12 as \`12.0\`.
- \`null\` is accepted as an empty list.
- A node runs in the system's temporary folder. It's killed when the run ends, along with any processes it started,
  even if the runner itself is killed.

The runner reports protocol violations, but they don't invalidate a run on their own. They include lines that aren't
messages, unknown destinations, and a wrong \`src\` (even on a forwarded client request). They also include responses
that are malformed, late, repeated, unexpected, or sent to a service.`;

const RUNNER_SECTIONS = `# Network and faults

As in Maelstrom, messages reach a node one at a time, so a delayed message holds up the ones behind it. Client requests
have no latency of their own. Services have the same latency as nodes, and their messages count as server-to-server
messages. A partition drops a message at delivery time rather than when it's sent.

With real processes, a seed reproduces the requests, latencies, and faults, and the behavior of seq-kv and lww-kv.
Process timing still varies, so two runs will be similar but not identical.

| --nemesis | Effect |
| --- | --- |
| partition | Isolates one node, a third of the nodes, or half of them, or creates overlapping majorities. |
| kill | Kills some nodes. When the fault ends, they restart and receive init and the workload's setup messages again. |
| pause | Suspends some nodes with SIGSTOP. |
| one-way | Lets some nodes send to the others but not receive from them. |
| loss | Drops each message between nodes with probability 0.2. |
| duplicate | Delivers each message between nodes twice with probability 0.2. |

Faults start with the first operation. Each one then turns off and on independently, at random intervals of up to twice
--nemesis-interval, until the time limit. Network faults never cut a node off from clients or services.

A run ends if too many messages are queued at one node. The limit starts at 20,000 and grows by 100 per client operation
(and by 10,000 per second with the pause fault), up to 200,000. Messages that only bounce between nodes until the end of
the recovery time get a warning.

# Virtual time

With --engine sim, each node has its own variables and globals, and loses them when it's killed. Promises and timers use
virtual time, Date starts on January 1, 2026, and Math.random is seeded. Outgoing messages are delayed by up to 1 ms,
and one in a hundred by up to 20 ms.

A program can't use fetch, crypto, process.stdout, top-level await, or Node.js modules other than assert, events, path,
timers, and util. If it does, the runner names the feature and exits with 2.

# Results

The runner exits with 1 if a run fails, which includes a node that crashes or doesn't respond to init. It exits with 2
if a run is interrupted or can't start, or if every run is vacuous, which means that it exercised too little of the node
to judge it. Press Ctrl-C once to stop and save the results so far, or twice to quit without saving.

| File in store/latest | Contents |
| --- | --- |
| report.html | The results and all figures |
| what-went-wrong.txt | The first operation or message that broke a rule |
| results.edn, results.json | The results in Maelstrom's format, and as JSON |
| history.edn, history.jsonl, history.txt | Every operation and fault, up to 64 MiB per file |
| messages.svg, timeline.html | A message diagram and a timeline of operations |
| latency-raw.svg, latency-quantiles.svg, rate.svg | Latency and throughput plots |
| jepsen.log, node-logs/ | The runner's log and each node's stderr |
| test.json | The options for the run |

results.json also has \`seed\`, \`error\` (why the run ended early), \`net.dropped\` (lost messages by cause), and
\`nodes\` (each node's protocol violations).

The runner keeps every operation in memory, which takes up to 0.7 GB per million operations. It counts every message,
but records only the first 20 MB and the last 80 MB of them, and it abbreviates long lists and fields.`;

export async function docCommand(argv: readonly string[], script: string): Promise<number> {
  const usage = '$0\n\nPrint the protocol and workload reference.';
  const args = await parseOptions(argv, script, { spec: {}, usage });
  if (isHelpOrVersion(args)) return EXIT.pass;
  const markdown = [
    ...protocolSection(),
    ...WORKLOADS.flatMap(workloadSection),
    RUNNER_SECTIONS,
  ].join('\n');
  process.stdout.write(`${markdown}\n`);
  return EXIT.pass;
}

function protocolSection(): readonly string[] {
  const errors = Object.entries(ERROR_KINDS).map(
    ([name, { code, definite }]) => `| ${code} | ${name} | ${definite ? 'No' : 'Unknown'} |`,
  );
  return [
    '# Protocol',
    '',
    'A node reads messages from stdin and writes messages to stdout, one JSON object per line. It logs to stderr.',
    '',
    '```json',
    '{"id": 7, "src": "c3", "dest": "n1", "body": {"type": "echo", "msg_id": 1, "echo": "Please echo 35"}}',
    '{"src": "n1", "dest": "c3", "body": {"type": "echo_ok", "in_reply_to": 1, "echo": "Please echo 35"}}',
    '```',
    '',
    "The first message is `init`, which contains the node's own ID and the IDs of all nodes:",
    '`{"type": "init", "msg_id": 1, "node_id": "n1", "node_ids": ["n1", "n2"]}`. Respond with `{"type": "init_ok", "in_reply_to": 1}`.',
    '',
    MESSAGE_RULES,
    '',
    `Nodes can send requests to these services: ${Object.keys(SERVICES).join(', ')}.`,
    'The three stores are linearizable (lin-kv), sequentially consistent (seq-kv), and last-write-wins (lww-kv).',
    'lin-tso provides increasing timestamps.',
    '',
    'An error response looks like `{"type": "error", "in_reply_to": 1, "code": 11, "text": "..."}`. Use codes 1000 and up for your own errors.',
    '',
    '| Code | Name | Did the operation take effect? |',
    '| --- | --- | --- |',
    ...errors,
    '',
    '# Workloads',
    '',
  ];
}

function workloadSection({ name, doc, rpcs }: (typeof WORKLOADS)[number]): readonly string[] {
  return [`## ${name}`, '', doc, '', ...rpcs.flatMap(rpcEntry)];
}

function rpcEntry(rpc: RpcDefinition): readonly string[] {
  const fields = Object.entries(rpc.request).map(([name, field]) => `"${name}": ${field.text}`);
  const request = [`"type": "${rpc.type}"`, '"msg_id": integer', ...fields].join(', ');
  return [
    `- \`${rpc.type}\`: ${rpc.doc}`,
    `  - Request: \`{${request}}\``,
    `  - Response: \`${replySchemaText(rpc)}\`, plus \`in_reply_to\``,
    '',
  ];
}
