package dev.banyan.server.admin.routes;

import static dev.banyan.server.admin.routes.PublisherPositions.number;
import static dev.banyan.server.admin.routes.PublisherPositions.toBase36;

import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.ListenOptions;
import dev.banyan.overlay.PublisherId;
import dev.banyan.overlay.SubscribeOptions;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The position of a Server-Sent Events subscriber, encoded in the ID of each event. The node stores nothing, so an ID is valid on
 * every node and after a restart. Durable topics continue from a cursor. Other topics continue from each publisher's
 * last message read, or else from a time. Where the ID cannot be exact, messages are repeated, or an interruption is
 * reported. Not thread-safe; callers pass in the current time.
 */
final class ResumePoint {
    private static final String VERSION = "1";
    private static final long MICROS_PER_SECOND = 1_000_000;
    private static final long SECONDS_MAX = 1L << 40;

    /**
     * If no late message arrives for this long, the subscriber has no backlog. One timely message does not prove that,
     * because the messages of another publisher may still be behind.
     */
    private static final Duration CATCH_UP_INTERVAL = Duration.ofSeconds(4);

    /** A message is late if it is older than this when it is delivered. */
    private static final Duration LATE_AFTER = Duration.ofSeconds(10);

    /** The start time for publishers that have no position. */
    private final Instant start;

    private final PublisherPositions positions;
    /** Identifies the run of the node that served the subscriber; see {@link TopicGateway#runId}. */
    private long runId;

    /** When the subscriber last had no backlog. */
    private Instant caughtUpAt;

    /** When the subscriber subscribed, or was last notified of an interruption on resuming. */
    private Instant openedAt;

    /** The start of the current period without late messages; null until the subscription is ready. */
    private @Nullable Instant intervalStart;

    private ResumePoint(long runId, Instant start, Instant openedAt, Instant caughtUpAt, PublisherPositions positions) {
        this.runId = runId;
        this.start = start;
        this.openedAt = openedAt;
        this.caughtUpAt = caughtUpAt;
        this.positions = positions;
    }

    /** Returns the position of a new subscription. */
    static ResumePoint of(ListenOptions options, long runId, Instant now) {
        Instant start = options.startTime()
                .orElse(options.basic().start() instanceof SubscribeOptions.Start.Latest ? now : Instant.EPOCH);
        return new ResumePoint(runId, start, now, Instant.EPOCH, new PublisherPositions());
    }

    /** Reads an {@link #id}; empty if it is malformed or of another version. */
    static Optional<ResumePoint> parse(String id) {
        String[] fields = id.split("\\.", 6);
        if (fields.length < 6 || !fields[0].equals(VERSION)) {
            return Optional.empty();
        }
        try {
            return Optional.of(new ResumePoint(
                    number(fields[1], Long.MAX_VALUE),
                    Instant.EPOCH.plus(number(fields[2], SECONDS_MAX * MICROS_PER_SECOND), ChronoUnit.MICROS),
                    Instant.ofEpochSecond(number(fields[3], SECONDS_MAX)),
                    Instant.ofEpochSecond(number(fields[4], SECONDS_MAX)),
                    PublisherPositions.decode(fields[5])));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Encodes this position as an event ID of at most 1,024 characters that need no escaping. */
    String id() {
        // Setting the cursor again makes it the newest entry, so that encode() does not drop it.
        positions.cursor().ifPresent(positions::cursor);
        long startMicros = start.getEpochSecond() * MICROS_PER_SECOND + start.getLong(ChronoField.MICRO_OF_SECOND);
        return String.join(
                ".",
                VERSION,
                toBase36(runId),
                toBase36(startMicros),
                toBase36(openedAt.getEpochSecond()),
                toBase36(caughtUpAt.getEpochSecond()),
                positions.encode());
    }

    /**
     * Returns the options that continue from here. If the ID had no room for a publisher's position, that publisher is
     * replayed from about one retention period before {@link #caughtUpAt}, because a message can arrive that late. The
     * replay never begins before {@link #start}.
     */
    ListenOptions options(Duration retention) {
        ListenOptions options = ListenOptions.after(positions.toResumePositions(), resumedStart(retention));
        return positions.cursor().map(options::withCursor).orElse(options);
    }

    private Instant resumedStart(Duration retention) {
        return positions.isIncomplete()
                ? later(start, caughtUpAt.minus(retention).minus(LATE_AFTER))
                : start;
    }

    /**
     * Continues on a new connection. An absence of more than half of the retention counts as an interruption, because
     * messages that were delayed when the old connection ended may have expired.
     *
     * @return whether messages may have been missed without a gap being reported; the subscriber must be told so before
     *     it gets another ID
     */
    boolean resume(long currentRunId, Instant now, Duration retention, Instant lastInterruption) {
        Instant upToDateAt = later(openedAt, caughtUpAt);
        // Resuming later than the original start can skip unread messages: the new start is derived from
        // caughtUpAt, which also advances while the subscriber waits for a replay to begin.
        boolean interrupted = resumedStart(retention).isAfter(start)
                || runId != currentRunId
                || !lastInterruption.isBefore(upToDateAt)
                // The clock has been set back, so the length of the absence is unknown.
                || upToDateAt.isAfter(now)
                || upToDateAt.plus(retention.dividedBy(2)).isBefore(now);
        if (interrupted) {
            runId = currentRunId;
            openedAt = now;
            caughtUpAt = caughtUpAt.isAfter(now) ? Instant.EPOCH : caughtUpAt;
        }
        return interrupted;
    }

    /** Whether the subscriber has read from this publisher and has not been told that it closed. */
    boolean isReading(PublisherId publisher) {
        return positions.isOpen(publisher);
    }

    /** Records a {@code Subscription.cursor}, which must cover only deliveries passed to {@link #onDelivered}. */
    void moveCursor(String cursor) {
        positions.cursor(cursor);
    }

    void onReady(Instant now) {
        intervalStart = now;
    }

    void onDelivered(Delivery<?> delivery, Instant now) {
        if (delivery instanceof Delivery.Message<?> message) {
            positions.advance(message.publisher(), message.number());
            if (intervalStart != null && message.publishedAt().plus(LATE_AFTER).isBefore(now)) {
                intervalStart = now;
            }
            tick(now);
        } else if (delivery instanceof Delivery.Gap<?> gap && !gap.marksInterruption()) {
            positions.advance(gap.publisher(), gap.to());
        } else if (delivery instanceof Delivery.PublisherEnded<?> end
                && end.cause() == Delivery.PublisherEnded.Cause.CLOSED
                && !end.marksEndOfReplay()) {
            positions.close(end.publisher());
        }
    }

    /** Advances {@link #caughtUpAt} after {@link #CATCH_UP_INTERVAL} with no late message. Also call while idle. */
    void tick(Instant now) {
        Instant began = intervalStart;
        if (began != null && began.isAfter(now)) {
            // The clock has been set back.
            caughtUpAt = caughtUpAt.isAfter(now) ? Instant.EPOCH : caughtUpAt;
            intervalStart = now;
        } else if (began != null && began.plus(CATCH_UP_INTERVAL).isBefore(now)) {
            caughtUpAt = began;
            intervalStart = now;
        }
    }

    private static Instant later(Instant one, Instant other) {
        return one.isAfter(other) ? one : other;
    }
}
