/** Writes executable node programs for testing the Maelstrom runner. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

const NODE = `#!/usr/bin/env node
let id = '';
let requests = 0;
const write = (message) => process.stdout.write(JSON.stringify(message) + '\\n');
require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
  const message = JSON.parse(line);
  const { body } = message;
  if (body.type === 'init') id = body.node_id;
  else requests++;
  const reply = (more) =>
    write({ src: id, dest: message.src, body: { in_reply_to: body.msg_id, ...more } });
  const echo = { type: body.type + '_ok', ...(body.echo === undefined ? {} : { echo: body.echo }) };
  BEHAVIOUR
});
`;

/** The source code that handles a message. It can use `body`, `reply`, `echo`, `write`, `id`, and `requests`. */
export type NodeHandlerSource = string;

export const ECHO: NodeHandlerSource = 'reply(echo);';

/** Writes a JavaScript node program and returns its path. */
export function writeNode(folder: string, behaviour: NodeHandlerSource = ECHO): string {
  const path = join(folder, 'node.js');
  writeFileSync(path, NODE.replace('BEHAVIOUR', behaviour), { mode: 0o755 });
  return path;
}

/**
 * Writes a shell script that wraps a node, as students often do. The script also starts a background process that
 * outlives the node unless the runner kills it.
 */
export function writeShell(folder: string, marker: string): string {
  const node = writeNode(folder);
  const path = join(folder, 'node.sh');
  writeFileSync(path, `#!/bin/sh\nsleep ${marker} &\n${node}\nsleep ${marker}\n`, { mode: 0o755 });
  return path;
}
