package dev.banyan.overlay.engine.state.core;

import java.util.List;

/** Signs and verifies entries for the {@link StateCore} of a node with certificates. */
public interface StateSignatures {
    /** Returns the time since the Unix epoch, which bounds the versions that other members may claim. */
    long nowMillis();

    /** Signs 1 to {@value Seal#ENTRIES_MAX} entries of this node. */
    Seal sign(List<Entry> own);

    /** Starts to verify signed entries, and reports those that it rejects. {@link StateCore#verified} follows, after this call has returned. */
    void verify(List<Entry> signed);

    /** The core has rejected an entry without a signature. */
    void rejectedUnsigned(Entry entry);

    /** The core has rejected an entry or a presence that exceeds a limit. */
    void rejected(String owner, String reason);
}
