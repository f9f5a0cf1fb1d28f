/**
 * How long we wait for a user's handlers. We can't see a timeout that they poll, and we don't know their time scale, so
 * every wait is counted in their own heartbeats.
 */

/** A polled timeout lasts at most this many heartbeats. Waits, and a search's longest outages, have to outlast it. */
export const POLLED_BEATS = 400;

/** Handlers that have made no progress in this many heartbeats are stuck. */
export const STUCK_BEATS = 5000;
