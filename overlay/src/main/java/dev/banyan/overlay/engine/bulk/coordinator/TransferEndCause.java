package dev.banyan.overlay.engine.bulk.coordinator;

/**
 * The codes of {@link TransferMessage.Ended#cause}. They are strings on the wire, so that a node can ignore a code that
 * it does not know.
 */
public final class TransferEndCause {
    /** The downloaded content does not match the digest in its key. Members discard their partial copies. */
    public static final String WRONG_CONTENT = "wrong-content";

    private TransferEndCause() {}
}
