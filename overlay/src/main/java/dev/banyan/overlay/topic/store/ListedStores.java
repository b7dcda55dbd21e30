package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.overlay.topic.signing.TopicRules;
import dev.banyan.overlay.topic.signing.TopicRules.Rule;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Applies {@code banyan.topic.stores}, which lists the nodes that may store a topic: which stores to use, which must sign, and which responses
 * to accept. A {@code key} is a topic name or an encoded pattern.
 */
record ListedStores(TopicRules rules) {
    static final String SETTING = "banyan.topic.stores";

    private static final String ALL_TOPICS = new TopicFilter(">").key();
    private static final StoreMessage.Content EMPTY_CONTENT = new StoreMessage.Content(List.of(), 0, 0, null);

    /** Whether a store has, and is permitted for, a matching topic. {@link #filterResponse} fixes false positives. */
    boolean storesAnyOf(KnownStore store, String key) {
        if (!rules.restricts(key)) {
            return store.storesAnyOf(key);
        }
        return !excludes(key, store.node())
                && store.patterns().stream()
                        .map(TopicFilter::new)
                        .anyMatch(pattern -> pattern.overlaps(key) && !excludes(pattern.key(), store.node()));
    }

    /** Whether a store has every topic that matches the key, and is permitted for each. */
    boolean storesAllOf(KnownStore store, String key) {
        return store.storesAllOf(key) && rules.permits(key, store.node());
    }

    /** Whether it is certain that the node is not permitted to store any topic that matches the key. */
    boolean excludes(String key, String node) {
        if (TopicFilter.ofKey(key) == null) {
            return !rules.permits(key, node);
        }
        return rules.rules().stream()
                .filter(wide -> wide.pattern().covers(key))
                .anyMatch(wide -> rules.rules().stream()
                        .noneMatch(
                                narrow -> wide.pattern().covers(narrow.pattern().key()) && lists(narrow, key, node)));
    }

    /** Whether the node is named by a rule for some topic that matches the key. */
    boolean lists(String key, String node) {
        return rules.rules().stream().anyMatch(rule -> lists(rule, key, node));
    }

    private static boolean lists(Rule rule, String key, String node) {
        return rule.pattern().overlaps(key) && rule.nodes().contains(node);
    }

    /** Whether a store must sign: it is listed for a topic of the request, or for any if the request names none. */
    boolean mustSign(String node, StoreMessage request) {
        return !rules.isEmpty() && keysOf(request).stream().anyMatch(key -> lists(key, node));
    }

    private static List<String> keysOf(StoreMessage request) {
        if (request instanceof StoreMessage.ListStreams list) {
            return list.keys();
        } else if (request instanceof StoreMessage.ReadLog log) {
            return log.streams().keys();
        } else if (request instanceof StoreMessage.ApplyPurges apply) {
            return apply.purges().stream().map(Purge::key).toList();
        }
        List<StreamKey> streams = streamsOf(request);
        return streams.isEmpty()
                ? List.of(ALL_TOPICS)
                : streams.stream().map(StreamKey::topic).toList();
    }

    private static List<StreamKey> streamsOf(StoreMessage request) {
        return switch (request) {
            case StoreMessage.Read read -> List.of(read.stream());
            case StoreMessage.Confirm confirm -> List.of(confirm.stream());
            case StoreMessage.ReadMany many ->
                many.reads().stream().map(StoreMessage.Read::stream).toList();
            case StoreMessage.FindStamps find ->
                find.reads().stream().map(StoreMessage.Read::stream).toList();
            case StoreMessage.FindNumbers find -> find.streams();
            default -> List.of();
        };
    }

    /**
     * Removes from a response all data about topics that the node is not permitted to store. The response must
     * {@linkplain StoreMessage#isValidResponseTo answer} the request.
     */
    StoreMessage filterResponse(String node, StoreMessage request, StoreMessage response) {
        if (rules.isEmpty() || rules.permits(ALL_TOPICS, node)) {
            return response;
        }
        List<StreamKey> requestedStreams = streamsOf(request);
        IntPredicate isPermitted = i -> rules.permits(requestedStreams.get(i).topic(), node);
        return switch (response) {
            case StoreMessage.Page page ->
                page.withStreams(page.streams().stream()
                        .filter(summary -> rules.permits(summary.stream().topic(), node))
                        .toList());
            case StoreMessage.LogPage page ->
                page.filter(summary -> rules.permits(summary.stream().topic(), node));
            case StoreMessage.Contents found ->
                new StoreMessage.Contents(masked(found.contents(), isPermitted, EMPTY_CONTENT));
            case StoreMessage.Found found -> new StoreMessage.Found(masked(found.values(), isPermitted, 0L));
            case StoreMessage.Content _ when !isPermitted.test(0) -> EMPTY_CONTENT;
            case StoreMessage.Confirmed _
            when !isPermitted.test(0) -> new StoreMessage.Failed("it is not listed in " + SETTING);
            default -> response;
        };
    }

    private static <T> List<T> masked(List<T> items, IntPredicate isPermitted, T placeholder) {
        return IntStream.range(0, items.size())
                .mapToObj(i -> isPermitted.test(i) ? items.get(i) : placeholder)
                .toList();
    }

    /** Returns a hash of each rule's topic pattern and of whether that rule lists the node; 0 without rules. */
    int digestFor(String node) {
        return rules.rules().stream()
                .mapToInt(rule -> (rule.pattern().text() + " " + rule.nodes().contains(node)).hashCode())
                .sum();
    }
}
