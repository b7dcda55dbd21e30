package dev.banyan.overlay.link;

import dev.banyan.overlay.link.pacing.Alarm;
import io.netty.channel.Channel;
import java.util.function.LongSupplier;

/** Samples the socket of a bulk link while it has data to deliver, and applies {@link SendAhead}. On the link's event loop, except where noted. */
final class BulkSocket {
    private static final long SAMPLE_NANOS = 20_000_000;
    private static final long SAMPLE_NANOS_MIN = 1_000_000;

    /** Below this round-trip time, a full receive window always means a slow reader. */
    private static final long LOCAL_RTT_NANOS = 1_000_000;

    /** A receiver may delay the acknowledgement of this many segments. */
    private static final int DELAYED_SEGMENTS = 2;

    private final Channel channel;
    private final LongSupplier nanoClock;
    private final long unsentLimit;
    private final SendAhead ahead;
    private final Alarm alarm;
    private TcpInfo last;
    private long kernelLimitBytes;
    private long writtenNanos;
    private long sampledNanos;

    /** When a sample last showed no data waiting for the network. */
    private long unhinderedNanos;

    private boolean sampling;
    private boolean closed;
    private volatile long roomBytes;

    /** @param sampled called after each timed sample, which may have changed {@link #roomBytes()} */
    BulkSocket(LinkRuntime runtime, Channel channel, TcpInfo first, Runnable sampled) {
        this.channel = channel;
        this.nanoClock = runtime.nanoClock();
        this.unsentLimit = runtime.settings().unsentLimit();
        this.ahead = new SendAhead(runtime.settings().ahead().toNanos(), unsentLimit, runtime.now());
        this.alarm = new Alarm(channel.eventLoop(), nanoClock, () -> {
            sample();
            sampled.run();
        });
        this.last = first;
        this.kernelLimitBytes = unsentLimit;
        this.roomBytes = Math.min(unsentLimit, ahead.limitBytes());
    }

    /** How many bytes may wait for the kernel before the link is full; not positive if the kernel alone holds enough. Any thread. */
    long roomBytes() {
        return roomBytes;
    }

    /** Whether data in the kernel has been waiting for the network, and not for the peer to read. */
    boolean isPathLimited() {
        return last.unsentBytes() > 0 && sampledNanos - unhinderedNanos > 2 * SAMPLE_NANOS;
    }

    /** The kernel has accepted more bytes. */
    void written() {
        if (!sampling || isSlow()) {
            writtenNanos = nanoClock.getAsLong();
            sample();
        }
    }

    void close() {
        closed = true;
        alarm.cancel();
    }

    /** The kernel's own limit is too coarse for a slow link, so its unsent bytes are counted here. */
    private boolean isSlow() {
        return ahead.limitBytes() < unsentLimit;
    }

    private void sample() {
        TcpInfo info = closed ? null : TcpOptions.info(channel);
        if (info == null) {
            roomBytes = unsentLimit;
            return;
        }
        long now = nanoClock.getAsLong();
        if (!sampling || info.unsentBytes() == 0 || waitsForReader(info)) {
            unhinderedNanos = now;
        }
        last = info;
        sampledNanos = now;
        resizeQueue(now);
        sampling = info.unsentBytes() > 0 || info.unackedSegments() > 0 || now - writtenNanos < SAMPLE_NANOS_MIN;
        if (sampling) {
            // All links sample at the same instants, so that they share their wake-ups.
            alarm.at(now + SAMPLE_NANOS - Math.floorMod(now, SAMPLE_NANOS));
        }
        if (roomBytes <= 0) {
            // A new link on a fast network has room again after one round trip.
            alarm.at(now + Math.max(SAMPLE_NANOS_MIN, Math.max(info.rttNanos(), now - writtenNanos)));
        }
    }

    private boolean waitsForReader(TcpInfo info) {
        return info.windowLimitedNanos() > last.windowLimitedNanos()
                && (info.unackedSegments() <= DELAYED_SEGMENTS || info.minRttNanos() < LOCAL_RTT_NANOS);
    }

    private void resizeQueue(long now) {
        ahead.acked(now, last.ackedBytes());
        roomBytes = isSlow() ? ahead.limitBytes() - last.unsentBytes() : unsentLimit;
        long wanted = Math.max(unsentLimit, ahead.limitBytes());
        if (wanted != kernelLimitBytes) {
            kernelLimitBytes = wanted;
            TcpOptions.unsentLimit(channel, wanted);
        }
    }
}
