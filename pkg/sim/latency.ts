/**
 * The longest random latency of a packet on a simulated network, in ms, unless the experiment sets another: as between
 * processes of one busy machine.
 */
export const LATENCY_MS = 1;
