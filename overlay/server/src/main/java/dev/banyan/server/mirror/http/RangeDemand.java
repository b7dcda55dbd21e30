package dev.banyan.server.mirror.http;

import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.server.mirror.common.ByteRange;
import java.time.Duration;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Distinguishes a client that downloads a whole file in ranges from one that reads only parts, such as the index of an
 * archive. The requests of the former cover the start of the file without a gap. Thread-safe.
 */
final class RangeDemand {
    static final int FILES_MAX = 1024;
    static final Duration IDLE_MAX = Duration.ofMinutes(10);

    /**
     * A client wants the whole file once it has requested the first 1/16, or the first {@link #START_BYTES_MAX} bytes
     * if that is less. Until then, the origin serves the client's bounded ranges of a file that is not cached.
     */
    private static final int START_DIVISOR = 16;

    private static final long START_BYTES_MAX = 128L << 20;
    private static final int RANGES_AFTER_GAP_MAX = 128;

    /** Requests that a client sends in parallel are expected to arrive, in any order, within this time. */
    private static final Duration ARRIVAL_SPREAD = Duration.ofMillis(500);

    /** The least recently requested comes first. */
    private final Map<String, FileRequests> files = new BoundedMap<>(FILES_MAX);

    /** Returns what a client program has recently requested of the content with this cache key. */
    synchronized FileRequests of(String client, String key, long fileBytes, long nowNanos) {
        String id = Sha256.hex(key + " " + client);
        FileRequests file = files.remove(id);
        if (file == null || nowNanos - file.usedNanos > IDLE_MAX.toNanos()) {
            file = new FileRequests(fileBytes, nowNanos);
        }
        file.usedNanos = nowNanos;
        files.put(id, file);
        return file;
    }

    /** One client program's requests for one file. */
    static final class FileRequests {
        private final long thresholdBytes;
        private final long createdNanos;
        private final CountDownLatch wholeFileWanted = new CountDownLatch(1);

        /** The ends of the ranges after the first gap, by offset. */
        private final NavigableMap<Long, Long> afterGap = new TreeMap<>();

        private long coveredPrefixBytes;

        /** Guarded by the enclosing RangeDemand. */
        private long usedNanos;

        private FileRequests(long fileBytes, long nowNanos) {
            this.thresholdBytes = Math.min(START_BYTES_MAX, fileBytes / START_DIVISOR);
            this.createdNanos = nowNanos;
        }

        synchronized void add(ByteRange range) {
            afterGap.merge(range.from(), range.to(), Math::max);
            while (!afterGap.isEmpty() && afterGap.firstKey() <= coveredPrefixBytes) {
                coveredPrefixBytes =
                        Math.max(coveredPrefixBytes, afterGap.pollFirstEntry().getValue());
            }
            if (coveredPrefixBytes >= thresholdBytes) {
                wholeFileWanted.countDown();
                afterGap.clear();
            } else if (afterGap.size() > RANGES_AFTER_GAP_MAX) {
                afterGap.pollLastEntry();
            }
        }

        boolean wantsWholeFile() {
            return wholeFileWanted.getCount() == 0;
        }

        /** Like {@link #wantsWholeFile}, but waits for the requests that were sent together with the first. */
        boolean awaitWantsWholeFile(long nowNanos) throws InterruptedException {
            return wholeFileWanted.await(createdNanos + ARRIVAL_SPREAD.toNanos() - nowNanos, TimeUnit.NANOSECONDS);
        }
    }
}
