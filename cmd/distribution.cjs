#!/usr/bin/env node
// @ts-check
// The entry of the course (docs/cs1380.md): a program requires this file, or starts it with the address or the
// configuration of a node: --ip, --port, --config TEXT.
const { basename, join } = require('node:path');

// The program is this file, or the student's file of one line. Other programs have options of their own.
const isProgram = /^distribution\.c?js$/.test(basename(require.main?.filename ?? ''));
const isJest = !isProgram && process.env['JEST_WORKER_ID'] !== undefined;
const describesNode = isProgram
  ? process.argv.some((argument) => /^--(?:config|ip|port)(?:=|$)/.test(argument))
  : !isJest && process.argv.includes('--config');

if (describesNode && !('nodeConfig' in globalThis)) {
  void import('./launch.js').then(({ launch }) => launch('node'));
} else {
  require('./stamp.cjs').ensureBuilt(join(__filename, '../../dist/lib/course.cjs'));
  // A node that no test has started would keep jest from ending.
  module.exports = require('../dist/lib/course.cjs').bootGlobal(!isJest);
}
