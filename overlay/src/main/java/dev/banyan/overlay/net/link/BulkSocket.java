package dev.banyan.overlay.net.link;

import dev.banyan.overlay.net.link.pacing.Alarm;
import io.netty.channel.Channel;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Tunes the TCP socket of a bulk link. While the socket has data to deliver, this class samples the kernel's TCP
 * statistics, to size the send queue, limit the send rate and select the congestion control algorithm. Confined to the
 * link's event loop, except where noted.
 */
final class BulkSocket {
    private static final long SAMPLE_INTERVAL_NANOS = 20_000_000;
    private static final long SAMPLE_INTERVAL_NANOS_MIN = 1_000_000;

    /** A receiver may delay the acknowledgement of this many segments. */
    private static final int DELAYED_SEGMENTS = 2;

    /** Fewer bytes than this are treated as control traffic, which does not reveal the path's capacity. */
    private static final int DATA_BYTES_MIN = 2048;

    private static final long CLOCK_OFFSET_NANOS =
            TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis()) - System.nanoTime();

    private final Channel channel;
    private final OneWayDelay oneWayDelay;
    private final DelayBackoff backoff = new DelayBackoff();
    private final long unsentLimit;
    private final SendAhead queueSizer;
    private final Alarm alarm;
    private final CongestionChoice congestion;
    private TcpInfo lastSample;
    private long kernelLimitBytes;
    private long lastSampledWriteNanos;
    private long lastSampleNanos;
    private long sentBytes;
    private long bytesAtLastReceipt = -DATA_BYTES_MIN;

    /** The time of the last sample that ended an idle period, or found no data waiting except for a slow reader. */
    private long lastUnblockedNanos;

    private boolean sampling;
    private boolean closed;
    private volatile long roomBytes;
    private volatile boolean pathLimited;
    private volatile boolean lossLimited;

    /**
     * @param paced whether a rate limit applies to the link
     * @param afterSample called after each sample that the timer triggers, because a sample may change {@link #roomBytes()}
     */
    BulkSocket(LinkSettings settings, Channel channel, TcpInfo firstSample, boolean paced, Runnable afterSample) {
        this.channel = channel;
        this.unsentLimit = settings.unsentLimit();
        this.queueSizer = new SendAhead(settings.ahead().toNanos(), unsentLimit, now());
        if (firstSample.isLocal() && !paced) {
            queueSizer.startAtFastGrowthLimit();
        }
        this.oneWayDelay = new OneWayDelay(now() - settings.handshakeTimeout().toNanos());
        this.alarm = new Alarm(channel.eventLoop(), BulkSocket::now, () -> {
            sample();
            afterSample.run();
        });
        this.congestion = new CongestionChoice(
                settings.congestionControl(),
                name -> TcpOptions.setCongestionControl(channel, name),
                firstSample.minRttNanos());
        this.lastSample = firstSample;
        this.kernelLimitBytes = unsentLimit;
        this.roomBytes = Math.min(unsentLimit, queueSizer.limitBytes());
        this.sentBytes = firstSample.sentBytes();
        oneWayDelay.recordSent(now() - firstSample.sinceSentNanos(), sentBytes);
    }

    /**
     * Returns a monotonic time that is close to the wall clock. {@link DelayBackoff} resets its target for the queueing
     * delay whenever this time is a multiple of a fixed period, and all nodes should reset their targets together. The
     * clock that the rest of the node uses is unsuitable, because it stops while the process is stalled, whereas the
     * kernel keeps sending.
     */
    private static long now() {
        return System.nanoTime() + CLOCK_OFFSET_NANOS;
    }

    /**
     * Returns the number of bytes that may be queued in user space before the link counts as full. The result is zero
     * or negative if the unsent bytes in the kernel already fill the send queue. May be called on any thread.
     */
    long roomBytes() {
        return roomBytes;
    }

    /**
     * Whether the network, rather than a slow reader, has held back data for more than two sampling intervals. Thread-safe.
     */
    boolean isPathLimited() {
        return pathLimited;
    }

    /** Whether packet loss that is not caused by congestion slows the link down; see {@link Link#isLossLimited}. Thread-safe. */
    boolean isLossLimited() {
        return lossLimited;
    }

    /** Called when the kernel has accepted more bytes. */
    void onWritten() {
        if (!sampling || needsSmallQueue()) {
            lastSampledWriteNanos = now();
            sample();
        }
    }

    /**
     * Returns a receipt (how many bytes have arrived, and when) for the peer's {@link OneWayDelay}; empty if the socket cannot be sampled,
     * or if fewer than {@link #DATA_BYTES_MIN} bytes have arrived since the previous receipt.
     */
    OptionalLong nextReceipt() {
        TcpInfo info = TcpOptions.info(channel);
        if (info == null || info.receivedBytes() - bytesAtLastReceipt < DATA_BYTES_MIN) {
            return OptionalLong.empty();
        }
        bytesAtLastReceipt = info.receivedBytes();
        return OptionalLong.of(OneWayDelay.encodeReceipt(now() - info.sinceReceivedNanos(), bytesAtLastReceipt));
    }

    /** Processes a receipt that the peer created with {@link #nextReceipt}. May change {@link #roomBytes()}. */
    void onReceipt(long receipt) {
        sample();
        oneWayDelay.onReceipt(receipt);
    }

    void close() {
        closed = true;
        alarm.cancel();
    }

    /**
     * Whether the link needs a send queue that is smaller than the setting {@code unsent-limit}. The kernel exceeds its
     * limit on unsent bytes by up to 64 KiB, which is too much for so small a queue. The unsent bytes in the kernel are
     * therefore deducted from {@link #roomBytes()} in this case.
     */
    private boolean needsSmallQueue() {
        return queueSizer.limitBytes() < unsentLimit;
    }

    private void sample() {
        TcpInfo info = closed ? null : TcpOptions.info(channel);
        if (info == null) {
            roomBytes = unsentLimit;
            return;
        }
        long now = now();
        if (!sampling || info.unsentBytes() == 0 || waitsForReader(info)) {
            lastUnblockedNanos = now;
        }
        updateRateLimit(now, info);
        congestion.recordSample(
                now,
                info.minRttNanos(),
                info.queueNanos(),
                info.retransmittedBytes() > lastSample.retransmittedBytes());
        recordSent(now, info);
        lastSample = info;
        lastSampleNanos = now;
        pathLimited = info.unsentBytes() > 0 && now - lastUnblockedNanos > 2 * SAMPLE_INTERVAL_NANOS;
        lossLimited = congestion.isLossLimited();
        resizeQueue(now);
        sampling = info.unsentBytes() > 0
                || info.unackedSegments() > 0
                || now - lastSampledWriteNanos < SAMPLE_INTERVAL_NANOS_MIN;
        if (sampling) {
            // All links sample at the same instants, so that they share their wake-ups.
            alarm.fireBy(now + SAMPLE_INTERVAL_NANOS - Math.floorMod(now, SAMPLE_INTERVAL_NANOS));
        }
        if (roomBytes <= 0) {
            // The send queue is full, so sample again sooner. On a fast network, the queue of a new link has room again
            // after one round trip.
            alarm.fireBy(
                    now + Math.max(SAMPLE_INTERVAL_NANOS_MIN, Math.max(info.rttNanos(), now - lastSampledWriteNanos)));
        }
    }

    private void updateRateLimit(long now, TcpInfo info) {
        if (lastSample.unsentBytes() + sentBytes - lastSample.ackedBytes() < DATA_BYTES_MIN) {
            return;
        }
        long before = backoff.bytesPerSecond();
        // Use the lower of two estimates, because each can only overstate the queueing delay: packet loss inflates the
        // one-way delay, and queueing on the reverse path inflates the kernel's round-trip time.
        long queueNanos = Math.min(oneWayDelay.queueNanos(), info.queueNanos());
        // Determine the age of the estimate. The one-way delay can be stale, because the peer's receipts may be queued
        // behind the peer's own data. If the kernel's round-trip time already shows a short queue, no receipt is
        // needed, and the estimate is only one round trip old.
        long ageNanos =
                info.queueNanos() < DelayBackoff.TARGET_NANOS ? info.rttNanos() : now - oneWayDelay.measuredNanos();
        backoff.add(
                now,
                new DelayBackoff.Sample(
                        now - lastSampleNanos,
                        info.deliveredBytes() - lastSample.deliveredBytes(),
                        info.retransmittedBytes() - lastSample.retransmittedBytes(),
                        queueNanos,
                        ageNanos,
                        info.rttNanos()));
        if (backoff.bytesPerSecond() != before) {
            TcpOptions.setMaxRate(channel, backoff.bytesPerSecond());
        }
    }

    /**
     * Updates the count of sent bytes. The kernel's count is inaccurate if this host has dropped outgoing packets, so
     * the result is clamped between the acknowledged bytes and the sum of the acknowledged and in-flight bytes.
     */
    private void recordSent(long now, TcpInfo info) {
        long maxBytes = info.ackedBytes() + info.unackedSegments() * info.segmentBytes();
        sentBytes = Math.max(
                info.ackedBytes() - 1, Math.min(maxBytes, sentBytes + info.sentBytes() - lastSample.sentBytes()));
        oneWayDelay.recordSent(now - info.sinceSentNanos(), sentBytes);
    }

    /**
     * Whether the peer's receive window has delayed data since the last sample because the peer reads too slowly. If
     * the peer is outside the LAN and more than {@link #DELAYED_SEGMENTS} segments are unacknowledged, a full window is
     * attributed to the path's latency instead, and the result is false.
     */
    private boolean waitsForReader(TcpInfo info) {
        return info.windowLimitedNanos() > lastSample.windowLimitedNanos()
                && (info.unackedSegments() <= DELAYED_SEGMENTS || info.isLocal());
    }

    private void resizeQueue(long now) {
        queueSizer.acked(now, lastSample.ackedBytes());
        roomBytes = needsSmallQueue() ? queueSizer.limitBytes() - lastSample.unsentBytes() : unsentLimit;
        long wanted = Math.max(unsentLimit, queueSizer.limitBytes());
        if (wanted != kernelLimitBytes) {
            kernelLimitBytes = wanted;
            TcpOptions.setUnsentLimit(channel, wanted);
        }
    }
}
