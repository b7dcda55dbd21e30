package dev.banyan.overlay.engine.live;

import dev.banyan.overlay.engine.live.core.StreamId;
import io.netty.buffer.ByteBuf;
import java.time.Duration;

/** The stream of one local publisher. Thread-safe; calls from one thread take effect in order. */
public interface OutgoingStream {
    /** Returns the stream's cluster-wide identifier. */
    StreamId stream();

    /**
     * Submits whole messages in the layout of {@link MessageFormat}. As flow control allows, they are appended to the
     * stream's log (the node's send buffer) and sent. Until {@link PublisherListener#written} reports them, they
     * are queued in memory without a bound, so the caller must limit the unwritten bytes.
     *
     * @param messages not empty; the stream takes ownership of the buffer
     */
    void write(ByteBuf messages);

    /**
     * Requests an acknowledgement of a message. The acknowledgement is passed to {@link PublisherListener#receipt}.
     *
     * @param number the number of a message that has already been submitted
     * @param end the end offset of that message in the stream
     */
    void requestReceipt(long number, long end);

    /** Runs the task on the group's event loop after the delay, unless the node has stopped by then. */
    void runAfter(Duration delay, Runnable task);

    /** Ends the stream after the submitted messages, which are still delivered. Idempotent. */
    void close();
}
