package dev.banyan.overlay.topic.store;

/**
 * Identifies a period in which a store has recorded messages without a break.
 *
 * @param run changes with each restart, interruption and failed write
 * @param outages the number of breaks whose messages the store could not obtain afterwards; survives restarts
 */
record StoreEpoch(long run, long outages) {}
