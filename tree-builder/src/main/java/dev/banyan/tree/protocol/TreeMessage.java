package dev.banyan.tree.protocol;

/** A message between two {@link TreeProtocol} instances. Each protocol has its own sealed family of records. */
public interface TreeMessage {
    /**
     * Returns the encoded size in bytes, without framing. The size is computed without encoding the message, because a
     * simulation sends millions of messages. A test checks it against the codec.
     */
    int wireBytes();
}
