// @ts-check
import { load } from '../launch.js';

/**
 * Runs one of the built-in Gossip Glomers nodes. Only the node's own messages are written to stdout.
 * @param {string} name
 */
export async function launchNode(name) {
  const { main } = await load('glomers.js');
  // Disable the optimizing compiler. All nodes in a challenge run the same code, so they would all optimize that code
  // at the same time. With 25 nodes on two cores, this repeatedly stalls every node for a quarter of a second. At a
  // few hundred messages per second, optimization costs more than it saves.
  process.getBuiltinModule('node:v8').setFlagsFromString('--no-opt');
  main(name, process.argv.slice(2));
}
