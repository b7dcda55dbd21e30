package dev.banyan.overlay.engine.live.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How one node comes to know that a stream is over, closed by its publisher or lost, and what it tells of that to others. */
class StreamEndingsTest extends OneNode {
    @Test
    void hasAStreamToldAnewThatItForgetsWhileAChildKnowsThatItGoesOn() {
        following();
        StreamId stream = new StreamId(TOPIC, OTHER, 1);
        says(new LiveFrame.StreamAnnounced(2, stream, StreamPosition.START, StreamPosition.START, 0, 0, false));
        says(new LiveFrame.Ended(stream, StreamPosition.START, EndCause.LOST));
        opensAChild(OTHER_LINK, OTHER);
        reports(OTHER_LINK, under(ME, OTHER, 1));
        LiveFrame.StreamAnnounced returns =
                new LiveFrame.StreamAnnounced(1, stream, StreamPosition.START, StreamPosition.START, 0, 0, true);
        says(OTHER_LINK, returns);
        List<LiveEffect> effects = says(new LiveFrame.Forget(stream, EndCause.LOST));
        assertThat(inside().isArchived(stream)).isTrue();
        assertThat(effects).contains(new LiveEffect.SendFrame(OTHER_LINK, new LiveFrame.Ignored(1)));
    }

    @Test
    void tellsWhoeverHasToldALostStreamThatItIsForgotten() {
        holdingAThousandBytes();
        says(new LiveFrame.Ended(STREAM, new StreamPosition(1, 1000), EndCause.LOST));
        assertThat(only(LiveFrame.Ignored.class, says(new LiveFrame.Forget(STREAM, EndCause.LOST))))
                .containsExactly(new LiveFrame.Ignored(1));
    }

    @Test
    void tellsAStreamThatReturnsToAChildThatIsOverWithIt() {
        holdingAThousandBytes();
        opensAChild(OTHER_LINK, OTHER);
        reports(OTHER_LINK, new SubscriberCount(TOPIC, 1, false));
        says(new LiveFrame.Ended(STREAM, LAST, EndCause.LOST));
        assertThat(only(LiveFrame.StreamAnnounced.class, says(OTHER_LINK, new LiveFrame.Ignored(1))))
                .isEmpty();
        assertThat(only(LiveFrame.StreamAnnounced.class, says(new LiveFrame.Resumed(STREAM))))
                .hasSize(1);
    }

    @Test
    void tellsAStreamOnceMoreToAChildThatWasOverWithItWhenItReturned() {
        holdingAThousandBytes();
        opensAChild(OTHER_LINK, OTHER);
        reports(OTHER_LINK, new SubscriberCount(TOPIC, 1, false));
        says(new LiveFrame.Ended(STREAM, LAST, EndCause.LOST));
        says(new LiveFrame.Resumed(STREAM));
        assertThat(only(LiveFrame.StreamAnnounced.class, says(OTHER_LINK, new LiveFrame.Ignored(1))))
                .hasSize(1);
        assertThat(only(LiveFrame.StreamAnnounced.class, says(OTHER_LINK, new LiveFrame.Ignored(2))))
                .isEmpty();
    }

    @Test
    void keepsWhatItsPublisherClosedBelowThoughItIsForgottenAboveAsLost() {
        following();
        opensAChild(OTHER_LINK, OTHER);
        StreamId stream = new StreamId(TOPIC, OTHER, 1);
        LiveFrame.StreamAnnounced returns =
                new LiveFrame.StreamAnnounced(1, stream, StreamPosition.START, LAST, 3000, 0, true);
        says(OTHER_LINK, returns);
        says(OTHER_LINK, new LiveFrame.Ended(stream, LAST, EndCause.CLOSED));
        says(new LiveFrame.Ended(stream, new StreamPosition(1, 1000), EndCause.LOST));
        List<LiveEffect> effects = says(new LiveFrame.Forget(stream, EndCause.LOST));
        assertThat(only(LiveFrame.Forget.class, effects)).isEmpty();
        effects = says(new LiveFrame.Forget(stream, EndCause.CLOSED));
        assertThat(only(LiveFrame.Forget.class, effects))
                .containsExactly(new LiveFrame.Forget(stream, EndCause.CLOSED));
    }

