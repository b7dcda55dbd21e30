package dev.banyan.sim;

import dev.banyan.overlay.engine.live.core.LiveInspection;
import dev.banyan.overlay.engine.live.core.StreamId;
import java.util.Optional;
import java.util.TreeMap;

/** The logs of one simulated node. They track only offsets, and store no content. */
final class SimLogs {
    /** The start offset (element 0) and the end offset (element 1) of each log. */
    private final TreeMap<StreamId, long[]> logs = new TreeMap<>();

    private Optional<String> violation = Optional.empty();

    void begin(StreamId stream, long startOffset) {
        logs.put(stream, new long[] {startOffset, startOffset});
    }

    void append(StreamId stream, long bytes) {
        log(stream)[1] += bytes;
    }

    void appendAt(StreamId stream, long from, long bytes) {
        if (log(stream)[1] != from) {
            violation = Optional.of(stream + ": appends at " + from + " to a log that ends at " + log(stream)[1]);
        }
        append(stream, bytes);
    }

    long endOffset(StreamId stream) {
        return log(stream)[1];
    }

    void release(StreamId stream, long below) {
        log(stream)[0] = below;
    }

    void discard(StreamId stream) {
        logs.remove(stream);
    }

    /** Records a violation unless the log contains the range that is being read. */
    void checkRead(StreamId stream, long from, long bytes) {
        long[] log = logs.get(stream);
        if (log == null || from < log[0] || from + bytes > log[1]) {
            violation = Optional.of(stream + ": reads " + from + " to " + (from + bytes) + " of "
                    + (log == null ? "no log" : log[0] + " to " + log[1]));
        }
    }

    private long[] log(StreamId stream) {
        long[] log = logs.get(stream);
        if (log == null) {
            throw new IllegalStateException("no log of " + stream);
        }
        return log;
    }

    /** Describes an overuse of the streams' shared memory, or else the latest invalid read or append; empty if there is neither. */
    Optional<String> violation(LiveInspection streams) {
        long used = streams.sharedBytesUsed();
        long limit = streams.sharedBytes();
        if (used > limit) {
            return Optional.of("live streams have " + used + " bytes of memory, of " + limit + " to share");
        }
        return violation;
    }
}
