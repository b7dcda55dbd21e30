package dev.banyan.overlay.net.link;

import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.overlay.net.link.frame.LinkReason;
import dev.banyan.tree.protocol.NodeId;
import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.OptionalLong;

/**
 * An open TCP connection to a peer, on which frames are exchanged. Delivery is reliable and ordered while the link is
 * open. Unsent frames are lost when the link ends, so the caller must resend any relevant state on the next link.
 *
 * <p>Methods may be called from any thread, except where noted; frames sent from one thread keep their order. Calls on
 * the link's own event loop are cheapest.
 */
public interface Link {
    /** The peer's identity, as stated in the handshake. */
    NodeId peer();

    LinkKind kind();

    /** The name of the link's group. A mail link belongs to none, and has a placeholder that shows its purpose. */
    String group();

    /** The negotiated protocol version. */
    int version();

    /** Whether this node initiated the connection. */
    boolean dialled();

    /** The IP address of this end of the connection, without an IPv6 zone ID. */
    String localHost();

    /** The IP address of the other end, or of a NAT router or proxy in between, without an IPv6 zone ID. */
    String remoteHost();

    /** The thread on which the listener of this link is called. */
    EventLoop loop();

    /**
     * Sends one frame. A payload of more than a few hundred bytes is not copied. The caller keeps its reference:
     * to send one buffer on many links, send it on each and release it once. Neither the bytes nor the indices of the
     * payload change; the caller must not write to it afterwards.
     *
     * <p>An open link accepts frames even when it is not writable. However, if the unsent bytes exceed {@code
     * LinkSettings.unsentHardLimit} plus the maximum size of a data frame, the link is closed with {@link
     * LinkReason#PEER_DOES_NOT_READ}. Therefore send chunks only while {@link #writable()} is true. Small control
     * frames, such as status reports, may be sent at any time. A link that has ended drops the frame.
     *
     * @throws IllegalArgumentException if the type is not allowed on this kind of link or the payload is too long for
     *     the type; the peer would close the link on such a frame
     */
    void send(int type, ByteBuf payload);

    /**
     * Sends one frame whose payload consists of several buffers, like {@link #send(int, ByteBuf)}. The link takes
     * ownership of the buffers, even if this method throws.
     *
     * @param head the start of the payload, in a buffer from {@code Frame.allocateHead}; may be empty, or hold the whole
     *     payload
     * @param rest the remaining buffers, in order; not copied
     * @throws IllegalArgumentException also if there is no room for a header in front of {@code head}
     */
    void send(int type, ByteBuf head, List<ByteBuf> rest);

    /**
     * Flushes to the socket now instead of at the end of the event loop's current iteration, so that {@link
     * #unsentBytes} counts only the bytes that the kernel could not accept. On the link's event loop only.
     */
    void flush();

    /**
     * Whether the link is open, no write has failed, and the link is not full. A link is full when
     * {@code banyan.link.unsent-limit} bytes are unsent. With epoll, a slow bulk link has a lower limit: its delivery
     * rate times the duration {@code banyan.link.ahead}, but at least 8 KiB. Unsent bytes in the kernel also count
     * towards that lower limit. {@link LinkListener#drained} is called once a full link is writable again and less than
     * half of {@code unsent-limit} is unsent.
     */
    boolean writable();

    /**
     * Whether unsent data of a bulk link is waiting for the network or a rate limit. False if no data waits, or if it
     * waits only because the peer does not read. A wait for the network counts once it has lasted about 50 ms. Without
     * epoll the cause of a wait is unknown, so this is true whenever the link is full.
     */
    boolean isPathLimited();

    /** Whether packet loss without congestion slows this bulk link, so that parallel links would carry more. False without epoll. */
    boolean isLossLimited();

    /** Bytes accepted by {@link #send} that the kernel has not taken yet, headers included. */
    long unsentBytes();

    /** Smallest recent round trip time of this link, if one was measured. */
    OptionalLong rttNanos();

    /**
     * Reduces the traffic of an idle link: replaces its frequent pings with keep-alives at the given interval, and
     * extends the failure timeouts accordingly. An interval of 0 restores the pings. The peer must make the same
     * change. On the link's event loop only.
     */
    void setKeepAlive(long keepAliveNanos);

    /** Counts a message of an unknown type. Such a message may come from a later release, so it is not a protocol violation. */
    void countIgnoredMessage();

    /**
     * Closes the link after writing the frames that {@link #send} has accepted, and passes the reason to the peer in a
     * BYE frame. The listener is notified with {@link LinkReason#CLOSED_HERE}. The socket is closed after {@code
     * LinkSettings.closeTimeout} at the latest. A {@link LinkKind.Mail} link closes its socket at once, so its unsent
     * frames may be lost.
     */
    void close(String reason);

    /**
     * Closes the link because the peer violated the protocol or is too old. The reason is counted, logged, and sent to
     * the peer in a BYE frame. Higher layers call this when a payload is malformed or has values out of range. After
     * {@link LinkReason#VERSION_MISMATCH}, the peer's later handshakes are refused too.
     */
    void closeWithError(LinkReason reason, String detail);

    /**
     * Resets the connection without a BYE frame, as a crash would, so the peer concludes that this node's process has
     * died. The listener is notified with {@link LinkReason#ABORTED}.
     */
    void abort();
}
