/** The default maximum latency of a simulated packet, in ms. It's typical of processes on one busy machine. */
export const LATENCY_MS = 1;
