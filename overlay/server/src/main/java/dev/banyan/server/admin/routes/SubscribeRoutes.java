package dev.banyan.server.admin.routes;

import static dev.banyan.server.admin.routes.Responses.ok;

import dev.banyan.overlay.ListenOptions;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.SlowPolicy;
import dev.banyan.overlay.Subscription;
import dev.banyan.overlay.TopicDelivery;
import dev.banyan.overlay.engine.live.ReassemblyBudget;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.overlay.topic.SharedDelivery;
import dev.banyan.server.admin.AdminSettings;
import dev.banyan.server.admin.StartPositions;
import dev.banyan.server.admin.backend.TopicBackend;
import dev.banyan.server.admin.json.TopicLine;
import dev.banyan.server.admin.request.BadRequestException;
import dev.banyan.server.admin.request.TopicBodies.AckRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.stream.ActorAttributes;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.StreamSubscriptionTimeoutTerminationMode;
import org.apache.pekko.stream.javadsl.AsPublisher;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** The routes that subscribe. A subscription is a streamed response with back-pressure: lines of JSON, or Server-Sent Events. */
final class SubscribeRoutes extends AllDirectives {
    static final String DURABLE = "durable";
    private static final String MAX_DELIVERIES = "max-deliveries";
    private static final String DEAD_LETTER = "dead-letter";
    static final List<String> PARAMETERS = List.of("from", "slow", "pattern", DURABLE, MAX_DELIVERIES, DEAD_LETTER);

    private static final String DISPATCHER = "pekko.actor.http-subscriber-dispatcher";
    private static final int CHUNK_BYTES = 32 << 10;

    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

    /** The buffer of the nth concurrent subscriber is at most an nth of this, so all buffers together take a few times as much. */
    private static final long BUFFER_BYTES_MAX = HEAP_BYTES / 64;

    private static final int BUFFER_BYTES_MIN = 16 << 10;

    /** A message is shared if the subscriber's buffer has no room for this many, which its stream's stages can hold. */
    private static final int MESSAGES_IN_STAGES = 8;

    /** How long messages wait for the {@code ready} line. Limited, because a node cannot become ready while cut off. */
    private static final long READY_WAIT_MILLIS = 500;

    /** The failures that need a change of the request or the configuration. Matched by message, because they have no exception type. */
    private static final Pattern PERMANENT_FAILURE =
            Pattern.compile("no node stores it|includes its dead-letter topic|; choose another name");

    private final ActorSystem<?> system;
    private final TopicBackend backend;
    private final OpenStreams adminStreams;
    /** Counts the subscriptions that use Server-Sent Events or a topic token. Others count in adminStreams. */
    private final OpenStreams subscriberStreams;

    private final Duration keepAlive;
    private final Duration requestTimeout;

    /** A random number in the IDs of Server-Sent Events, to tell this run's IDs from those of other runs or nodes. */
    private final long runId = ThreadLocalRandom.current().nextLong(Long.MAX_VALUE);

    /** Cancels a subscription whose response is never sent (timeout, disconnection), so it stops acknowledging. */
    private final Attributes cancelIfUnsent;

    private final DurableSessions sessions = new DurableSessions();
    private final ReassemblyBudget assemblies = new ReassemblyBudget(HEAP_BYTES / 4, HEAP_BYTES / 8);
    private final ReassemblyBudget copies = new ReassemblyBudget(HEAP_BYTES / 8, HEAP_BYTES / 8);
    private final SharedLines sharedLines;

    /** For subscribers with {@link SlowPolicy#BLOCK}, which are never disconnected. They stop their publishers instead. */
    private final SharedLines blockingLines;

