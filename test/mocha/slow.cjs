// Every file that isn't in the quick suite.
module.exports = {
  ...require('./base.cjs'),
  spec: 'dist/test/**/*.test.js',
  ignore: require('./quick.cjs').spec,
  parallel: true,
  jobs: 5,
  reporter: 'dot',
};
