// Every file that isn't in the quick, timed, or hosts suite.
module.exports = {
  ...require('./base.cjs'),
  spec: 'dist/test/**/*.test.js',
  ignore: [
    require('./quick.cjs').spec,
    ...require('./timed.cjs').spec,
    require('./hosts.cjs').spec,
  ],
  parallel: true,
  jobs: 5,
  reporter: 'dot',
};
