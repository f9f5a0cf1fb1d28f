/** These are apart from the schema, because node processes need them and don't load it. */

/** The maximum number of nodes if every pair of them can be in touch, as over TCP, in agreement, and in membership. */
export const NODES_MAX = 1000;

/** The maximum number of simulated nodes in gossip or a custom protocol, where a node may talk to only a few peers. */
export const SPARSE_NODES_MAX = 10_000;
