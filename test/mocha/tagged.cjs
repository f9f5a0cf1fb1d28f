// The `@slow` tests that the quick suite skips, and the `@sim` tests that the timed suite skips.
module.exports = {
  ...require('./base.cjs'),
  spec: [require('./quick.cjs').spec, 'dist/test/process/user-code/*.test.js'],
  grep: '@slow|@sim',
  parallel: true,
  jobs: 3,
  reporter: 'dot',
};
