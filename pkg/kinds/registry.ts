/** The registry of experiment kinds. Re-exporting a kind also adds its types to the package's type declarations. */
export { agreement } from './agreement/kind.ts';
export { gossip } from './gossip/kind.ts';
export { broadcast } from './broadcast/kind.ts';
export { vectors } from './vectors/kind.ts';
export { clocks } from './clocks/kind.ts';
export { protocol } from './protocol/kind.ts';
