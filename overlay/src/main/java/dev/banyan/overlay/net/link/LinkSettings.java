package dev.banyan.overlay.net.link;

import dev.banyan.overlay.net.admission.PendingConnections;
import dev.banyan.overlay.net.link.frame.FrameRules;
import dev.banyan.overlay.net.proxy.ProxySettings;
import dev.banyan.tree.config.BitRate;
import dev.banyan.tree.config.Section;
import java.time.Duration;
import java.util.Optional;

/**
 * Settings of {@code banyan.link}.
 *
 * @param threads the number of event loops that carry file transfers
 * @param shared whether to use the event loops that are shared within this JVM, one per processor, instead of the
 *     node's own
 * @param congestionControl the TCP congestion control algorithm that bulk links request; empty for the system's default
 * @param handshakeTimeout the maximum time from connecting to the end of the handshake
 * @param closeTimeout the maximum duration of a link's graceful close
 * @param maxConnections the maximum number of connections, dialled and accepted
 * @param maxPendingHandshakes the maximum number of accepted connections whose hello has not been validated
 * @param countedPeers the maximum number of peers with their own byte counters; connected peers always keep their
 *     counters, even if that exceeds the maximum
 * @param controlFrameLimit the maximum payload of a control frame, in bytes
 * @param streamFrameLimit the maximum payload of a frame that carries a live stream, in bytes
 * @param unsentLimit the unsent bytes above which a link is not writable
 * @param unsentHardLimit a link is closed if its unsent bytes exceed this limit plus one data frame
 * @param ahead the size of a bulk link's send queue, expressed as the time that the link takes to deliver its contents
 * @param upLimitBitsPerSecond the limit on the combined send rate of the node's bulk links; 0 for no limit
 * @param downLimitBitsPerSecond the limit on the combined receive rate of the node's bulk links; 0 for no limit
 * @param emulationBufferBytes if network latency is emulated, the delayed bytes per link above which reading pauses
 * @param liveness the ping intervals and failure timeouts
 * @param proxy selects the outgoing connections that go through a proxy
 */
public record LinkSettings(
        ListenSettings listen,
        int threads,
        boolean shared,
        Transport transport,
        Optional<String> congestionControl,
        Duration handshakeTimeout,
        Duration closeTimeout,
        int maxConnections,
        int maxPendingHandshakes,
        int countedPeers,
        int controlFrameLimit,
        int streamFrameLimit,
        int unsentLimit,
        int unsentHardLimit,
        Duration ahead,
        long upLimitBitsPerSecond,
        long downLimitBitsPerSecond,
        long emulationBufferBytes,
        LivenessSettings liveness,
        ProxySettings proxy)
        implements FrameRules.Limits {

    /** More threads are not needed: this many can encrypt more than 25 Gbit/s in each direction. */
    private static final int AUTOMATIC_THREADS_MAX = 8;

    private static final int KIB = 1 << 10;
    private static final int MIB = 1 << 20;
    private static final int EDGE_PENDING_HANDSHAKES_MAX = 40;

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);
    private static final long EMULATION_BUFFER_BYTES = 64 * MIB;

    /** The counters of each peer take about 200 bytes of memory. */
    private static final int COUNTED_PEERS = 4096;

    /** The maximum payload of a chunk frame, in bytes. The largest chunk, 4 MiB, and its header. */
    public static final int CHUNK_FRAME_LIMIT = 4100 * KIB;

    /** A frame of 1 MiB and its header. */
    private static final int STREAM_FRAME_LIMIT = 1028 * KIB;

    /** This many unsent bytes, far above {@code unsentLimit}, mean that the peer is not reading. */
    private static final int UNSENT_HARD_LIMIT = MIB;

    /** The size of the token bucket of each send or receive limit, as a time at the limit's rate. A compromise: a longer burst makes up for late timers, and a shorter one smooths the traffic. */
    static final Duration UP_BURST = Duration.ofMillis(50);

    /** The socket implementation. */
    public enum Transport {
        /** Uses epoll if Netty's epoll transport can be loaded, and otherwise NIO. */
        AUTO,
        /** The JDK's implementation, which runs everywhere. */
        NIO,
        /** Uses epoll, which exists only on Linux. It is an error if Netty's epoll transport cannot be loaded. */
        EPOLL
    }

    /** Reads and checks the section {@code banyan.link}. */
    public static LinkSettings from(Section section) {
        return from(section, false);
    }

    /** Reads and checks {@code banyan.link}. An edge node, which is rarely a seed, allows fewer pending handshakes. */
    public static LinkSettings from(Section section, boolean edge) {
        return new LinkSettings(
                ListenSettings.from(section),
                threads(section),
                section.flag("shared", false),
                transport(section),
                congestionControl(section),
                section.positiveDuration("handshake-timeout", Duration.ofSeconds(5)),
                CLOSE_TIMEOUT,
                section.intBetween(1, 1_000_000, "max-connections"),
                edge ? EDGE_PENDING_HANDSHAKES_MAX : PendingConnections.LIMIT,
                COUNTED_PEERS,
                (int) section.bytesBetween(4096, 4 * MIB, "control-frame-limit", 64 * KIB),
                STREAM_FRAME_LIMIT,
                // Small, so that control frames never queue behind much data.
                (int) section.bytesBetween(4096, UNSENT_HARD_LIMIT - 1, "unsent-limit", 128 * KIB),
                UNSENT_HARD_LIMIT,
                // The send queue must keep the network busy while the process waits for a CPU. Such waits lasted up
                // to 0.1 s on two processors. A longer queue wastes more data when the peer switches to downloading
                // from another node.
                section.duration("ahead", Duration.ofMillis(150)),
                section.bitRate(0, BitRate.MAX_BITS_PER_SECOND, "up-limit"),
                section.bitRate(0, BitRate.MAX_BITS_PER_SECOND, "down-limit"),
                EMULATION_BUFFER_BYTES,
                LivenessSettings.from(section.section("liveness")),
                ProxySettings.from(section));
    }

    /** Whether links use epoll on this machine. Linux-specific socket options are available only with epoll. */
    public boolean usesEpoll() {
        return transport != Transport.NIO && EpollSupport.UNAVAILABILITY_CAUSE.isEmpty();
    }

    /** The maximum payload in bytes of a chunk frame on a bulk link, or of a stream frame on any other link. */
    @Override
    public int dataFrameLimit(boolean bulk) {
        return bulk ? CHUNK_FRAME_LIMIT : streamFrameLimit;
    }

    private static Optional<String> congestionControl(Section section) {
        String name = section.text("congestion-control", "bbr");
        if (!name.matches("[a-z0-9_-]{1,15}")) {
            throw section.invalid(
                    "congestion-control",
                    "must be system or the name of a TCP algorithm, such as bbr or cubic, was '" + name + "'");
        }
        return name.equals("system") ? Optional.empty() : Optional.of(name);
    }

    private static int threads(Section section) {
        int threads = section.intBetween(0, 256, "threads");
        int half = Runtime.getRuntime().availableProcessors() / 2 + 1;
        return threads > 0 ? threads : Math.clamp(half, 2, AUTOMATIC_THREADS_MAX);
    }

    private static Transport transport(Section section) {
        return switch (section.text("transport")) {
            case "auto" -> Transport.AUTO;
            case "nio" -> Transport.NIO;
            case "epoll" -> Transport.EPOLL;
            default ->
                throw section.invalid(
                        "transport", "must be auto, nio or epoll, was '" + section.text("transport") + "'");
        };
    }
}
