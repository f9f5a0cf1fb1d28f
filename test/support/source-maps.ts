/**
 * Enables source maps in stack traces. We avoid Node's command-line option because every worker and child process would
 * inherit it and take a second longer. Loaded by `test/mocha/base.cjs`.
 */
process.setSourceMapsEnabled(true);
