// The `@slow` tests that the quick suite skips.
module.exports = { ...require('./quick.cjs'), invert: false };
