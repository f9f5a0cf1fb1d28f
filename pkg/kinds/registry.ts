/** The registry of kinds, one line each. Re-exporting a kind also puts its types into the package's declarations. */
export { agreement } from './agreement/kind.ts';
export { gossip } from './gossip/kind.ts';
export { broadcast } from './broadcast/kind.ts';
export { vectors } from './vectors/kind.ts';
export { clocks } from './clocks/kind.ts';
export { protocol } from './protocol/kind.ts';