    @Test
    void tellsItsParentAgainThatAStreamIsClosedOfWhichThatSaysThatItGoesOn() {
        StreamId own = new StreamId(TOPIC, ME, 1);
        following();
        core.publisherOpened(++now, own);
        core.publisherClosed(++now, own);
        List<LiveEffect> effects = says(new LiveFrame.Resumed(own));
        assertThat(only(LiveFrame.Ended.class, effects))
                .containsExactly(new LiveFrame.Ended(own, StreamPosition.START, EndCause.CLOSED));
        assertThat(only(LiveEffect.StreamResumed.class, effects)).isEmpty();
    }

    @Test
    void learnsThatAStreamWasClosedJustWhereItWasThoughtToBeLost() {
        holdingAThousandBytes();
        StreamPosition end = new StreamPosition(1, 1000);
        says(new LiveFrame.Ended(STREAM, end, EndCause.LOST));
        says(new LiveFrame.Ended(STREAM, end, EndCause.CLOSED));
        assertThat(only(LiveEffect.StreamResumed.class, says(new LiveFrame.Resumed(STREAM))))
                .isEmpty();
    }

    @Test
    void readsOnWhereALostStreamEndedIfItsPublisherHadClosedItLater() {
        holdingAThousandBytes();
        StreamPosition end = new StreamPosition(1, 1000);
        says(new LiveFrame.Ended(STREAM, end, EndCause.LOST));
        List<LiveEffect> effects = says(new LiveFrame.Ended(STREAM, LAST, EndCause.CLOSED));
        assertThat(only(LiveEffect.StreamStarted.class, effects))
                .containsExactly(new LiveEffect.StreamStarted(
                        SUBSCRIPTION, STREAM, end, LiveEffect.StreamStarted.AFTER_LAST_DELIVERED));
    }

    @Test
    void hasAStreamToldAnewThatWasClosedBelowWhileItWasForgottenAsLost() {
        following();
        StreamId stream = new StreamId(TOPIC, OTHER, 1);
        says(new LiveFrame.StreamAnnounced(2, stream, StreamPosition.START, StreamPosition.START, 0, 0, false));
        sends(2, 0, 1000);
        appended(stream, new StreamPosition(1, 1000), StreamPosition.UNKNOWN);
        says(new LiveFrame.Positions(List.of(new HeldRange(2, StreamPosition.START, 3000))));
        says(new LiveFrame.Ended(stream, LAST, EndCause.LOST));
        says(new LiveFrame.Forget(stream, EndCause.LOST));
        opensAChild(OTHER_LINK, OTHER);
        StreamPosition closed = new StreamPosition(4, 4000);
        LiveFrame.StreamAnnounced returns =
                new LiveFrame.StreamAnnounced(1, stream, StreamPosition.START, closed, 4000, 0, true);
        says(OTHER_LINK, returns);
        says(OTHER_LINK, new LiveFrame.Ended(stream, closed, EndCause.CLOSED));
        sends(2, 1000, 2000);
        List<LiveEffect> effects = appended(stream, LAST, StreamPosition.UNKNOWN);
        assertThat(inside().isArchived(stream)).isTrue();
        assertThat(effects).contains(new LiveEffect.SendFrame(OTHER_LINK, new LiveFrame.Ignored(1)));
    }