    SubscribeRoutes(ActorSystem<?> system, AdminSettings settings, TopicBackend backend, OpenStreams streams) {
        this.system = system;
        this.backend = backend;
        this.adminStreams = streams;
        Executor executor = system.dispatchers().lookup(DispatcherSelector.fromConfig(DISPATCHER));
        this.sharedLines = new SharedLines(HEAP_BYTES / 8, executor, System::nanoTime);
        this.blockingLines = new SharedLines(Long.MAX_VALUE, executor, System::nanoTime);
        this.subscriberStreams = new OpenStreams(
                system,
                settings,
                settings.subscriberLimit(),
                "subscribers is reached; close one, or raise banyan.admin.subscriber-limit");
        this.keepAlive = HttpSettings.keepAlive(settings);
        this.requestTimeout = settings.requestTimeout();
        this.cancelIfUnsent = ActorAttributes.streamSubscriptionTimeout(
                settings.requestTimeout(), StreamSubscriptionTimeoutTerminationMode.cancel());
    }

    /** Completes when all streams in {@link #subscriberStreams} have ended and flushed, or soon after the timeout. */
    CompletableFuture<Done> drained(Duration timeout) {
        return subscriberStreams.drained(timeout);
    }

    Route streamMessages(LocalRequest request) {
        return streamMessages(request.http, request.topicAccess(), request.variable("topic"), request.query());
    }

    private Route streamMessages(HttpRequest request, TopicAccess access, String topic, QueryParameters query) {
        ListenOptions requested = parseOptions(access, query);
        Optional<EventStream> sse = EventStream.isRequested(request)
                ? Optional.of(new EventStream(
                        request, requested, runId, backend.topicRetention(), backend.lastTopicInterruption()))
                : Optional.empty();
        if (sse.isEmpty() && request.getHeader("Last-Event-ID").isPresent()) {
            throw new BadRequestException("the header Last-Event-ID requires 'Accept: text/event-stream'");
        }
        long share = BUFFER_BYTES_MAX / (1 + adminStreams.openCount() + subscriberStreams.openCount());
        int bufferBytes = Math.clamp(share, BUFFER_BYTES_MIN, Integer.MAX_VALUE);
        SharedLines lines = requested.basic().slowPolicy() == SlowPolicy.BLOCK ? blockingLines : sharedLines;
        SharedLines.Subscriber subscriber =
                lines.new Subscriber(Math.min(bufferBytes / MESSAGES_IN_STAGES, 2 * CHUNK_BYTES));
        boolean isPattern = query.flag("pattern");
        Source<TopicDelivery<byte[]>, Subscription> deliveries = authorizedSource(
                        access, topic, query, sse.map(EventStream::options).orElse(requested))
                .addAttributes(Attributes.apply(new SharedDelivery(bufferBytes, assemblies, copies)));
        Source<SubscriptionEvent, Subscription> source = sse.map(stream -> stream.trackCursor(deliveries))
                .orElse(deliveries)
                .mapAsync(1, next -> subscriber.encode(next.topic(), next.delivery(), isPattern ? next.topic() : null));
        OpenStreams openStreams = sse.isEmpty() && access.isAdmin() ? adminStreams : subscriberStreams;
        return onSuccess(
                endPreviousSession(request, requested, topic),
                _ -> openStreams.ifBelowLimit(() -> {
                    Source<SubscriptionEvent, NotUsed> events = withStatusLines(
                            requested
                                    .durableName()
                                    .map(name -> sessions.open(name, topic).attachTo(source))
                                    .orElse(source)
                                    .via(access.untilRevoked()),
                            openStreams);
                    Source<ByteString, NotUsed> body = runInChunks(
                            sse.map(stream -> stream.body(events, keepAlive))
                                    .orElseGet(() -> events.map(
                                            event -> event.encode(ByteString.emptyByteString(), Responses.LINE_END))),
                            Math.min(CHUNK_BYTES, bufferBytes / 2),
                            subscriber,
                            sse.isPresent());
                    return complete(sse.isPresent() ? EventStream.response(body) : Responses.encodedLines(body));
                }));
    }

