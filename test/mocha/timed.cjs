// The tests that expect definite verdicts from custom protocols over TCP. They run one at a time, because on a busy
// machine the right verdict is `unknown`. A run that nearly fills its heap can also crash on a busy machine.
module.exports = {
  ...require('./base.cjs'),
  spec: [
    'dist/test/process/commands/init-protocol.test.js',
    'dist/test/process/experiments/engines.test.js',
    'dist/test/process/faults/@(full-heap|injected-faults|lag|lag.parity).test.js',
    'dist/test/process/user-code/*.test.js',
  ],
  fgrep: '@sim',
  invert: true,
  reporter: 'dot',
};
