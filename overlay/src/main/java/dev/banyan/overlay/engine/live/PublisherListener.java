package dev.banyan.overlay.engine.live;

import dev.banyan.overlay.engine.live.core.LiveEffect;

/** The callbacks of a local publisher. They run on the group's event loop and must not block. */
public interface PublisherListener {
    /** Called when the stream's bytes below {@code offset} are in the log and ready to be sent. The offset never decreases. */
    void written(long offset);

    /** Called with each receipt (acknowledgement) that the publisher has requested. */
    void receipt(LiveEffect.ReceiptReady receipt);

    /** Called when the root's count of the members that subscribe to the topic changes. */
    void subscriberCountChanged(int members);

    /**
     * Called when the node starts leaving the group. The publisher must submit its buffered messages and close the
     * stream during this call, because later writes are dropped. {@link #receipt} can still be called afterwards.
     */
    void leaving(String reason);

    /** Called last, if the publisher fails. Messages that were submitted but not yet {@link #written} are lost. */
    void failed(String reason);
}