    /** Advances the position of a durable subscription. If asked, also ends its session and saves the position. */
    Route acknowledge(LocalRequest request) {
        String topic = request.variable("topic");
        String name = request.query()
                .text(DURABLE)
                .orElseThrow(() -> new BadRequestException("the parameter 'durable' is missing"));
        AckRequest body = request.body(AckRequest.class);
        String ack = body.checkedAck().orElse(null);
        String fullName = request.topicAccess().namespace() + name;
        DurableSession session =
                (ack == null ? sessions.current(fullName, topic) : sessions.find(fullName, topic, ack)).orElse(null);
        if (session == null || (ack != null && !session.acknowledge(ack))) {
            throw new OverlayException("no open or recent subscription " + BadRequestException.quoted(name)
                    + " to this topic " + (ack == null ? "can be ended" : "has sent " + BadRequestException.quoted(ack))
                    + "; unacknowledged messages will be delivered again");
        }
        Route done = ok(Map.of());
        if (!body.end()) {
            return done;
        }
        // Save the position even if the session has ended, because it may have saved before this acknowledgement.
        CompletionStage<Done> ended = session.hasEnded() ? session.ended() : session.end();
        return onSuccess(ended.thenCompose(_ -> backend.stores().savePosition(fullName)), _ -> done);
    }

    private ListenOptions parseOptions(TopicAccess access, QueryParameters query) {
        ListenOptions options = query.parsed(
                        "from", StartPositions.FORMS, text -> StartPositions.parse(text, Instant.now()))
                .orElseGet(ListenOptions::latest)
                .withSlowPolicy(SlowPolicy.valueOf(
                        query.choice("slow", "demote", "block", "disconnect").toUpperCase(Locale.ROOT)));
        if (options.basic().slowPolicy() == SlowPolicy.BLOCK) {
            access.checkMayBlock();
        }
        return BadRequestException.validating(() -> {
            // The first withDurableName call only validates the name as given, before the namespace is prefixed.
            ListenOptions named = query.text(DURABLE)
                    .map(name -> options.withDurableName(name).withDurableName(access.namespace() + name))
                    .orElse(options);
            return withDeliveryLimit(named, access, query);
        });
    }

    private ListenOptions withDeliveryLimit(ListenOptions options, TopicAccess access, QueryParameters query) {
        Optional<Integer> maxDeliveries = query.positiveInt(MAX_DELIVERIES);
        Optional<String> deadLetter = query.text(DEAD_LETTER);
        if (maxDeliveries.isEmpty() && deadLetter.isEmpty()) {
            return options;
        }
        if (maxDeliveries.isEmpty()
                || deadLetter.isEmpty()
                || options.durableName().isEmpty()) {
            throw new BadRequestException(
                    "a delivery limit requires all of the parameters durable, max-deliveries and dead-letter");
        }
        access.checkPublish(deadLetter.get(), backend);
        return options.withDeliveryLimit(maxDeliveries.get(), deadLetter.get());
    }

    private Source<TopicDelivery<byte[]>, Subscription> authorizedSource(
            TopicAccess access, String topic, QueryParameters query, ListenOptions options) {
        if (!query.flag("pattern")) {
            access.checkSubscribe(topic);
            // A forgotten pattern=true would bind the durable name to a topic that nobody publishes.
            if (options.durableName().isPresent()
                    && query.text("pattern").isEmpty()
                    && topic.matches("(.*\\.)?[*>](\\..*)?")) {
                throw new BadRequestException(BadRequestException.quoted(topic)
                        + " has a wildcard; add --pattern, or the parameter pattern=true");
            }
            return backend.subscribe(topic, options).map(delivery -> new TopicDelivery<>(topic, delivery));
        }
        try {
            access.checkSubscribe(new TopicFilter(topic));
        } catch (IllegalArgumentException e) {
            throw new BadRequestException(
                    "invalid topic pattern " + BadRequestException.quoted(topic) + ": " + e.getMessage());
        }
        return backend.subscribeMatching(topic, options);
    }

    /** Ends the open session of the same durable name. Throws instead if this client has itself been replaced. */
    private CompletionStage<Done> endPreviousSession(HttpRequest request, ListenOptions options, String topic) {
        Optional<DurableSession> previous = options.durableName().flatMap(name -> sessions.current(name, topic));
        if (previous.isPresent() && Reconnection.wasReplaced(request)) {
            throw new RefusedException(
                    StatusCodes.SERVICE_UNAVAILABLE,
                    DurableSession.REPLACED_MESSAGE + " and is still connected; retry later, or choose another name");
        }
        return previous.map(DurableSession::abortAsReplaced)
                .orElseGet(() -> CompletableFuture.completedFuture(Done.getInstance()));
    }

