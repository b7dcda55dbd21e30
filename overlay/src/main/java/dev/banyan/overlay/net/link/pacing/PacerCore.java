package dev.banyan.overlay.net.link.pacing;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A token bucket that shares a rate among senders. Requests are granted round-robin in small quanta that grow with the
 * sender's weight, so senders that always have data get shares in proportion to their weights. <em>Unpaced</em> traffic
 * is sent without a grant, and is charged afterwards with {@link #chargeUnpaced}. Performs no I/O; not thread-safe.
 *
 * <p>The <em>debt</em> is the time still needed to transmit, at this rate, the bytes granted or charged so far. The
 * next grant is due when the debt reaches zero, or earlier if unpaced traffic would otherwise starve the senders
 * ({@link #FORCED_GRANT_FACTOR}). As in the generic cell rate algorithm, the bucket is stored as the time at which the debt
 * reaches zero, so rounding errors do not accumulate. Each grant advances that time by the transmission time of its
 * bytes.
 *
 * @param <T> a sender; compared by identity
 */
final class PacerCore<T> {
    /** Permission to send. */
    record Grant<T>(T sender, int bytes) {}

    private static final long QUANTUM_NANOS = 2_000_000;
    private static final int MIN_QUANTUM_BYTES = 1024;
    private static final int MAX_QUANTUM_BYTES = 65_536;
    private static final double NANOS_PER_BYTE_AT_1_BPS = 8e9;
    /** The maximum debt that unpaced traffic or a rate change can cause; any debt beyond it is forgiven. */
    private static final double DEBT_NANOS_MAX = 1e9;
    /**
     * Prevents unpaced traffic from starving the paced senders. Whatever the debt, the next grant is due after at most
     * this multiple of the previous grant's transmission time.
     */
    private static final int FORCED_GRANT_FACTOR = 20;

    /** The outstanding bytes of each sender, in round-robin order: after a grant, a sender moves to the end. */
    private final LinkedHashMap<T, Integer> outstanding = new LinkedHashMap<>();

    private final long burstNanos;
    private final ToIntFunction<T> weights;
    private long bitsPerSecond;
    private double debtEndNanos;
    /** The time of the last call of {@link #chargeUnpaced}. */
    private double lastChargeNanos;
    /** The time at which the next grant is due regardless of the debt. */
    private double forcedGrantNanos;

    /** The creation time. The times of type {@code double} are relative to it, which preserves their precision. */
    private long epochNanos;

    /**
     * Creates a pacer without requests.
     *
     * @param bitsPerSecond the rate; 0 for no limit
     * @param burstNanos the maximum idle time that is saved up, so that senders can later use it for a burst
     */
    PacerCore(long bitsPerSecond, long burstNanos, ToIntFunction<T> weights, long nowNanos) {
        this.weights = weights;
        this.bitsPerSecond = bitsPerSecond;
        this.burstNanos = burstNanos;
        this.epochNanos = nowNanos;
    }

    /** Changes the rate for all later grants. The debt from earlier grants is paid off at the new rate. */
    void setRate(long newBitsPerSecond, long nowNanos) {
        double now = nowNanos - epochNanos;
        double debtNanos = Math.max(0, debtEndNanos - now);
        debtEndNanos = now
                + (newBitsPerSecond == 0 ? 0 : Math.min(DEBT_NANOS_MAX, debtNanos * bitsPerSecond / newBitsPerSecond));
        forcedGrantNanos = debtEndNanos;
        bitsPerSecond = newBitsPerSecond;
    }

    /**
     * Returns the maximum size of a grant in bytes. Each unit of weight adds the bytes that the rate permits in 2 ms, up to
     * 64 KiB; 2 ms balances fairness against overhead. The result is at least 1 KiB, and unbounded if there is no rate limit.
     */
    int quantum(int weight) {
        if (bitsPerSecond == 0) {
            return Integer.MAX_VALUE;
        }
        double bytes = QUANTUM_NANOS * (double) bitsPerSecond / NANOS_PER_BYTE_AT_1_BPS;
        return (int) Math.max(MIN_QUANTUM_BYTES, weight * Math.min(MAX_QUANTUM_BYTES, bytes));
    }

    /** Adds to a sender's outstanding bytes. A sender that had none joins the end of the queue. */
    void request(T sender, int bytes) {
        outstanding.merge(sender, bytes, Integer::sum);
    }

    /** Charges the unpaced bytes sent since the last call. Paced senders keep at least a twentieth of the rate. */
    void chargeUnpaced(long bytes, long nowNanos) {
        double now = nowNanos - epochNanos;
        if (bitsPerSecond > 0) {
            double chargedDebtEnd = Math.max(debtEndNanos, lastChargeNanos - burstNanos) + transmissionNanos(bytes);
            debtEndNanos = Math.max(debtEndNanos, Math.min(chargedDebtEnd, now + DEBT_NANOS_MAX));
        }
        lastChargeNanos = now;
    }

    private double transmissionNanos(long bytes) {
        return bytes * NANOS_PER_BYTE_AT_1_BPS / bitsPerSecond;
    }

    /** Removes a sender's outstanding request. */
    void cancel(T sender) {
        outstanding.remove(sender);
    }

    /** Returns the next grant, of at most one quantum, or null if none is due. */
    @Nullable
    Grant<T> next(long nowNanos) {
        double now = nowNanos - epochNanos;
        if (outstanding.isEmpty() || nextGrantNanos() > now) {
            return null;
        }
        Iterator<Map.Entry<T, Integer>> turns = outstanding.entrySet().iterator();
        Map.Entry<T, Integer> turn = turns.next();
        turns.remove();
        T sender = turn.getKey();
        int requestedBytes = turn.getValue();
        int bytes = Math.min(requestedBytes, quantum(weights.applyAsInt(sender)));
        if (requestedBytes > bytes) {
            outstanding.put(sender, requestedBytes - bytes);
        }
        if (bitsPerSecond > 0) {
            debtEndNanos = Math.max(debtEndNanos, now - burstNanos) + transmissionNanos(bytes);
            forcedGrantNanos = now + FORCED_GRANT_FACTOR * transmissionNanos(bytes);
        }
        return new Grant<>(sender, bytes);
    }

    /** The time until {@link #next} has a grant, in nanoseconds; negative if there are no requests. */
    long waitNanos(long nowNanos) {
        if (outstanding.isEmpty()) {
            return -1;
        }
        return Math.max(0, (long) Math.ceil(nextGrantNanos() - (nowNanos - epochNanos)));
    }

    private double nextGrantNanos() {
        return Math.min(debtEndNanos, forcedGrantNanos);
    }
}
