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
import java.util.Collections;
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
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects a {@link DurableReport} from all members, and contributes this node's part. */
final class DurableSurvey {
    static final String QUERY = QueryService.RESERVED_PREFIX + "durable-topics";
    private static final TopicCodec<DurableReport> CODEC = TopicCodec.cbor(DurableReport.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(4);
    private static final Duration LAG_TIMEOUT = Duration.ofSeconds(2);

    /** The maximum length of each list in a response. */
    private static final int ROWS_MAX = 512;

    /** Limits the queries to one member, which might claim to have more entries forever. */
    private static final int PAGES_MAX = 4096;

    private static final TopicCodec<After> AFTER_CODEC = TopicCodec.cbor(After.class);

    /** A query's content: the last topic and durable name that the asker has. A node of 0.3.0 neither sends nor reads it. */
    record After(String topic, String name) {
        static final After START = new After("", "");

        After page(DurableReport part) {
            return new After(
                    part.topics().isEmpty() ? topic : part.topics().getLast().topic(),
                    part.subscribers().isEmpty()
                            ? name
                            : part.subscribers().getLast().name());
        }
    }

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
        queries.respondTo(
                QUERY,
                content -> CompletableFuture.completedFuture(content)
                        .thenComposeAsync(
                                _ -> ownPart(decode(AFTER_CODEC, content).orElse(After.START)), context.host.loop()));
    }

    private static <T> Optional<T> decode(TopicCodec<T> codec, byte[] bytes) {
        try {
            return bytes.length == 0 ? Optional.empty() : Optional.of(codec.decode(ByteBuffer.wrap(bytes)));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Queries the members, and combines their responses. Thread-safe. */
    CompletionStage<DurableReport> ask(Collection<String> members) {
        // If no member stores durable topics, only this node is queried.
        Optional<String> onlyMember = Optional.of(context.host.node())
                .filter(_ -> context.catalog.all().isEmpty());
        Map<String, List<DurableReport>> pages = new ConcurrentSkipListMap<>();
        return askPages(onlyMember, After.START, pages)
                .thenApplyAsync(
                        _ -> combine(onlyMember.isPresent() ? List.of() : members, pages),
                        context.host.blockingExecutor());
    }

    /** Adds a page of one or all members to {@code pages}, and then the further pages of each member that has more. */
    private CompletableFuture<Void> askPages(Optional<String> to, After after, Map<String, List<DurableReport>> pages) {
        Map<String, byte[]> responses = new ConcurrentHashMap<>();
        return queries.poll(QUERY, _ -> Encoding.encode(AFTER_CODEC, after), TIMEOUT, to, answer -> {
                    if (answer.failure().isEmpty()) {
                        responses.put(
                                answer.member(),
                                answer.value().map(value -> value.bytes()).orElse(new byte[0]));
                    }
                })
                .thenComposeAsync(
                        _ -> CompletableFuture.allOf(responses.entrySet().stream()
                                .map(response -> addPage(response.getKey(), response.getValue(), after, pages))
                                .toArray(CompletableFuture<?>[]::new)),
                        context.host.blockingExecutor())
                .toCompletableFuture();
    }

    private CompletableFuture<Void> addPage(
            String member, byte[] bytes, After after, Map<String, List<DurableReport>> pages) {
        DurableReport page = decode(CODEC, bytes)
                .orElse(new DurableReport(
                        List.of(), List.of(), List.of(), bytes.length == 0 ? List.of() : List.of(member)));
        List<DurableReport> known = pages.computeIfAbsent(member, _ -> new ArrayList<>());
        // A node of 0.3.0 repeats its only page.
        if (!known.isEmpty() && !Collections.disjoint(keys(known.getFirst()), keys(page))) {
            return CompletableFuture.completedFuture(null);
        }
        known.add(page);
        return page.incomplete().isEmpty() || after.page(page).equals(after) || known.size() == PAGES_MAX
                ? CompletableFuture.completedFuture(null)
                : askPages(Optional.of(member), after.page(page), pages);
    }

    private static Set<After> keys(DurableReport page) {
        return Stream.concat(
                        page.topics().stream().map(topic -> new After(topic.topic(), "")),
                        page.subscribers().stream().map(subscriber -> new After("", subscriber.name())))
                .collect(Collectors.toSet());
    }

    private DurableReport combine(Collection<String> expectedMembers, Map<String, List<DurableReport>> pages) {
        Map<String, DurableReport.StoringNode> stores = new TreeMap<>();
        context.catalog.all().stream()
                .filter(known -> !known.patterns().isEmpty())
                .forEach(known -> stores.put(
                        known.node(), new DurableReport.StoringNode(known.node(), known.patterns(), false, "")));
        List<DurableReport.StoredTopic> topics = new ArrayList<>();
        List<DurableReport.DurableSubscriber> subscribers = new ArrayList<>();
        Set<String> incomplete = new TreeSet<>(expectedMembers);
        incomplete.removeAll(pages.keySet());
        pages.forEach((member, parts) -> {
            parts.getFirst().stores().forEach(node -> stores.put(member, node));
            parts.forEach(part -> topics.addAll(part.topics()));
            parts.stream()
                    .flatMap(part -> part.subscribers().stream())
                    .sorted(Comparator.comparingLong(subscriber -> -subscriber.lag()))
                    .forEach(subscribers::add);
            incomplete.addAll(parts.getLast().incomplete());
        });
        topics.sort(Comparator.comparing(DurableReport.StoredTopic::topic));
        return new DurableReport(List.copyOf(stores.values()), topics, subscribers, List.copyOf(incomplete));
    }

    private CompletableFuture<byte[]> ownPart(After after) {
        if (store == null && names.positions().isEmpty()) {
            return CompletableFuture.completedFuture(new byte[0]);
        }
        CompletableFuture<List<DurableReport.StoredTopic>> topics = new CompletableFuture<>();
        if (store == null || !store.isAvailable()) {
            topics.complete(List.of());
        } else {
            store.access(
                    database -> database.topicsAfter(after.topic(), context.host.node(), ROWS_MAX),
                    topics::complete,
                    _ -> topics.complete(List.of()));
        }
        List<CompletableFuture<DurableReport.DurableSubscriber>> lags = names.positions().entrySet().stream()
                .filter(entry -> entry.getKey().compareTo(after.name()) > 0)
                .sorted(Map.Entry.comparingByKey())
                .limit(ROWS_MAX)
                .map(entry -> measureLag(entry.getKey(), entry.getValue()))
                .toList();
        return CompletableFuture.allOf(lags.toArray(CompletableFuture<?>[]::new))
                .thenCombine(
                        topics,
                        (_, stored) -> encodeTruncatedToFit(
                                stored,
                                lags.stream().map(CompletableFuture::join).toList()));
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
