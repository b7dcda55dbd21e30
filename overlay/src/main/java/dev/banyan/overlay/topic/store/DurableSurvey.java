package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.overlay.engine.state.QueryService;
import dev.banyan.overlay.group.status.DurableReport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Collects a {@link DurableReport} from all members, and contributes this node's part. */
final class DurableSurvey {
    static final String QUERY = QueryService.RESERVED_PREFIX + "durable-topics";
    private static final TopicCodec<DurableReport> CODEC = TopicCodec.cbor(DurableReport.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(4);
    private static final Duration LAG_TIMEOUT = Duration.ofSeconds(2);

    /** The maximum length of each list in a response. */
    private static final int ROWS_MAX = 512;

    private final StoreContext context;
    private final DurableNames names;
    private final @Nullable TopicStore store;
    private final QueryService queries;
    private final int responseBytesMax;

    DurableSurvey(
            StoreContext context,
            DurableNames names,
            @Nullable TopicStore store,
            QueryService queries,
            int responseBytesMax) {
        this.responseBytesMax = responseBytesMax;
        this.context = context;
        this.names = names;
        this.store = store;
        this.queries = queries;
        queries.respond(
                QUERY,
                () -> CompletableFuture.completedFuture(this)
                        .thenComposeAsync(DurableSurvey::ownPart, context.host.loop()));
    }

    /** Queries the members, and combines their responses. Thread-safe. */
    CompletionStage<DurableReport> ask(Collection<String> members) {
        Map<String, byte[]> responses = new ConcurrentHashMap<>();
        // If no member stores durable topics, only this node is queried.
        Optional<String> onlyMember = Optional.of(context.host.node())
                .filter(_ -> context.catalog.all().isEmpty());
        return queries.poll(QUERY, TIMEOUT, onlyMember, answer -> {
                    if (answer.failure().isEmpty()) {
                        responses.put(
                                answer.member(),
                                answer.value().map(value -> value.bytes()).orElse(new byte[0]));
                    }
                })
                .thenApplyAsync(
                        _ -> combine(onlyMember.isPresent() ? List.of() : members, new TreeMap<>(responses)),
                        context.host.blockingExecutor());
    }

    private DurableReport combine(Collection<String> expectedMembers, Map<String, byte[]> responses) {
        Map<String, DurableReport.StoringNode> stores = new TreeMap<>();
        context.catalog.all().stream()
                .filter(known -> !known.patterns().isEmpty())
                .forEach(known -> stores.put(
                        known.node(), new DurableReport.StoringNode(known.node(), known.patterns(), false, "")));
        List<DurableReport.StoredTopic> topics = new ArrayList<>();
        List<DurableReport.DurableSubscriber> subscribers = new ArrayList<>();
        Set<String> incomplete = new TreeSet<>(expectedMembers);
        incomplete.removeAll(responses.keySet());
        responses.forEach((member, bytes) -> {
            try {
                if (bytes.length > 0) {
                    DurableReport part = CODEC.decode(ByteBuffer.wrap(bytes));
                    part.stores().forEach(node -> stores.put(member, node));
                    topics.addAll(part.topics());
                    subscribers.addAll(part.subscribers());
                    incomplete.addAll(part.incomplete());
                }
            } catch (IOException e) {
                incomplete.add(member);
            }
        });
        topics.sort(Comparator.comparing(DurableReport.StoredTopic::topic));
        return new DurableReport(List.copyOf(stores.values()), topics, subscribers, List.copyOf(incomplete));
    }

    private CompletableFuture<byte[]> ownPart() {
        if (store == null && names.positions().isEmpty()) {
            return CompletableFuture.completedFuture(new byte[0]);
        }
        CompletableFuture<List<DurableReport.StoredTopic>> topics = new CompletableFuture<>();
        if (store == null || !store.isAvailable()) {
            topics.complete(List.of());
        } else {
            store.access(
                    database -> database.largestTopics(context.host.node(), ROWS_MAX),
                    topics::complete,
                    _ -> topics.complete(List.of()));
        }
        List<CompletableFuture<DurableReport.DurableSubscriber>> lags = names.positions().entrySet().stream()
                .limit(ROWS_MAX)
                .map(entry -> measureLag(entry.getKey(), entry.getValue()))
                .toList();
        return CompletableFuture.allOf(lags.toArray(CompletableFuture<?>[]::new))
                .thenCombine(
                        topics,
                        (_, stored) -> encodeTruncatedToFit(
                                stored,
                                lags.stream()
                                        .map(CompletableFuture::join)
                                        .sorted(Comparator.comparingLong(subscriber -> -subscriber.lag()))
                                        .toList()));
    }

    /** Counts the stored messages that a durable subscriber has not processed. Completes on the loop, within {@link #LAG_TIMEOUT}. */
    CompletableFuture<DurableReport.DurableSubscriber> measureLag(String name, ReadPosition position) {
        return new LagMeasurement(name, position).start();
    }

    private byte[] encodeTruncatedToFit(
            List<DurableReport.StoredTopic> topics, List<DurableReport.DurableSubscriber> subscribers) {
        String node = context.host.node();
        List<DurableReport.StoringNode> ownStore = store == null
                ? List.of()
                : List.of(new DurableReport.StoringNode(
                        node,
                        context.host.settings().patterns(),
                        true,
                        store.status().failure()));
        for (int rows = ROWS_MAX; ; rows = rows * 3 / 4) {
            byte[] bytes = Encoding.encode(
                    CODEC,
                    new DurableReport(
                            ownStore,
                            topics.stream().limit(rows).toList(),
                            subscribers.stream().limit(rows).toList(),
                            rows > Math.max(topics.size(), subscribers.size()) ? List.of() : List.of(node)));
            if (bytes.length <= responseBytesMax || rows == 0) {
                return bytes;
            }
        }
    }

    /** Measures a subscriber's lag by comparing a copy of its position with the streams that the stores list. */
    private final class LagMeasurement implements StoreListing.Owner {
        private final String name;
        private final ReadPosition positionCopy;
        private final StoreListing listing;
        private final CompletableFuture<Boolean> isCountComplete = new CompletableFuture<>();

        LagMeasurement(String name, ReadPosition position) {
            this.name = name;
            this.positionCopy = ReadPosition.restore(position.toSaved());
            this.listing = new StoreListing(context, positionCopy, false, this);
        }

        CompletableFuture<DurableReport.DurableSubscriber> start() {
            advance();
            return isCountComplete
                    .completeOnTimeout(false, LAG_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .thenApplyAsync(
                            complete -> {
                                listing.cancel();
                                return new DurableReport.DurableSubscriber(
                                        name,
                                        context.host.node(),
                                        TopicFilter.display(positionCopy.key),
                                        names.isInUse(name),
                                        positionCopy.lag(),
                                        complete);
                            },
                            context.host.loop());
        }

        @Override
        public void pageReceived(List<StreamSummary> streams, boolean forgotten) {
            for (StreamSummary summary : streams) {
                Bookmark bookmark = positionCopy.recordListed(summary, 0);
                Removed removed = summary.removed();
                if (bookmark != null && removed != null) {
                    bookmark.processedUpTo =
                            Math.max(bookmark.processedUpTo, Math.min(bookmark.highestKnown, removed.lastRemoved()));
                }
            }
            if (!positionCopy.makeRoom(_ -> false)) {
                isCountComplete.complete(false);
            }
        }

        @Override
        public void passEnded(boolean complete) {
            isCountComplete.complete(listing.pendingStores().isEmpty());
        }

        @Override
        public void advance() {
            listing.requestNextPage();
        }
    }
}
