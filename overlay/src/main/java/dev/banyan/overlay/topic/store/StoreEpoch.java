package dev.banyan.overlay.topic.store;

/**
 * Identifies a period in which a store has recorded messages without a break.
 *
 * @param run an ID that changes at each break: a restart, an interruption or a failed write
 * @param outages the number of breaks whose missed messages may be unobtainable for the store; survives restarts
 */
record StoreEpoch(long run, long outages) {}
