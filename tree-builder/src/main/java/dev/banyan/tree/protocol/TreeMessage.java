package dev.banyan.tree.protocol;

/** A message between two {@link TreeProtocol} instances. Each protocol has its own sealed family of records. */
public interface TreeMessage {}
