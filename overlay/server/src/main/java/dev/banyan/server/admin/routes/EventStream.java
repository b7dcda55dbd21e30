package dev.banyan.server.admin.routes;

import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.ListenOptions;
import dev.banyan.overlay.SubscribeOptions;
import dev.banyan.overlay.Subscription;
import dev.banyan.overlay.TopicDelivery;
import dev.banyan.server.admin.json.TopicLine;
import dev.banyan.server.admin.request.BadRequestException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Writes one subscription as Server-Sent Events. The data of an event is one line of JSON, so no message can alter the
 * framing. Only heartbeats have an event name, so a client's default handler gets both messages and gap notices.
 */
final class EventStream {
    /** A comment, which clients ignore. */
    static final ByteString KEEP_ALIVE = ByteString.fromString(":\n\n");

    private static final ByteString EVENT_END = ByteString.fromString("\n\n");

    /** The position that event IDs encode. Null for a durable subscription, whose position the node keeps. */
    private final @Nullable ResumePoint resumePoint;

    private final CursorTracker cursors = new CursorTracker();
    private final ListenOptions options;
    private final boolean resumed;
    private final boolean interrupted;
    private final boolean lostDurableName;
    private final boolean isEventSource;

    /** Whether the topic's stored last values are still being sent. Events have no IDs meanwhile, because an ID cannot say which values remain. */
    private boolean sendsLastValues;

    EventStream(
            HttpRequest request, ListenOptions requested, long runId, Duration retention, Instant lastInterruption) {
        Instant now = Instant.now();
        boolean durable = requested.durableName().isPresent();
        Optional<ResumePoint> clientPosition = Reconnection.lastEventId(request, now)
                .filter(_ -> !durable)
                .map(id -> ResumePoint.parse(id)
                        .orElseThrow(() ->
                                new BadRequestException("the header Last-Event-ID must be the ID of an event, was "
                                        + BadRequestException.quoted(id))));
        this.resumePoint = durable ? null : clientPosition.orElseGet(() -> ResumePoint.of(requested, runId, now));
        ListenOptions start = clientPosition
                .map(from ->
                        from.options(retention).withSlowPolicy(requested.basic().slowPolicy()))
                .orElse(requested);
        this.options = durable ? start : start.withCursor();
        this.lostDurableName = Reconnection.wasReplaced(request);
        this.isEventSource = Reconnection.isEventSource(request);
        this.resumed = clientPosition.isPresent();
        this.interrupted =
                clientPosition.isPresent() && clientPosition.get().resume(runId, now, retention, lastInterruption);
        this.sendsLastValues = options.startsWithLast();
    }

    static boolean isRequested(HttpRequest request) {
        return request.getHeader("Accept")
                .filter(accept -> accept.value().contains("text/event-stream"))
                .isPresent();
    }

    /** The options with which to subscribe. */
    ListenOptions options() {
        return options;
    }

    /**
     * Adds cursor tracking, and drops an end-of-replay notice that the client did not ask for. The argument must be the
     * subscription's own source, with no stage in between.
     */
    Source<TopicDelivery<byte[]>, Subscription> trackCursor(Source<TopicDelivery<byte[]>, Subscription> source) {
        if (resumePoint == null) {
            return source;
        }
        // A subscription to new messages uses the stores only for its cursor, and has no replay to end.
        boolean replays =
                options.startsWithLast() || !(options.basic().start() instanceof SubscribeOptions.Start.Latest);
        return cursors.track(source.mapOption(next ->
                Optional.of(next).filter(_ -> replays || !next.delivery().marksEndOfReplay())));
    }

    Source<ResponseChunk, NotUsed> body(Source<SubscriptionEvent, NotUsed> events, Duration keepAlive) {
        ResponseChunk retry = new ResponseChunk(Reconnection.retryField(), false);
        ResponseChunk head = interrupted ? retry.concat(encode(SubscriptionEvent.of(TopicLine.interrupted()))) : retry;
        return events.map(Optional::of)
                .keepAlive(keepAlive, Optional::empty)
                .map(event -> event.map(this::encode).orElseGet(() -> new ResponseChunk(heartbeat(), false)))
                .prepend(Source.single(head));
    }

    static HttpResponse response(Source<ByteString, NotUsed> body) {
        return Responses.uncached(HttpResponse.create()
                        .withEntity(HttpEntities.create(MediaTypes.TEXT_EVENT_STREAM.toContentType(), body)))
                .addHeader(RawHeader.create("X-Accel-Buffering", "no"));
    }

    private ResponseChunk encode(SubscriptionEvent event) {
        Delivery<byte[]> delivery = event.delivery();
        String type = event.line().type();
        if (resumePoint != null && delivery != null) {
            cursors.onWritten();
            // A resumed subscription reports the end of every retained publisher again; drop the repeated notices.
            if (resumed && type.equals(TopicLine.ENDED) && !resumePoint.isReading(delivery.publisher())) {
                return new ResponseChunk(ByteString.emptyByteString(), false);
            }
            resumePoint.onDelivered(delivery, Instant.now());
            sendsLastValues &= !delivery.marksEndOfReplay();
        } else if (resumePoint != null && type.equals(TopicLine.READY)) {
            resumePoint.onReady(Instant.now());
        }
        // Write the ID after the data, because some clients store an ID before the event is complete. If the connection
        // broke in between, they would resume after an event that they never received.
        return event.encode(
                ByteString.fromString("data: "),
                Reconnection.markerIdOf(event.line(), lostDurableName, Instant.now())
                        .map(EventStream::endWithId)
                        .orElseGet(this::endOfEvent));
    }

    private ByteString heartbeat() {
        if (resumePoint != null) {
            resumePoint.tick(Instant.now());
        }
        // Some EventSource libraries discard the ID of an event without data, so send them data. The event name keeps
        // the heartbeat out of their message handlers.
        boolean needsData = isEventSource && resumePoint != null && !sendsLastValues;
        return ByteString.fromString(needsData ? "event: heartbeat\ndata: {\"type\":\"heartbeat\"}" : ":")
                .concat(endOfEvent());
    }

    private ByteString endOfEvent() {
        if (resumePoint != null) {
            cursors.cursor().ifPresent(resumePoint::moveCursor);
        }
        return resumePoint == null || sendsLastValues ? EVENT_END : endWithId(resumePoint.id());
    }

    private static ByteString endWithId(String id) {
        return ByteString.fromString("\nid: " + id + "\n\n");
    }
}