    @Test
    void waitsForNoChildThatIsOverWithAClosedStream() {
        StreamId own = new StreamId(TOPIC, ME, 1);
        core.rootChanged(++now, true);
        core.publisherOpened(++now, own);
        publishes(own, new StreamPosition(1, 100), 100);
        core.receiptRequested(++now, own, 1, 100);
        core.publisherClosed(++now, own);
        opensAChild(LINK, PEER);
        reports(LINK, new SubscriberCount(TOPIC, 1, false));
        says(new LiveFrame.Ignored(1));
        now += 3 * SECOND;
        assertThat(only(LiveEffect.ReceiptReady.class, core.tick(++now))).hasSize(1);
    }

    @Test
    void forgetsHowFarAChildWasThatIsOverWithAClosedStream() {
        StreamId own = new StreamId(TOPIC, ME, 1);
        core.rootChanged(++now, true);
        core.publisherOpened(++now, own);
        publishes(own, new StreamPosition(1, 100), 100);
        core.receiptRequested(++now, own, 1, 100);
        core.publisherClosed(++now, own);
        opensAChild(LINK, PEER);
        reports(LINK, new SubscriberCount(TOPIC, 1, false));
        says(new LiveFrame.StreamAnnounced(1, own, StreamPosition.START, StreamPosition.START, 0, 0, false));
        Extent half = new Extent(1, 50, StreamPosition.START, false, 0);
        says(new LiveFrame.Report(0, List.of(), List.of(), List.of(half), List.of()));
        now += 3 * SECOND;
        assertThat(only(LiveEffect.ReceiptReady.class, core.tick(++now))).isEmpty();

        says(new LiveFrame.Ignored(1));
        now += SECOND;
        assertThat(only(LiveEffect.ReceiptReady.class, core.tick(++now))).hasSize(1);
    }

    @Test
    void tellsAParentAnewOfAStreamThatItIgnoresWhenThePublisherComes() {
        following();
        opensAChild(OTHER_LINK, OTHER);
        StreamId stream = new StreamId(TOPIC, FAR, 1);
        says(
                OTHER_LINK,
                new LiveFrame.StreamAnnounced(1, stream, StreamPosition.START, StreamPosition.START, 0, 0, false));
        says(new LiveFrame.Ignored(2));
        now += SECOND;
        Extent publisher = new Extent(1, 0, StreamPosition.START, true, 0);
        List<LiveEffect> effects =
                says(OTHER_LINK, new LiveFrame.Report(0, List.of(), List.of(), List.of(publisher), List.of()));
        assertThat(only(LiveFrame.StreamAnnounced.class, effects))
                .singleElement()
                .returns(stream, LiveFrame.StreamAnnounced::stream)
                .returns(true, LiveFrame.StreamAnnounced::publisherBelow);
    }

    @Test
    void namesTheGapAtTheEndOfAStreamOfWhichNobodyHasTheRestAnyMore() {
        holdingAThousandBytes();
        says(new LiveFrame.Ended(STREAM, LAST, EndCause.CLOSED));
        List<LiveEffect> effects = says(new LiveFrame.Forget(STREAM, EndCause.CLOSED));
        assertThat(only(LiveEffect.GapFound.class, effects))
                .extracting(LiveEffect.GapFound::resume)
                .containsExactly(LAST);
        assertThat(only(LiveEffect.StreamEnded.class, effects)).hasSize(1);
    }

