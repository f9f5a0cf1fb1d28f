#!/usr/bin/env node
// @ts-check
// The entry point for the CS1380 course (docs/guides/services.md). A project's distribution.js re-exports this file.
// Jest 27, which the course uses, doesn't need any configuration.
//
// Each year's way of loading it returns the node and sets the global `distribution`:
// - 2024 and 2025: `require('./distribution.js')`, optionally after setting `global.nodeConfig`. The `node.start`
//   callback receives the server.
// - 2025: `require('./distribution.js')(config)`. The callback receives the server if its parameter is named `server`.
// - 2026: `require('./distribution.js')(config)`, where `config` is optional. The callback receives an error or null.
//
// The server is also available as `distribution.node.server`. If the node is already running, `start` just calls the
// callback. After a restart, references to `distribution.local`, its services, and `distribution.util` keep working.
//
// The course's short names come from destructuring, as in `const { local, util } = distribution`. Only the node that a
// program loads supports `util.wire.toAsync(fn)` and `local.routes.get({service, gid})`. Nodes that are spawned or
// started from a shell don't have `toAsync`, and accept only `local` as the `gid`.
//
// A method or RPC function gets a callback as its last parameter, whatever its name is (`callbacks: true`).
//
// To start a node from a shell, run either of these commands:
//   node distribution.js --ip 127.0.0.1 --port 8081
//   node distribution.js --config '{"ip": "127.0.0.1", "port": 8081}'
const { basename, join } = require('node:path');

// True if the main script is this file or a student's wrapper for it. Other scripts may have flags of their own.
const isProgram = /^distribution\.c?js$/.test(basename(require.main?.filename ?? ''));
const isJest = !isProgram && process.env['JEST_WORKER_ID'] !== undefined;
const describesNode = isProgram
  ? process.argv.some((argument) => /^--(?:config|ip|port)(?:=|$)/.test(argument))
  : !isJest && process.argv.includes('--config');

if (describesNode && !('nodeConfig' in globalThis)) {
  process.argv.splice(2, 0, '--callbacks');
  void import('./launch.js').then(({ launch }) => launch('node'));
} else {
  require('./stamp.cjs').ensureBuilt(join(__filename, '../../dist/lib/course.cjs'));
  // Don't start the node automatically under Jest, because the tests wouldn't stop it and Jest would never exit.
  module.exports = require('../dist/lib/course.cjs').bootGlobal(!isJest);
}
