#!/usr/bin/env node
// A plain JavaScript node that echoes each request's payload back to the sender.
//   node cmd/maelstrom.js test -w echo --bin examples/glomers/echo-ten-lines.mjs --time-limit 1
import { runNode } from 'murmuration/maelstrom';

runNode((node) => {
  node.on('echo', async (body) => ({ type: 'echo_ok', echo: body.echo }));
});
