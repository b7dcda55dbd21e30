package dev.banyan.overlay.live.core;

import static org.assertj.core.api.Assertions.assertThat;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.api.Test;
import java.util.List;
/** What a node makes of its own pauses and of its neighbours' recovery messages. */
class RecoveryTest extends OneNode {
    private List<LiveEffect> says(int link, RecoveryMessage message) {
        return says(link, new LiveFrame.Recovery(message));
    }

    private static RecoveryMessage coverage(NodeId root) {
        return new RecoveryMessage.Coverage(root, false, false, 0, RecoveryMessage.AGE_NANOS_MAX);
    }

    private static RecoveryMessage retained(long ageNanos) {
        RecoveryMessage.History history = new RecoveryMessage.History(STREAM, true, List.of(new RecoveryMessage.Mark(LAST.number(), ageNanos)));
        return new RecoveryMessage.Retained(history, LAST, EndCause.CLOSED, ageNanos);
    }

    private static <M> List<M> sent(Class<M> type, List<LiveEffect> effects) {
        return only(LiveFrame.Recovery.class, effects).stream().map(LiveFrame.Recovery::message).filter(type::isInstance).map(type::cast).toList();
    }

    private void subscribed() {
        core.linkOpened(++now, LINK, PEER, LinkRole.PARENT);
        core.subscribed(++now, SUBSCRIPTION, TOPIC, StartAt.LATEST, SlowPolicy.BLOCK);
        core.granted(++now, SUBSCRIPTION, 1 << 20);
        says(LINK, coverage(PEER));
        says(new LiveFrame.TopicSynced(TOPIC));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10, 60})
    void whatWasPublishedDuringAPauseIsFetchedWithoutANotice(int seconds) {
        subscribed();
        core.paused(now, seconds * SECOND);

        List<LiveEffect> effects = says(LINK, retained(seconds * SECOND / 2));

        assertThat(sent(RecoveryMessage.Fetch.class, effects)).containsExactly(new RecoveryMessage.Fetch(STREAM, 1));
        assertThat(only(LiveEffect.SubscriptionInterrupted.class, effects)).isEmpty();
    }

    @Test
    void aPauseBeyondHalfOfTheRetentionInterrupts() {
        subscribed();
        core.paused(now, 100 * SECOND);

        assertThat(only(LiveEffect.SubscriptionInterrupted.class, core.tick(++now))).hasSize(1);
    }

    @Test
    void aNewRootIsToldOfAPauseAlthoughBufferedFramesFollowedIt() {
        subscribed();
        core.paused(now, 30 * SECOND);
        says(LINK, coverage(PEER));
        core.linkClosed(++now, LINK, true);
        core.linkOpened(++now, OTHER_LINK, OTHER, LinkRole.PARENT);

        assertThat(sent(RecoveryMessage.Absent.class, says(OTHER_LINK, coverage(OTHER)))).anyMatch(absent -> absent.member().equals(ME) && absent.ageNanos() >= 30 * SECOND);
    }
}
