package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.net.route.Destination;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reassembles the requests and responses that a {@link SegmentSender} has split, and acknowledges each burst. */
final class SegmentAssembler {
    /** Identifies a message. It includes the path, because a call retried on another path can have other content. */
    private record Key(Destination.Path from, long call) {}

    private record Partial(ByteArrayOutputStream bytes, long lastSegmentNanos) {
        /** The memory in bytes, including a fixed overhead so that {@code bytesMax} also limits empty messages. */
        long size() {
            return bytes.size() + ENTRY_OVERHEAD_BYTES;
        }
    }

    private static final long ENTRY_OVERHEAD_BYTES = 4 << 10;

    private final StoreHost host;
    private final SegmentSender sender;
    private final long bytesMax;

    /** Least recently active first. */
    private final Map<Key, Partial> partials = new LinkedHashMap<>();

    private long partialBytes;

    /** @param bytesMax the total size of incomplete messages above which the least recently active are dropped */
    SegmentAssembler(StoreHost host, SegmentSender sender, long bytesMax) {
        this.host = host;
        this.sender = sender;
        this.bytesMax = bytesMax;
    }

    /** Returns the message if this segment completes it, else null. A burst with a lost segment gets a CANCEL. */
    byte @Nullable [] add(Destination.Path from, Segment segment) {
        Key key = new Key(from, segment.call());
        Partial previous = remove(key);
        ByteArrayOutputStream bytes =
                previous == null || segment.offset() == 0 ? new ByteArrayOutputStream(0) : previous.bytes();
        boolean isContiguous = bytes.size() == segment.offset();
        if (segment.hasFlag(Segment.ENDS_BURST)) {
            sender.sendControl(from, isContiguous ? Segment.BURST_ACK : Segment.CANCEL, segment.call());
        }
        if (!isContiguous) {
            return null;
        }
        ByteBuffer data = segment.data();
        bytes.write(data.array(), data.arrayOffset(), data.remaining());
        if (segment.hasFlag(Segment.LAST)) {
            return bytes.toByteArray();
        }
        Partial partial = new Partial(bytes, host.nanos());
        partials.put(key, partial);
        partialBytes += partial.size();
        while (partialBytes > bytesMax) {
            remove(partials.keySet().iterator().next());
        }
        return null;
    }

    private @Nullable Partial remove(Key key) {
        Partial partial = partials.remove(key);
        if (partial != null) {
            partialBytes -= partial.size();
        }
        return partial;
    }

    /** Drops the incomplete messages that have timed out, and returns whether any remain. */
    boolean tick() {
        partials.entrySet().stream()
                .takeWhile(entry -> host.hasElapsed(
                        SegmentSender.BURST_TIMEOUT, entry.getValue().lastSegmentNanos()))
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::remove);
        return !partials.isEmpty();
    }
}