    private static SubscriptionEvent errorEvent(String message) {
        String cause = message.equals(DurableSession.REPLACED_MESSAGE)
                ? TopicLine.REPLACED
                : PERMANENT_FAILURE.matcher(message).find() ? TopicLine.REFUSED : null;
        return SubscriptionEvent.of(TopicLine.error(message, cause));
    }

    /**
     * Counts the stream, turns its failure into an error line, and adds the line that says the subscription is ready.
     * That line comes before all messages, or among them if it is late.
     */
    private static Source<SubscriptionEvent, NotUsed> withStatusLines(
            Source<SubscriptionEvent, Subscription> source, OpenStreams openStreams) {
        CompletableFuture<List<SubscriptionEvent>> ready = new CompletableFuture<>();
        CompletableFuture<List<SubscriptionEvent>> timelyReadyLine =
                ready.copy().completeOnTimeout(List.of(), READY_WAIT_MILLIS, TimeUnit.MILLISECONDS);
        CompletionStage<List<SubscriptionEvent>> lateReadyLine =
                timelyReadyLine.thenCombine(ready, (sent, event) -> sent.isEmpty() ? event : List.of());
        return source.watchTermination(openStreams::counted)
                // A stream failure would overtake the messages that are buffered downstream, so turn it into an
                // ordinary line.
                .recover(OpenStreams.failureAsLastElement(SubscribeRoutes::errorEvent))
                .prependLazy(Source.completionStage(timelyReadyLine).mapConcat(event -> event))
                .merge(Source.completionStage(lateReadyLine).mapConcat(event -> event))
                .mapMaterializedValue(subscription -> {
                    subscription
                            .ready()
                            .whenComplete((_, failure) -> ready.complete(
                                    failure == null ? List.of(SubscriptionEvent.of(TopicLine.ready())) : List.of()));
                    return NotUsed.getInstance();
                });
    }

    /** Runs a subscription on {@link #DISPATCHER}, and batches its bytes while the connection is busy. */
    private Source<ByteString, NotUsed> runInChunks(
            Source<ResponseChunk, NotUsed> encoded, int chunkBytes, SharedLines.Subscriber subscriber, boolean isSse) {
        var chunks = encoded.batchWeighted(
                        chunkBytes, chunk -> (long) chunk.bytes().size(), chunk -> chunk, ResponseChunk::concat)
                .map(chunk -> chunk.endsSharedLine()
                        ? chunk
                        : new ResponseChunk(chunk.bytes().compact(), false))
                .toMat(Sink.<ResponseChunk>asPublisher(AsPublisher.WITHOUT_FANOUT), Keep.right())
                .withAttributes(ActorAttributes.dispatcher(DISPATCHER).and(cancelIfUnsent))
                .run(system);
        CompletableFuture<NotUsed> started = new CompletableFuture<>();
        subscriber.abortUnless(started.orTimeout(requestTimeout.toMillis(), TimeUnit.MILLISECONDS));
        // Events have their own heartbeats, which can be late under load. A keep-alive must not get between slices.
        ResponseChunk idle = new ResponseChunk(isSse ? EventStream.KEEP_ALIVE : Responses.LINE_END, false);
        return Source.fromPublisher(chunks)
                .keepAlive(keepAlive.plusSeconds(isSse ? 1 : 0), () -> idle)
                .mapConcat(ResponseChunk::slices)
                .map(slice -> {
                    subscriber.onWritten(slice.endsSharedLine());
                    return slice.bytes();
                })
                .via(subscriber.killSwitch.flow())
                .watchTermination((notUsed, end) -> {
                    started.complete(notUsed);
                    end.whenCompleteAsync((_, _) -> subscriber.close(), Runnable::run);
                    return notUsed;
                })
                .addAttributes(Attributes.inputBuffer(1, 1));
    }
}
