package dev.banyan.overlay.net.link;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of Linux's {@code struct tcp_info}. The kernel maintains the structure, so it stays accurate even while
 * the process at either end waits for a CPU. Fields that an older kernel does not have are 0.
 *
 * <p>If the connection is tunnelled through a proxy, times and losses are those of the hop to the proxy. The totals of
 * sent, acknowledged and received bytes exclude the HTTP CONNECT exchange with the proxy, which the peer never sees.
 * {@link OneWayDelay} compares the byte counts of the two ends, so both must count the same bytes.
 */
final class TcpInfo {
    /** The size of the structure in Linux 5.4. Later versions only append to it. */
    static final int BYTES = 232;

    private static final long LOCAL_RTT_MAX_NANOS = 1_000_000;

    private final ByteBuffer struct;
    private final int proxyRequestBytes;
    private final int proxyResponseBytes;

    TcpInfo(ByteBuffer struct, ProxyTunnel.@Nullable Opened tunnel) {
        this.proxyRequestBytes = tunnel == null ? 0 : tunnel.requestBytes();
        this.proxyResponseBytes = tunnel == null ? 0 : tunnel.responseBytes();
        this.struct = struct.order(ByteOrder.nativeOrder());
    }

    /** The smoothed round-trip time. */
    long rttNanos() {
        return 1000 * unsignedIntAt(68);
    }

    /** The lowest round-trip time of the last few minutes. */
    long minRttNanos() {
        return 1000 * unsignedIntAt(148);
    }

    /** Whether the lowest round-trip time is under 1 ms, which suggests that the peer is on this host or its LAN. */
    boolean isLocal() {
        return minRttNanos() < LOCAL_RTT_MAX_NANOS;
    }

    /** The queueing delay of both directions together, including delayed acknowledgements. */
    long queueNanos() {
        return minRttNanos() == 0 ? 0 : Math.max(0, rttNanos() - minRttNanos());
    }

    /** Bytes that the kernel has accepted and not yet sent. */
    long unsentBytes() {
        return unsignedIntAt(144);
    }

    /** Segments sent and not yet acknowledged. */
    long unackedSegments() {
        return unsignedIntAt(24);
    }

    /** The maximum segment size. */
    long segmentBytes() {
        return unsignedIntAt(16);
    }

    /** Total bytes sent, without retransmissions; inaccurate if this host has dropped packets. Requires Linux 4.19. */
    long sentBytes() {
        return Math.max(0, struct.getLong(200) - retransmittedBytes() - proxyRequestBytes);
    }

    /** Total bytes retransmitted. */
    long retransmittedBytes() {
        return struct.getLong(208);
    }

    /** Total bytes acknowledged in order. At the end that opened the connection, the SYN counts as one more byte. */
    long ackedBytes() {
        return struct.getLong(120) - proxyRequestBytes;
    }

    /** {@link #ackedBytes} plus an estimate of the bytes that have only been acknowledged selectively (SACK). */
    long deliveredBytes() {
        return ackedBytes() + unsignedIntAt(28) * segmentBytes();
    }

    /** Total bytes received in order, whether or not this process has read them. */
    long receivedBytes() {
        return struct.getLong(128) - proxyResponseBytes;
    }

    /** Total segments retransmitted or received out of order. */
    long lossCount() {
        return unsignedIntAt(100) + unsignedIntAt(224);
    }

    /** The time since data was last sent. */
    long sinceSentNanos() {
        return 1_000_000 * unsignedIntAt(44);
    }

    /** The time since data last arrived. */
    long sinceReceivedNanos() {
        return 1_000_000 * unsignedIntAt(52);
    }

    /** The total time for which the peer's receive window has delayed data. */
    long windowLimitedNanos() {
        return 1000 * struct.getLong(176);
    }

    private long unsignedIntAt(int offset) {
        return Integer.toUnsignedLong(struct.getInt(offset));
    }
}
