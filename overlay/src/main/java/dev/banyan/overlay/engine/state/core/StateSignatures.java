package dev.banyan.overlay.engine.state.core;

import java.util.List;

/** Signs and verifies entries for the {@link StateCore} of a node with certificates. */
public interface StateSignatures {
    /** Returns the time since the Unix epoch, with which the core rejects versions that lie too far in the future. */
    long nowMillis();

    /** Signs 1 to {@value Seal#ENTRIES_MAX} entries of this node. */
    Seal sign(List<Entry> own);

    /**
     * Starts verifying the entries. The implementation reports invalid ones and calls {@link StateCore#verified}, but
     * only after this method has returned.
     */
    void verify(List<Entry> signed);

    /** Called when the core has rejected an entry without a signature. */
    void rejectedUnsigned(Entry entry);

    /** Called when the core has rejected an entry or a presence that exceeds a limit. */
    void rejected(String owner, String reason);
}
