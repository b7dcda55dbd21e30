package dev.banyan.sim;

import dev.banyan.overlay.engine.live.core.GapReason;
import dev.banyan.overlay.engine.live.core.LiveEffect;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.live.core.StreamPosition;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A simulated subscribing application. It checks that each stream arrives in order and without duplicates, and that
 * skipped messages are always reported as a gap.
 */
public final class SimSubscriber {
    /** The flow-control credit that the subscriber grants beyond the bytes that it has consumed. */
    static final long AHEAD_BYTES = 256 * 1024;

    /** A range of messages that were not delivered, from {@code from} to {@code to} inclusive. */
    public record Gap(long from, long to, Optional<GapReason> reason) {}

    /** The subscriber's progress in one stream. */
    public static final class StreamProgress {
        private final List<Gap> gaps = new ArrayList<>();
        private long offset;
        private long lastNumber;
        private long firstNumber;
        private boolean ended;

        /** The number of the last message that was delivered completely, is covered by a gap, or was not requested. */
        public long lastNumber() {
            return lastNumber;
        }

        /** The number of the first message that the subscription requested. */
        public long firstNumber() {
            return firstNumber;
        }

        /** The gaps in the stream, in order. */
        public List<Gap> gaps() {
            return List.copyOf(gaps);
        }

        /** Whether the end of the stream was reported. */
        public boolean ended() {
            return ended;
        }
    }

    final long number;
    private final String key;
    private final @Nullable TopicFilter pattern;
    private final MessageBoundaries boundaries;
    private final TreeMap<StreamId, StreamProgress> progressByStream = new TreeMap<>();
    private Optional<String> violation = Optional.empty();
    private long readySinceNanos = -1;
    private long interruptedNanos = -1;
    private boolean demoted;
    private boolean terminated;
    private long deliveredBytes;

    /**
     * @param key the name of a topic, or the {@link TopicFilter#key} of a pattern
     */
    SimSubscriber(long number, String key, MessageBoundaries boundaries) {
        this.number = number;
        this.key = key;
        this.pattern = TopicFilter.ofKey(key);
        this.boundaries = boundaries;
    }

    /** Whether the subscription covers a topic, by name or by pattern. */
    public boolean covers(String topic) {
        return pattern == null ? key.equals(topic) : pattern.matches(topic);
    }

    /** The subscriber's progress in each stream. */
    public SortedMap<StreamId, StreamProgress> progressByStream() {
        return progressByStream;
    }

    /** The time at which the subscription became ready; -1 if it is not yet ready. */
    public long readySinceNanos() {
        return readySinceNanos;
    }

    /** Whether the subscriber was demoted as too slow. */
    public boolean wasDemoted() {
        return demoted;
    }

    /** Whether the subscription has failed, or was ended because the subscriber was too slow. */
    public boolean wasTerminated() {
        return terminated;
    }

    /** The total bytes delivered, over all streams. */
    public long deliveredBytes() {
        return deliveredBytes;
    }

    /** Describes the first violation of the delivery guarantees; empty if there was none. */
    Optional<String> violation() {
        return violation;
    }

    void onReady(long nowNanos) {
        readySinceNanos = nowNanos;
    }

    /** The time of the last {@link LiveEffect.SubscriptionInterrupted} for this subscriber; -1 if there was none. */
    public long interruptedNanos() {
        return interruptedNanos;
    }

    void onInterrupted(long nowNanos) {
        interruptedNanos = nowNanos;
    }

    void onDemoted() {
        demoted = true;
    }

    void onTerminated() {
        terminated = true;
    }

    void onStarted(LiveEffect.StreamStarted start) {
        if (!covers(start.stream().topic())) {
            recordViolation(start.stream(), "was not subscribed to");
        }
        StreamProgress known = progressByStream.get(start.stream());
        boolean resumes = start.fromNumber() == LiveEffect.StreamStarted.AFTER_LAST_DELIVERED;
        if (known != null && !resumes) {
            recordViolation(start.stream(), "restarts from " + start.fromNumber() + " after " + known.lastNumber);
        }
        StreamProgress progress = known == null ? new StreamProgress() : known;
        progressByStream.put(start.stream(), progress);
        long numberBeforeStart = start.at().number();
        long from = start.fromNumber();
        if (resumes) {
            from = known == null ? numberBeforeStart + 1 : known.lastNumber + 1;
        }
        if (known == null) {
            progress.firstNumber = from;
        }
        progress.offset = start.at().offset();
        progress.ended = false;
        progress.lastNumber = Math.max(numberBeforeStart, from - 1);
        if (numberBeforeStart >= from) {
            progress.gaps.add(new Gap(from, numberBeforeStart, Optional.empty()));
        }
    }

    void onDelivered(LiveEffect.Deliver delivery) {
        StreamProgress progress = progressByStream.get(delivery.stream());
        deliveredBytes += delivery.bytes();
        if (progress == null || progress.ended || progress.offset != delivery.from()) {
            recordViolation(
                    delivery.stream(),
                    "bytes from " + delivery.from() + " where "
                            + (progress == null ? "no stream has started" : progress.offset + " is next"));
            return;
        }
        progress.offset += delivery.bytes();
        progress.lastNumber = Math.max(
                progress.lastNumber,
                boundaries.boundary(delivery.stream(), progress.offset).number());
    }

    void onGapFound(LiveEffect.GapFound gap) {
        StreamProgress progress = progressByStream.get(gap.stream());
        StreamPosition resume = gap.resume();
        if (progress == null || resume.offset() < progress.offset) {
            recordViolation(gap.stream(), "a gap up to " + resume + ", before data that was already delivered");
            return;
        }
        if (resume.number() > progress.lastNumber) {
            progress.gaps.add(new Gap(progress.lastNumber + 1, resume.number(), Optional.of(gap.reason())));
        }
        progress.offset = resume.offset();
        progress.lastNumber = Math.max(progress.lastNumber, resume.number());
    }

    void ended(StreamId stream) {
        StreamProgress progress = progressByStream.get(stream);
        if (progress == null || progress.ended) {
            recordViolation(stream, "ended twice, or before it started");
        } else {
            progress.ended = true;
        }
    }

    private void recordViolation(StreamId stream, String what) {
        if (violation.isEmpty()) {
            violation = Optional.of("subscription " + number + ", " + stream + ": " + what);
        }
    }
}
