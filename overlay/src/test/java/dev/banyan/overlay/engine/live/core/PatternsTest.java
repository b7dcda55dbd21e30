package dev.banyan.overlay.engine.live.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.LinkRole;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Wildcard subscriptions at one node. */
class PatternsTest extends OneNode {
    private static final TopicFilter PRICES = new TopicFilter("prices.*");
    private static final StreamId EUR = new StreamId("prices.eur", PEER, 1);
    private static final SubscriberCount WANTED = new SubscriberCount(PRICES.key(), 1, false);
    private static final LiveFrame.PatternRefused REFUSED =
            new LiveFrame.PatternRefused(PRICES, FAR, LiveFrame.PatternRefused.Cause.TOPIC_LIMIT);

    private List<LiveEffect> subscribes(long number, String key) {
        now += SECOND;
        return core.subscribed(now, number, key, StartAt.LATEST, SlowPolicy.DEMOTE, _ -> false);
    }

    private List<LiveEffect> announces(int link, int alias, StreamId stream) {
        now += SECOND;
        return says(
                link, new LiveFrame.StreamAnnounced(alias, stream, StreamPosition.START, LAST, LAST.offset(), 0, true));
    }

    private static List<SubscriberCount> reported(List<LiveEffect> effects) {
        return only(LiveFrame.Report.class, effects).stream()
                .flatMap(report -> report.topics().stream())
                .toList();
    }

    private void underAParent() {
        core.linkOpened(++now, PARENT_LINK, PEER, LinkRole.PARENT);
    }

    @Test
    void aSubscriptionIsReadyWhenItsPatternIsSynchronizedAndNotBefore() {
        underAParent();
        assertThat(reported(subscribes(SUBSCRIPTION, PRICES.key()))).containsExactly(WANTED);
        announces(PARENT_LINK, 1, EUR);

        assertThat(only(LiveEffect.SubscriptionReady.class, says(PARENT_LINK, new LiveFrame.TopicSynced(EUR.topic()))))
                .isEmpty();
        assertThat(only(LiveEffect.SubscriptionReady.class, says(PARENT_LINK, new LiveFrame.PatternSynced(PRICES))))
                .hasSize(1);
    }

    @Test
    void earlierStreamsStartAtTheirEndAndLaterOnesAtTheirFirstMessage() {
        underAParent();
        subscribes(SUBSCRIPTION, PRICES.key());
        List<LiveEffect> effects = new ArrayList<>(announces(PARENT_LINK, 1, EUR));
        says(PARENT_LINK, new LiveFrame.PatternSynced(PRICES));
        effects.addAll(announces(PARENT_LINK, 2, new StreamId("prices.usd", PEER, 2)));

        assertThat(only(LiveEffect.StreamStarted.class, effects))
                .extracting(LiveEffect.StreamStarted::fromNumber)
                .containsExactly(LAST.number() + 1, 1L);
    }

    @Test
    void overlappingSubscriptionsEachStartOnceAndCountAsOneMember() {
        underAParent();
        subscribes(1, PRICES.key());
        subscribes(2, new TopicFilter(">").key());
        subscribes(3, "prices.*");

        List<LiveEffect> effects = announces(PARENT_LINK, 1, EUR);

        assertThat(only(LiveEffect.StreamStarted.class, effects))
                .extracting(LiveEffect.StreamStarted::subscription)
                .containsExactly(1L, 2L);
        assertThat(reported(effects)).containsExactly(new SubscriberCount(EUR.topic(), 1, false));
        assertThat(core.topics()).extracting(TopicStatistics::topic).containsExactly("prices.*", EUR.topic());
        assertThat(only(LiveEffect.DiscardLog.class, core.unsubscribed(++now, 1)))
                .isEmpty();
        assertThat(only(LiveEffect.DiscardLog.class, core.unsubscribed(++now, 2)))
                .hasSize(1);
    }

    @Test
    void aChildHearsOfMatchingStreamsOnlyAndBeforeTheMarker() {
        core.rootChanged(++now, true);
        StreamId own = new StreamId("prices.eur", ME, 1);
        core.publisherOpened(++now, own);
        core.publisherOpened(++now, new StreamId("news", ME, 2));
        opensAChild(LINK, PEER);

        List<LiveEffect> effects = reports(LINK, WANTED);

        assertThat(only(LiveFrame.StreamAnnounced.class, effects))
                .extracting(LiveFrame.StreamAnnounced::stream)
                .containsExactly(own);
        assertThat(only(LiveFrame.class, effects))
                .extracting(frame -> frame.getClass().getSimpleName())
                .containsSubsequence("StreamAnnounced", "PatternSynced")
                .doesNotContain("TopicSynced");
    }

    @Test
    void aRefusalIsPassedDownAndALaterSubscriptionAsksAgain() {
        underAParent();
        opensAChild(LINK, OTHER);
        reports(LINK, WANTED);
        subscribes(1, PRICES.key());

        List<LiveEffect> effects = says(PARENT_LINK, REFUSED);
        assertThat(only(LiveEffect.SubscriptionFailed.class, effects)).hasSize(1);
        assertThat(only(LiveFrame.PatternRefused.class, effects)).containsExactly(REFUSED);

        assertThat(reported(subscribes(2, PRICES.key()))).endsWith(WANTED);
        assertThat(only(LiveEffect.SubscriptionReady.class, says(PARENT_LINK, new LiveFrame.PatternSynced(PRICES))))
                .containsExactly(new LiveEffect.SubscriptionReady(2));
    }

    @Test
    void aRefusalByAFormerParentIsIgnored() {
        underAParent();
        subscribes(SUBSCRIPTION, PRICES.key());
        core.linkOpened(++now, OTHER_LINK, OTHER, LinkRole.PARENT);

        assertThat(only(LiveEffect.SubscriptionFailed.class, says(PARENT_LINK, REFUSED)))
                .isEmpty();
    }

    @Test
    void aPatternBeyondTheTopicLimitIsRefusedAndNotConfirmed() {
        core = withSettings("banyan.live.topic-limit = 1");
        core.rootChanged(++now, true);
        opensAChild(LINK, PEER);
        reports(LINK, under(ME, PEER, 1));
        subscribes(1, TOPIC);

        assertThat(only(LiveFrame.class, reports(LINK, WANTED)))
                .containsExactly(new LiveFrame.PatternRefused(PRICES, ME, LiveFrame.PatternRefused.Cause.TOPIC_LIMIT));
        assertThat(only(LiveEffect.SubscriptionFailed.class, subscribes(2, PRICES.key())))
                .singleElement()
                .satisfies(failed -> assertThat(failed.reason()).contains("banyan.live.topic-limit"));
    }
}
