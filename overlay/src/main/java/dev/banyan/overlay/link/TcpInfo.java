package dev.banyan.overlay.link;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * The part of Linux's {@code struct tcp_info} that links use. The kernel maintains it, so it is accurate while either process waits for a CPU.
 *
 * @param rttNanos smoothed round-trip time
 * @param minRttNanos lowest round-trip time of the last few minutes
 * @param unackedSegments segments sent and not yet acknowledged
 * @param unsentBytes bytes that the kernel has accepted and not yet sent
 * @param ackedBytes total bytes that the peer has acknowledged
 * @param windowLimitedNanos total time for which the peer's receive window has delayed data
 */
record TcpInfo(
        long rttNanos,
        long minRttNanos,
        int unackedSegments,
        long unsentBytes,
        long ackedBytes,
        long windowLimitedNanos) {
    /** The size of the structure in Linux 4.19. Later versions only append to it. */
    static final int BYTES = 224;

    /** Decodes the structure; null if the kernel is too old to fill it, or nothing has been sent yet. */
    static @Nullable TcpInfo decode(ByteBuffer struct) {
        struct.order(ByteOrder.nativeOrder());
        long transmittedBytes = struct.getLong(200);
        if (transmittedBytes == 0) {
            return null;
        }
        return new TcpInfo(
                /* rttNanos= */ 1000L * struct.getInt(68),
                /* minRttNanos= */ 1000 * Integer.toUnsignedLong(struct.getInt(148)),
                /* unackedSegments= */ struct.getInt(24),
                /* unsentBytes= */ struct.getInt(144),
                /* ackedBytes= */ struct.getLong(120),
                /* windowLimitedNanos= */ 1000 * struct.getLong(176));
    }
}
