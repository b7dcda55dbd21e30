package dev.banyan.overlay.topic;

import dev.banyan.overlay.GatheredAnswers;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.PublisherId;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.overlay.engine.state.QueryService;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Asks the selected recipients of a publisher whether they subscribe, and responds for this node. The query is needed
 * because the engine's reports only count the members, and do not say which ones subscribe. Any thread.
 */
final class SubscriberSurvey {
    private static final String QUERY_TOPIC = QueryService.RESERVED_PREFIX + "subscribers";

    /** Bounds {@code lastDelivered}. Once a publisher is dropped, only an open subscription confirms its messages. */
    private static final int PUBLISHERS_MAX = 1024;

    /** The topic or pattern key of each open subscription. */
    private final Map<SubscriptionReader<?>, String> subscriptions = new ConcurrentHashMap<>();

    /** By publisher, the number of the last delivered message that was addressed to this node; in LRU order. */
    private final Map<String, Long> lastDelivered = BoundedMap.leastRecentlyUsed(PUBLISHERS_MAX);

    private volatile @Nullable Questions<String, String> questions;

    void start(QueryService queries) {
        queries.leaveUnsigned(QUERY_TOPIC);
        Questions<String, String> started =
                queries.reservedQuestions(QUERY_TOPIC, TopicCodec.text(), TopicCodec.text());
        var _ = started.answerLater(query -> CompletableFuture.completedStage(Long.toString(answerFor(query))));
        questions = started;
    }

    void opened(SubscriptionReader<?> subscription, String key) {
        subscriptions.put(subscription, key);
    }

    void closed(SubscriptionReader<?> subscription) {
        subscriptions.remove(subscription);
    }

    /** Whether this node subscribes to a topic, but only to the messages of other nodes. */
    boolean subscribesOnlyToOthers(String topic) {
        List<Boolean> skipsOwn = subscriptions.entrySet().stream()
                .filter(open -> TopicFilter.selects(open.getValue(), topic))
                .map(open -> open.getKey().skipsOwn())
                .toList();
        return !skipsOwn.isEmpty() && !skipsOwn.contains(false);
    }

    /** Records a delivery, because the subscription may end before the publisher asks. */
    synchronized void recordDelivery(PublisherId publisher, long number) {
        lastDelivered.merge(publisher.toString(), number, Math::max);
    }

    private synchronized long answerFor(String query) {
        String[] publisherAndTopic = query.split("\n", 2);
        return subscriptions.values().stream().anyMatch(key -> TopicFilter.selects(key, publisherAndTopic[1]))
                ? Long.MAX_VALUE
                : lastDelivered.getOrDefault(publisherAndTopic[0], 0L);
    }

    /** Asks members for the last message of a publisher that they delivered. A member that still subscribes responds {@link Long#MAX_VALUE}. */
    CompletionStage<GatheredAnswers<String>> ask(
            String topic, PublisherId publisher, List<String> members, Duration timeout) {
        try {
            return Objects.requireNonNull(questions).ask(publisher + "\n" + topic, timeout, members);
        } catch (OverlayException e) {
            return CompletableFuture.failedStage(e);
        }
    }

    /** Whether a member subscribes or has delivered the message. Also true if it has no responder (Banyan 0.3.0). */
    static boolean isConfirmedBy(GatheredAnswers<String> answers, String member, long number) {
        String last = answers.byMember().get(member);
        return last == null ? answers.without().contains(member) : Long.parseLong(last) >= number;
    }
}
