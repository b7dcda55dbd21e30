package dev.banyan.bench.live;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.concurrent.TimeUnit;
import java.util.zip.DataFormatException;
import org.HdrHistogram.Histogram;

/** A histogram of message latencies, with three significant digits. Not thread-safe. */
public final class Latencies {
    private static final long NANOS_MAX = TimeUnit.MINUTES.toNanos(2);
    private static final int SIGNIFICANT_DIGITS = 3;

    private final Histogram histogram = new Histogram(NANOS_MAX, SIGNIFICANT_DIGITS);

    /** Percentiles in milliseconds, and the number of messages. */
    public record Figures(double p50Millis, double p99Millis, double p999Millis, double maxMillis, long count) {}

    /** Records a latency, capped at {@link #NANOS_MAX}. A negative one, which clock skew can cause, counts as 0. */
    public void add(long nanos) {
        histogram.recordValue(Math.clamp(nanos, 0, NANOS_MAX));
    }

    public void clear() {
        histogram.reset();
    }

    /** Returns the histogram as text, for another process. */
    public String encoded() {
        ByteBuffer buffer = ByteBuffer.allocate(histogram.getNeededByteBufferCapacity());
        int length = histogram.encodeIntoCompressedByteBuffer(buffer);
        return Base64.getEncoder().encodeToString(Arrays.copyOf(buffer.array(), length));
    }

    /** Merges {@link #encoded} histograms, and returns the percentiles of the result. */
    public static Figures merge(Collection<String> encoded) {
        Histogram all = new Histogram(NANOS_MAX, SIGNIFICANT_DIGITS);
        try {
            for (String one : encoded) {
                all.add(Histogram.decodeFromCompressedByteBuffer(
                        ByteBuffer.wrap(Base64.getDecoder().decode(one)), NANOS_MAX));
            }
        } catch (DataFormatException e) {
            throw new IllegalArgumentException("not a histogram", e);
        }
        return new Figures(
                millis(all.getValueAtPercentile(50)),
                millis(all.getValueAtPercentile(99)),
                millis(all.getValueAtPercentile(99.9)),
                millis(all.getMaxValue()),
                all.getTotalCount());
    }

    private static double millis(long nanos) {
        return Summary.round(nanos / 1e6, 3);
    }
}
