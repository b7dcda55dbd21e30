package dev.banyan.overlay.engine.live.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.LinkRole;
import java.util.List;
import org.junit.jupiter.api.Test;

/** With which message a subscription begins in a stream that was there before it. */
class LateSubscriberTest extends OneNode {
    private static final long LATE = SUBSCRIPTION + 1;

    private List<Long> firstOf(StartAt start) {
        List<LiveEffect> effects = core.subscribed(++now, LATE, TOPIC, start, SlowPolicy.DEMOTE, _ -> false);
        return only(LiveEffect.StreamStarted.class, effects).stream()
                .map(LiveEffect.StreamStarted::fromNumber)
                .toList();
    }

    /** The root knows of a stream that nobody has wanted so far. */
    private void rootOfAStream() {
        core.rootChanged(++now, true);
        opensAChild(LINK, PEER);
        says(new LiveFrame.StreamAnnounced(1, STREAM, StreamPosition.START, LAST, LAST.offset(), 0, true));
    }

    @Test
    void getsNothingOldAtTheRoot() {
        rootOfAStream();
        assertThat(firstOf(StartAt.LATEST)).containsExactly(LAST.number() + 1);
    }

    @Test
    void beginsWithTheMessageThatItNamesAtTheRoot() {
        rootOfAStream();
        assertThat(firstOf(new StartAt(2))).containsExactly(2L);
    }

    /** A subscriber asks for message 3 at a root that has just started; then a child tells of a stream that is so far. */
    private List<Long> firstAtANewRoot(StreamPosition last) {
        core.rootChanged(++now, true);
        assertThat(firstOf(new StartAt(3))).isEmpty();
        opensAChild(LINK, PEER);
        List<LiveEffect> effects =
                says(new LiveFrame.StreamAnnounced(1, STREAM, StreamPosition.START, last, last.offset(), 0, true));
        return only(LiveEffect.StreamStarted.class, effects).stream()
                .map(LiveEffect.StreamStarted::fromNumber)
                .toList();
    }

    @Test
    void goesOnWithTheMessageThatItNamesAtARootThatWasStartedAgain() {
        assertThat(firstAtANewRoot(LAST)).containsExactly(3L);
    }

    @Test
    void getsAllOfAStreamThatIsNewToALeafWhichBecameTheRoot() {
        core.linkOpened(++now, PARENT_LINK, FAR, LinkRole.PARENT);
        says(PARENT_LINK, new LiveFrame.TopicSynced(TOPIC));
        core.linkClosed(++now, PARENT_LINK, true);

        assertThat(firstAtANewRoot(LAST)).containsExactly(1L);
    }

    @Test
    void getsAllOfANewStreamThereWhicheverMessageItNames() {
        assertThat(firstAtANewRoot(StreamPosition.START)).containsExactly(1L);
    }

    @Test
    void getsAllOfAStreamThatIsOpenedAfterItWasReady() {
        core.rootChanged(++now, true);
        opensAChild(LINK, PEER);
        assertThat(firstOf(StartAt.LATEST)).isEmpty();
        List<LiveEffect> effects =
                says(new LiveFrame.StreamAnnounced(1, STREAM, StreamPosition.START, LAST, LAST.offset(), 0, true));
        assertThat(only(LiveEffect.StreamStarted.class, effects))
                .containsExactly(new LiveEffect.StreamStarted(LATE, STREAM, StreamPosition.START, 1));
    }

    @Test
    void missesNothingThatIsPublishedWhileTheStreamHasNoWayHere() {
        rootOfAStream();
        core.linkClosed(++now, LINK, false);
        assertThat(firstOf(StartAt.LATEST)).isEmpty();
        opensAChild(LINK + 1, PEER);
        StreamPosition later = new StreamPosition(LAST.number() + 5, LAST.offset() + 5000);
        List<LiveEffect> effects = says(
                LINK + 1,
                new LiveFrame.StreamAnnounced(1, STREAM, StreamPosition.START, later, later.offset(), 0, true));
        assertThat(only(LiveEffect.StreamStarted.class, effects))
                .singleElement()
                .satisfies(started -> assertThat(started.fromNumber()).isEqualTo(LAST.number() + 1));
    }

    /** What was taken for lost goes on: who had read of it before does so, too. */
    private void followingWhatHasReturned() {
        holdingAThousandBytes();
        says(new LiveFrame.TopicSynced(TOPIC));
        StreamPosition lost = new StreamPosition(1, 1000);
        says(new LiveFrame.Ended(STREAM, lost, EndCause.LOST));
        says(new LiveFrame.Forget(STREAM, EndCause.LOST));
        List<LiveEffect> effects =
                says(new LiveFrame.StreamAnnounced(2, STREAM, StreamPosition.START, LAST, 3000, 0, true));
        assertThat(only(LiveEffect.StreamStarted.class, effects))
                .containsExactly(new LiveEffect.StreamStarted(
                        SUBSCRIPTION, STREAM, lost, LiveEffect.StreamStarted.AFTER_LAST_DELIVERED));
        sends(2, 1000, 2000);
        appended(STREAM, LAST, StreamPosition.UNKNOWN);
    }

    @Test
    void getsNothingOldOfAStreamThatHadBeenLost() {
        followingWhatHasReturned();
        assertThat(firstOf(StartAt.LATEST)).containsExactly(LAST.number() + 1);
    }

    @Test
    void getsNothingOldOfAStreamThatHadBeenLostAndIsTakenAnew() {
        followingWhatHasReturned();
        core.unsubscribed(++now, SUBSCRIPTION);
        assertThat(firstOf(StartAt.LATEST)).containsExactly(LAST.number() + 1);
    }

    @Test
    void getsAllThatIsKeptOfAStreamThatHadBeenLostAndIsTakenAnew() {
        followingWhatHasReturned();
        core.unsubscribed(++now, SUBSCRIPTION);
        assertThat(firstOf(StartAt.EARLIEST)).containsExactly(1L);
    }

    @Test
    void getsNothingAgainThatOneBeforeItHasRead() {
        holdingAThousandBytes();
        says(new LiveFrame.TopicSynced(TOPIC));
        core.unsubscribed(++now, SUBSCRIPTION);
        assertThat(firstOf(StartAt.LATEST)).containsExactly(2L);
    }
}
