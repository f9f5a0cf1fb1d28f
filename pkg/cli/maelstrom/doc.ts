/** `maelstrom doc`: prints a protocol and workload reference, generated from the definitions that the runner uses. */
import { ERROR_KINDS } from '../../maelstrom/errors.ts';
import { replySchemaText, type RpcDefinition } from '../../maelstrom/workbench/clients/rpc.ts';
import { SERVICES } from '../../maelstrom/workbench/services.ts';
import { WORKLOADS } from '../../maelstrom/workbench/workloads/registry.ts';
import { EXIT } from '../exit-codes.ts';
import { isHelpOrVersion } from '../parser.ts';
import { parseOptions } from './options.ts';

export async function docCommand(argv: readonly string[], script: string): Promise<number> {
  const usage = '$0\n\nPrint the protocol and workload reference.';
  const args = await parseOptions(argv, script, { spec: {}, usage });
  if (isHelpOrVersion(args)) return EXIT.pass;
  const markdown = [...protocolSection(), ...WORKLOADS.flatMap(workloadSection)].join('\n');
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
    `Nodes can send requests to these services: ${Object.keys(SERVICES).join(', ')}.`,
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
