package dev.banyan.overlay.net.link;

import dev.banyan.overlay.net.link.frame.Frame;
import dev.banyan.overlay.net.link.pacing.Pacer;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.Optional;

/**
 * Receives the events of one link. Events are reported sequentially on the link's event loop; no method may block. The
 * order is: {@code opened} at most once, then the other events, and finally {@code closed} exactly once. If an outgoing
 * connection attempt fails, only {@code closed} is called, on any event loop of the {@link LinkService}, or on the
 * calling thread if that service has stopped. An exception from a listener closes its link, but does not affect the
 * node.
 */
public interface LinkListener {
    /** Chooses the link's event loop, so that related links can share a thread; empty if any loop will do. Called once. */
    default Optional<EventLoop> loop() {
        return Optional.empty();
    }

    /** Returns a bulk link's additional send limits, which apply in order before the node-wide limit. Called once. */
    default List<Pacer> pacers() {
        return List.of();
    }

    /** Returns a bulk link's share of each rate limit; see {@link Pacer.Sender#weight}. */
    default int weight() {
        return 1;
    }

    /** The handshake is done; frames may be sent. */
    void opened(Link link);

    /** A frame for a higher layer arrived. The listener owns the payload and must release it. */
    void received(Link link, Frame frame);

    /** The link was full, and is writable again; see {@link Link#writable}. */
    default void drained(Link link) {}

    /** The peer has been silent for at least {@link LivenessSettings#suspectAfterNanos}. The link is still open. */
    default void suspected(Link link) {}

    /** The peer has sent data again after {@link #suspected} was called. */
    default void recovered(Link link) {}

    /** A round trip was measured. The sample is positive and unfiltered. */
    default void rttMeasured(Link link, long sampleNanos) {}

    /** The link has ended, or could not be opened. */
    void closed(LinkEnd end);
}