    @Test
    void tellsWithWhichMessageAStreamEndsOfWhichItHasNoLog() {
        core.rootChanged(++now, true);
        opensAChild(LINK, PEER);
        StreamId stream = new StreamId(TOPIC, FAR, 1);
        says(new LiveFrame.StreamAnnounced(1, stream, StreamPosition.START, StreamPosition.START, 0, 0, false));
        StreamPosition last = new StreamPosition(4, 4000);
        LiveMembershipRecord memberRecord = under(ME, PEER, 1);
        Extent extent = new Extent(1, Extent.NOBODY, last, false, 0);
        says(new LiveFrame.Report(0, List.of(memberRecord), List.of(), List.of(extent), List.of()));
        List<LiveEffect> effects = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            now += SECOND;
            effects.addAll(core.tick(++now));
        }
        assertThat(only(LiveFrame.Ended.class, effects))
                .containsExactly(new LiveFrame.Ended(stream, last, EndCause.LOST));
        assertThat(only(LiveFrame.Forget.class, effects)).containsExactly(new LiveFrame.Forget(stream, EndCause.LOST));
        opensAChild(OTHER_LINK, OTHER);
        LiveFrame late = new LiveFrame.StreamAnnounced(
                1, stream, StreamPosition.START, new StreamPosition(2, 2000), 2000, 0, false);
        assertThat(only(LiveFrame.Ended.class, says(OTHER_LINK, late)))
                .containsExactly(new LiveFrame.Ended(stream, last, EndCause.LOST));
    }

    @Test
    void tellsTheFloorBeforeItHasAStreamForgotten() {
        core.rootChanged(++now, true);
        opensAChild(LINK, PEER);
        says(new LiveFrame.StreamAnnounced(1, STREAM, StreamPosition.START, StreamPosition.START, 0, 0, true));
        Extent extent = new Extent(1, 2000, new StreamPosition(2, 2000), true, 0);
        says(new LiveFrame.Report(0, List.of(under(ME, PEER, 1)), List.of(), List.of(extent), List.of()));
        says(new LiveFrame.Ended(STREAM, new StreamPosition(2, 2000), EndCause.CLOSED));
        now += 3 * SECOND;
        List<LiveFrame> frames = only(LiveFrame.class, core.tick(++now));
        assertThat(frames)
                .containsSubsequence(
                        new LiveFrame.Floors(new RootTerm(ME, 1), List.of(new Floor(1, 2000, false, 0))),
                        new LiveFrame.Forget(STREAM, EndCause.CLOSED));
    }

    @Test
    void failsThePublisherWhoseReceiptsCanNotComeAnyMore() {
        StreamId own = new StreamId(TOPIC, ME, 1);
        following();
        core.publisherOpened(++now, own);
        publishes(own, new StreamPosition(1, 100), 100);
        core.receiptRequested(++now, own, 1, 100);
        core.publisherClosed(++now, own);
        List<LiveEffect> effects = says(new LiveFrame.Forget(own, EndCause.CLOSED));
        assertThat(only(LiveEffect.ReceiptReady.class, effects)).isEmpty();
        assertThat(only(LiveEffect.PublisherFailed.class, effects)).hasSize(1);
    }

    @Test
    void acknowledgesOnlyWhatTheFinalWatermarkCovers() {
        StreamId own = new StreamId(TOPIC, ME, 1);
        following();
        core.publisherOpened(++now, own);
        for (int number = 1; number <= 2; number++) {
            publishes(own, new StreamPosition(number, number * 100L), 100);
            core.receiptRequested(++now, own, number, number * 100L);
        }
        core.publisherClosed(++now, own);
        says(new LiveFrame.Recovery(new RecoveryMessage.Acknowledged(own, 199, 3)));
        List<LiveEffect> effects = says(new LiveFrame.Forget(own, EndCause.CLOSED));
        assertThat(only(LiveEffect.ReceiptReady.class, effects))
                .containsExactly(new LiveEffect.ReceiptReady(own, 1, 3, List.of(), false, false));
        assertThat(only(LiveEffect.PublisherFailed.class, effects)).hasSize(1);
    }

    @Test
    void sendsTheFinalWatermarkToAPublisherThatReturnsAfterItsStreamWasArchived() {
        holdingAThousandBytes();
        StreamPosition end = new StreamPosition(1, 1000);
        says(new LiveFrame.Ended(STREAM, end, EndCause.CLOSED));
        says(new LiveFrame.Floors(new RootTerm(FAR, 1), List.of(new Floor(1, 1000, false, 3))));
        says(new LiveFrame.Forget(STREAM, EndCause.CLOSED));
        opensAChild(OTHER_LINK, OTHER);
        LiveFrame returns = new LiveFrame.StreamAnnounced(1, STREAM, StreamPosition.START, end, 1000, 0, true);
        assertThat(only(LiveFrame.class, says(OTHER_LINK, returns)))
                .containsSubsequence(
                        new LiveFrame.Recovery(new RecoveryMessage.Acknowledged(STREAM, 1000, 3)),
                        new LiveFrame.Forget(STREAM, EndCause.CLOSED));
    }

    @Test
    void takesBackAClosedStreamWhosePublisherWasCutOffBeforeItsAcknowledgement() {
        core.rootChanged(++now, true);
        opensAChild(LINK, PEER);
        says(new LiveFrame.StreamAnnounced(1, STREAM, StreamPosition.START, LAST, 3000, 0, true));
        says(new LiveFrame.Awaited(1, 3000));
        says(new LiveFrame.Ended(STREAM, LAST, EndCause.CLOSED));
        core.linkClosed(++now, LINK, false);
        for (int i = 0; i < 5; i++) {
            now += SECOND;
            core.tick(++now);
        }
        assertThat(inside().isArchived(STREAM)).isTrue();

        opensAChild(OTHER_LINK, PEER);
        LiveFrame returns = new LiveFrame.StreamAnnounced(1, STREAM, StreamPosition.START, LAST, 3000, 0, true);

        assertThat(only(LiveFrame.Forget.class, says(OTHER_LINK, returns))).isEmpty();
        assertThat(inside().isArchived(STREAM)).isFalse();
    }

    @Test
    void endsAStreamWhosePublisherLivesButHasItsLogNoMore() {
        core.rootChanged(++now, true);
        opensAChild(LINK, PEER);
        says(new LiveFrame.StreamAnnounced(1, STREAM, StreamPosition.START, StreamPosition.START, 0, 0, false));
        LiveMembershipRecord publisher = under(ME, PEER, 1);
        Extent extent = new Extent(1, 1000, new StreamPosition(1, 1000), false, 0);
        says(new LiveFrame.Report(0, List.of(publisher), List.of(), List.of(extent), List.of()));
        List<LiveEffect> effects = new ArrayList<>(says(new LiveFrame.Ended(STREAM, LAST, EndCause.CLOSED)));
        for (int i = 0; i < 3; i++) {
            now += SECOND;
            effects.addAll(core.tick(++now));
        }
        assertThat(only(LiveFrame.Forget.class, effects))
                .containsExactly(new LiveFrame.Forget(STREAM, EndCause.CLOSED));
    }

    @Test
    void waitsForTheRestOfAClosedStreamWhileItsPublisherHasIt() {
        core.rootChanged(++now, true);
        opensAChild(LINK, PEER);
        says(new LiveFrame.StreamAnnounced(1, STREAM, StreamPosition.START, StreamPosition.START, 0, 0, true));
        LiveMembershipRecord publisher = under(ME, PEER, 1);
        Extent extent = new Extent(1, 1000, new StreamPosition(1, 1000), true, 0);
        says(new LiveFrame.Report(0, List.of(publisher), List.of(), List.of(extent), List.of()));
        List<LiveEffect> effects = new ArrayList<>(says(new LiveFrame.Ended(STREAM, LAST, EndCause.CLOSED)));
        for (int i = 0; i < 3; i++) {
            now += SECOND;
            effects.addAll(core.tick(++now));
        }
        assertThat(only(LiveFrame.Forget.class, effects)).isEmpty();
    }

    @Test
    void tellsThatItHasNothingToWhoeverTakesWhatIsForgotten() {
        opensAChild(LINK, PEER);
        StreamId own = new StreamId(TOPIC, ME, 1);
        core.rootChanged(++now, true);
        core.publisherOpened(++now, own);
        reports(LINK, new SubscriberCount(TOPIC, 1, false));
        reports(LINK, new SubscriberCount(TOPIC, 0, false));
        core.publisherClosed(++now, own);
        now += 3 * SECOND;
        core.tick(++now);
        assertThat(inside().isArchived(own)).isTrue();
        assertThat(only(LiveFrame.Positions.class, says(new LiveFrame.Grant(1, 0, 1000))))
                .containsExactly(
                        new LiveFrame.Positions(List.of(new HeldRange(1, StreamPosition.START, Channel.NO_LOG))));
    }

    @Test
    void tellsAStreamNotAgainToAParentThatIgnoresIt() {
        following();
        core.tick(++now);
        assertThat(only(LiveFrame.StreamAnnounced.class, says(new LiveFrame.Ignored(1))))
                .isEmpty();
        now += SECOND;
        assertThat(only(LiveFrame.StreamAnnounced.class, sendsAndAppends())).isEmpty();
        List<LiveEffect> effects =
                says(new LiveFrame.StreamAnnounced(2, STREAM, StreamPosition.START, StreamPosition.START, 0, 0, true));
        assertThat(only(LiveFrame.StreamAnnounced.class, effects)).hasSize(1);
    }

    private List<LiveEffect> sendsAndAppends() {
        sends(1, 0, 1000);
        return appended(STREAM, new StreamPosition(1, 1000), StreamPosition.UNKNOWN);
    }

    @Test
    void confirmsTheEndOfALostStreamToTheChildThatSaysSo() {
        following();
        opensAChild(OTHER_LINK, OTHER);
        StreamId stream = new StreamId(TOPIC, FAR, 1);
        says(
                OTHER_LINK,
                new LiveFrame.StreamAnnounced(1, stream, StreamPosition.START, StreamPosition.START, 0, 0, false));
        LiveFrame.Ended end = new LiveFrame.Ended(stream, StreamPosition.START, EndCause.LOST);
        List<LiveEffect> effects = says(OTHER_LINK, end);
        assertThat(effects).contains(new LiveEffect.SendFrame(OTHER_LINK, end));
    }

    @Test
    void keepsALostStreamThatTheParentKnowsToBeClosedUntilAllHaveIt() {
        holdingAThousandBytes();
        says(new LiveFrame.Positions(List.of(new HeldRange(1, StreamPosition.START, 3000))));
        opensAChild(OTHER_LINK, OTHER);
        reports(OTHER_LINK, new SubscriberCount(TOPIC, 1, false));
        says(new LiveFrame.Ended(STREAM, LAST, EndCause.LOST));
        says(new LiveFrame.Forget(STREAM, EndCause.LOST));
        says(OTHER_LINK, new LiveFrame.Ignored(1));

        List<LiveEffect> effects = says(new LiveFrame.Ended(STREAM, LAST, EndCause.CLOSED));
        assertThat(only(LiveFrame.StreamAnnounced.class, effects)).hasSize(1);
        sends(1, 1000, 2000);
        appended(STREAM, LAST, StreamPosition.UNKNOWN);
        core.unsubscribed(++now, SUBSCRIPTION);
        assertThat(inside().isArchived(STREAM)).isFalse();

        says(new LiveFrame.Forget(STREAM, EndCause.CLOSED));
        assertThat(inside().isArchived(STREAM)).isTrue();
    }

    @Test
    void tellsAChildThatComesLaterToForgetWhatIsBeingForgotten() {
        following();
        says(new LiveFrame.Positions(List.of(new HeldRange(1, StreamPosition.START, 3000))));
        sends(1, 0, 1000);
        appended(STREAM, new StreamPosition(1, 1000), StreamPosition.UNKNOWN);
        says(new LiveFrame.Ended(STREAM, LAST, EndCause.LOST));
        says(new LiveFrame.Forget(STREAM, EndCause.LOST));
        opensAChild(OTHER_LINK, OTHER);
        List<LiveEffect> effects = reports(OTHER_LINK, new SubscriberCount(TOPIC, 1, false));
        assertThat(only(LiveFrame.Forget.class, effects)).containsExactly(new LiveFrame.Forget(STREAM, EndCause.LOST));
    }
}
