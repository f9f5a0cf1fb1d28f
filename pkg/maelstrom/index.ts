/** The `murmuration/maelstrom` entry point, a library for writing Gossip Glomers nodes in a few lines. */
export { runNode } from './node/run-node.ts';
export { RpcError } from './node/rpc-error.ts';
export { KeyValue, isMissing, isOutdated, nextTimestamp } from './node/services.ts';
export type { Answer, CallLimits, Handler, Node, Program, Request } from './node/node.ts';
export type { Body } from './message.ts';
