package dev.banyan.overlay.base.storage;

/**
 * A completed backup of a node's store of durable topics.
 *
 * @param path the file, on the node's host
 * @param bytes the size of the file
 */
public record DurableBackup(String path, long messages, long bytes) {}
