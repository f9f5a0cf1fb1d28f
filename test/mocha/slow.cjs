// Every file that isn't in the quick or timed suite.
module.exports = {
  ...require('./base.cjs'),
  spec: 'dist/test/**/*.test.js',
  ignore: [require('./quick.cjs').spec, ...require('./timed.cjs').spec],
  parallel: true,
  jobs: 5,
  reporter: 'dot',
};
