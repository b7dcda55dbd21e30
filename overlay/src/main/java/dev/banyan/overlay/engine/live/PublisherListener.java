package dev.banyan.overlay.engine.live;

import dev.banyan.overlay.engine.live.core.LiveEffect;

/** The callbacks of a local publisher. They run on the group's event loop and must not block. */
public interface PublisherListener {
    /**
     * Called when the stream's bytes below an offset are in this node's send buffer and ready to be sent.
     *
     * @param offset never decreases
     */
    void written(long offset);

    /**
     * Called when a message for which the publisher requested an acknowledgement has reached every subscribing member.
     * The exceptions are the members that the acknowledgement did not wait for, for example because they left or were
     * too slow. {@link LiveEffect.ReceiptReady#departed} lists them.
     */
    void receipt(LiveEffect.ReceiptReady receipt);

    /**
     * Called when the number of members that subscribe to the topic changes, as counted by the root of the group's
     * tree.
     */
    void audience(int members);

    /**
     * Called when the node starts leaving the group. The publisher must submit its buffered messages and close the
     * stream during this call, because later writes are dropped. {@link #receipt} can still be called afterwards.
     */
    void leaving(String reason);

    /**
     * Called when the publisher has failed. Messages that were submitted but not written are lost. This is the last
     * callback.
     */
    void failed(String reason);
}
