package dev.banyan.overlay.engine.live.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What one node makes of what its neighbours and applications say, above all of what they must not say. */
class LiveCoreTest extends OneNode {
    /** The parent dies, another takes its place. */
    private List<LiveEffect> changesTheParent() {
        core.linkClosed(++now, LINK, true);
        return core.linkOpened(++now, PARENT_LINK, FAR, LinkRole.PARENT);
    }

    private static LiveMembershipRecord ended(NodeId member, long number) {
        return new LiveMembershipRecord(member, number, Optional.empty(), false);
    }

    private void closesTheLink(List<LiveEffect> effects) {
        assertThat(only(LiveEffect.FailLink.class, effects)).hasSize(1);
        assertThat(core.resourceUsage().totals().protocolErrors()).isEqualTo(1);
    }

    @Test
    void whatComesTogetherGoesOnTogether() {
        following();
        core.dataReceived(++now, LINK, 1, 0, 600, HANDLE);
        core.appended(now, STREAM, new StreamPosition(0, 0), 1000);
        core.dataReceived(now, LINK, 1, 600, 400, HANDLE);
        core.appended(now, STREAM, new StreamPosition(1, 1000), StreamPosition.UNKNOWN);

        List<LiveEffect> effects = core.settle(now);

        assertThat(only(LiveEffect.Deliver.class, effects))
                .containsExactly(new LiveEffect.Deliver(SUBSCRIPTION, STREAM, 0, 1000));
        assertThat(core.settle(now)).as("there is nothing left to do").isEmpty();
    }

    @Test
    void whatIsNoDataFindsAllBeforeItInOrder() {
        following();
        core.dataReceived(++now, LINK, 1, 0, 1000, HANDLE);
        core.appended(now, STREAM, new StreamPosition(1, 1000), StreamPosition.UNKNOWN);

        List<LiveEffect> effects = core.unsubscribed(++now, SUBSCRIPTION);

        assertThat(only(LiveEffect.Deliver.class, effects)).hasSize(1);
    }

    @Test
    void grantsToTheOneThatShowsAStreamAndDeliversWhatComes() {
        List<LiveFrame.Grant> grants = only(LiveFrame.Grant.class, following());
        assertThat(grants).isNotEmpty();
        assertThat(grants.get(0).from()).isZero();
        List<LiveEffect> effects = sends(1, 0, 1000);
        assertThat(only(LiveEffect.Append.class, effects))
                .containsExactly(new LiveEffect.Append(STREAM, HANDLE, 0, 1000));
        List<LiveEffect> appended = appended(STREAM, new StreamPosition(1, 1000), StreamPosition.UNKNOWN);
        assertThat(only(LiveEffect.Deliver.class, appended))
                .containsExactly(new LiveEffect.Deliver(SUBSCRIPTION, STREAM, 0, 1000));
    }

    @Test
    void letsANewParentSendBeforeItHasToldTheStream() {
        holdingAThousandBytes();
        List<LiveFrame.GrantAhead> ahead = only(LiveFrame.GrantAhead.class, changesTheParent());
        assertThat(ahead).singleElement().satisfies(grant -> {
            assertThat(grant.from()).isEqualTo(1000);
            assertThat(grant.until()).isGreaterThan(1000);
        });

        LiveFrame told = new LiveFrame.StreamAnnounced(
                1, STREAM, StreamPosition.START, new StreamPosition(2, 2000), 2000, 0, true);
        says(PARENT_LINK, told);
        List<LiveEffect> effects = sends(PARENT_LINK, 1, 1000, 1000);
        assertThat(only(LiveEffect.Append.class, effects))
                .containsExactly(new LiveEffect.Append(STREAM, HANDLE, 0, 1000));
        assertThat(core.resourceUsage().totals().protocolErrors()).isZero();
    }

    @Test
    void takesBackWhatItAllowedANewParentThatHasNothing() {
        holdingAThousandBytes();
        changesTheParent();
        LiveFrame nothing =
                new LiveFrame.StreamAnnounced(1, STREAM, StreamPosition.START, StreamPosition.START, -1, 0, false);
        List<LiveEffect> effects = says(PARENT_LINK, nothing);
        assertThat(only(LiveFrame.Revoke.class, effects)).containsExactly(new LiveFrame.Revoke(1));
        StreamStatus status = inside().status(STREAM);
        assertThat(status).isNotNull();
        assertThat(status.creditEnd()).isEqualTo(status.logEnd());
    }

    @Test
    void sendsAtOnceToAChildThatGrantsAhead() {
        holdingAThousandBytes();
        opensAChild(OTHER_LINK, OTHER);
        LiveFrame told =
                new LiveFrame.StreamAnnounced(1, STREAM, StreamPosition.START, StreamPosition.START, 300, 0, false);
        says(OTHER_LINK, told);
        List<LiveEffect> effects = says(OTHER_LINK, new LiveFrame.GrantAhead(1, 300, 900));
        assertThat(only(LiveEffect.SendData.class, effects))
                .singleElement()
                .satisfies(data -> assertThat(data)
                        .returns(300L, LiveEffect.SendData::from)
                        .returns(600, LiveEffect.SendData::bytes));
    }

    @Test
    void closesALinkThatGrantsAheadWhatItHasNotTold() {
        opensAChild(OTHER_LINK, OTHER);
        closesTheLink(says(OTHER_LINK, new LiveFrame.GrantAhead(1, 0, 900)));
    }

    @Test
    void dropsWhatItHasAndKeepsTheRest() {
        following();
        sends(1, 0, 1000);
        assertThat(only(LiveEffect.Drop.class, sends(1, 0, 600)))
                .containsExactly(new LiveEffect.Drop(HANDLE, DropReason.DUPLICATE));
        assertThat(only(LiveEffect.Append.class, sends(1, 600, 1000)))
                .containsExactly(new LiveEffect.Append(STREAM, HANDLE, 400, 600));
        assertThat(core.resourceUsage().totals().duplicateBytes()).isEqualTo(1000);
    }

    @Test
    void closesALinkThatSendsPastItsGrant() {
        long until = only(LiveFrame.Grant.class, following()).stream()
                .mapToLong(LiveFrame.Grant::until)
                .max()
                .orElseThrow();
        closesTheLink(sends(1, until, 1));
    }

    @Test
    void closesALinkThatSendsOfAStreamThatWasNotTold() {
        following();
        closesTheLink(sends(2, 0, 1));
    }

    @Test
    void closesALinkThatGivesAnAliasOutOfOrder() {
        core.linkOpened(++now, LINK, PEER, LinkRole.PARENT);
        closesTheLink(says(new LiveFrame.StreamAnnounced(
                Integer.MAX_VALUE, STREAM, StreamPosition.START, StreamPosition.START, 0, 0, true)));
    }

    @Test
    void closesALinkThatGrantsBackwardsOrWhatWasNotTold() {
        core.linkOpened(++now, LINK, PEER, LinkRole.CHILD);
        closesTheLink(says(new LiveFrame.Grant(1, 0, 100)));
    }

    @Test
    void closesALinkOnWhichAChildSpeaksAsAParentDoes() {
        core.linkOpened(++now, LINK, PEER, LinkRole.CHILD);
        closesTheLink(says(new LiveFrame.Forget(STREAM, EndCause.CLOSED)));
    }

    @Test
    void closesALinkOnWhichAParentSpeaksAsAChildDoes() {
        core.linkOpened(++now, LINK, PEER, LinkRole.PARENT);
        closesTheLink(says(new LiveFrame.Report(0, List.of(), List.of(), List.of(), List.of())));
    }

    @Test
    void closesALinkThatClosesAPublisherOfThisNodeAndPublishesOn() {
        StreamId own = new StreamId(TOPIC, ME, 1);
        core.linkOpened(++now, LINK, PEER, LinkRole.PARENT);
        core.publisherOpened(++now, own);
        closesTheLink(says(new LiveFrame.Ended(own, StreamPosition.START, EndCause.CLOSED)));
        publishes(own, new StreamPosition(1, 100), 100);
        assertThat(statusOf(own).logEnd()).isEqualTo(100);
    }

    @Test
    void believesNoReportAboutStreamsThatWereNotTold() {
        core.linkOpened(++now, LINK, PEER, LinkRole.CHILD);
        LiveMembershipRecord memberRecord = new LiveMembershipRecord(PEER, 1, Optional.of(ME), false);
        says(new LiveFrame.Report(
                0,
                List.of(memberRecord),
                List.of(),
                List.of(new Extent(5, 1L << 60, new StreamPosition(1, 1L << 60), false, 0)),
                List.of()));
        assertThat(inside().isInSubtree(PEER)).isTrue();
        assertThat(inside().status(STREAM)).isNull();
    }

    @Test
    void knowsItsOwnChildrenBetterThanAChildThatIsAboveThemInACycle() {
        opensAChild(LINK, PEER);
        opensAChild(OTHER_LINK, OTHER);
        reports(LINK, under(ME, PEER, 1));
        reports(OTHER_LINK, under(ME, OTHER, 1), under(ME, PEER, 1), under(PEER, FAR, 1));
        assertThat(inside().isInSubtree(PEER)).isTrue();
        assertThat(inside().isInSubtree(FAR)).isFalse();
        core.linkClosed(++now, LINK, true);
        core.linkClosed(++now, OTHER_LINK, true);
        assertThat(inside().isInSubtree(PEER)).isFalse();
    }

    @Test
    void keepsWhoIsBelowItThoughAChildSaysInACycleWhereItIsItself() {
        opensAChild(LINK, PEER);
        reports(LINK, under(ME, PEER, 1));
        reports(LINK, under(PEER, FAR, 1), under(FAR, ME, 1));
        assertThat(inside().isInSubtree(PEER)).isTrue();
        assertThat(inside().isInSubtree(FAR)).isTrue();
    }

    @Test
    void believesNoLateWordAboutWhoIsBelowAMemberThatHasMoved() {
        opensAChild(LINK, PEER);
        opensAChild(OTHER_LINK, OTHER);
        reports(LINK, under(ME, PEER, 1), under(PEER, FAR, 1));
        reports(OTHER_LINK, under(ME, OTHER, 1), under(OTHER, FAR, 2));
        NodeId farther = new NodeId("farther", 1, "farther:1");
        reports(LINK, under(FAR, farther, 1));
        assertThat(inside().isInSubtree(farther)).isFalse();
        reports(OTHER_LINK, under(FAR, farther, 2));
        assertThat(inside().isInSubtree(farther)).isTrue();
    }

    @Test
    void waitsForThoseThatAMemberHasLostBeforeItReturnsThoughItWasThoughtToBeGone() {
        NodeId farther = new NodeId("farther", 1, "farther:1");
        core.rootChanged(++now, true);
        opensAChild(LINK, PEER);
        reports(LINK, under(ME, PEER, 1), under(PEER, OTHER, 1), under(OTHER, FAR, 1), under(FAR, farther, 1));
        core.linkClosed(++now, LINK, true);
        opensAChild(OTHER_LINK, PEER);
        reports(OTHER_LINK, under(ME, PEER, 2), under(PEER, OTHER, 1));
        assertThat(inside().isInSubtree(farther)).isTrue();
        now += 3 * SECOND;
        core.tick(++now);
        assertThat(inside().isInSubtree(OTHER)).isTrue();
        assertThat(inside().isInSubtree(farther)).isFalse();
    }

    @Test
    void takesBackWhereAMemberWasBeforeAMoveThatNobodyAboveHeardOf() {
        core.linkOpened(++now, PARENT_LINK, FAR, LinkRole.PARENT);
        opensAChild(LINK, PEER);
        opensAChild(OTHER_LINK, OTHER);
        reports(LINK, under(ME, PEER, 1));
        reports(OTHER_LINK, under(ME, OTHER, 1));
        now += SECOND;
        core.tick(++now);
        // Within the interval of reports the one moves below the other, and both leave with it.
        List<LiveEffect> effects = new ArrayList<>(reports(OTHER_LINK, under(OTHER, PEER, 2)));
        effects.addAll(core.linkClosed(++now, OTHER_LINK, false));
        effects.addAll(core.linkClosed(++now, LINK, false));
        assertThat(only(LiveFrame.Report.class, effects)).isEmpty();
        now += SECOND;
        assertThat(only(LiveFrame.Report.class, core.tick(++now)))
                .flatExtracting(LiveFrame.Report::memberRecords)
                .containsExactlyInAnyOrder(ended(OTHER, 1), ended(PEER, 2));
    }

    @Test
    void namesThoseThatWereTooSlowToEveryParentAnew() {
        Departed slow = new Departed(FAR, Optional.of(STREAM), Departed.Cause.DEMOTED);
        following();
        opensAChild(OTHER_LINK, OTHER);
        LiveMembershipRecord child = under(ME, OTHER, 1);
        says(OTHER_LINK, new LiveFrame.Report(1, List.of(child), List.of(), List.of(), List.of(slow)));
        now += SECOND;
        core.tick(++now);
        List<LiveEffect> effects = core.linkOpened(++now, PARENT_LINK, FAR, LinkRole.PARENT);
        assertThat(only(LiveFrame.Report.class, effects))
                .flatExtracting(LiveFrame.Report::departed)
                .containsExactly(slow);
    }

    @Test
    void namesThoseThatWereTooSlowWhileItWasRootToItsParent() {
        Departed slow = new Departed(FAR, Optional.of(STREAM), Departed.Cause.DEMOTED);
        core.rootChanged(++now, true);
        opensAChild(OTHER_LINK, OTHER);
        says(OTHER_LINK, new LiveFrame.Report(1, List.of(under(ME, OTHER, 1)), List.of(), List.of(), List.of(slow)));
        List<LiveEffect> effects = core.linkOpened(++now, PARENT_LINK, FAR, LinkRole.PARENT);
        assertThat(only(LiveFrame.Report.class, effects))
                .flatExtracting(LiveFrame.Report::departed)
                .containsExactly(slow);
    }

    @Test
    void takesNoWishBackBeforeItIsAnswered() {
        following();
        now += SECOND;
        assertThat(audiencesIn(core.unsubscribed(++now, SUBSCRIPTION))).isEmpty();
        now += SECOND;
        assertThat(audiencesIn(says(new LiveFrame.TopicSynced(TOPIC))))
                .containsExactly(new SubscriberCount(TOPIC, 0, false));
    }

    @Test
    void wishesAnewForATopicThatIsWantedAgainBeforeTheWishWasTakenBack() {
        core.linkOpened(++now, LINK, PEER, LinkRole.PARENT);
        core.subscribed(++now, SUBSCRIPTION, TOPIC, StartAt.EARLIEST, SlowPolicy.DEMOTE, _ -> false);
        now += SECOND;
        core.tick(++now);
        says(new LiveFrame.TopicSynced(TOPIC));
        core.unsubscribed(++now, SUBSCRIPTION);
        core.subscribed(++now, SUBSCRIPTION + 1, TOPIC, StartAt.EARLIEST, SlowPolicy.DEMOTE, _ -> false);
        now += SECOND;
        assertThat(audiencesIn(core.tick(++now)))
                .containsExactly(new SubscriberCount(TOPIC, 0, false), new SubscriberCount(TOPIC, 1, false));
        assertThat(only(LiveEffect.SubscriptionReady.class, says(new LiveFrame.TopicSynced(TOPIC))))
                .containsExactly(new LiveEffect.SubscriptionReady(SUBSCRIPTION + 1));
    }

    @Test
    void answersAWishForATopicForWhichItHasNoRoom() {
        core = withSettings("banyan.live.topic-limit = 1");
        core.subscribed(++now, SUBSCRIPTION, TOPIC, StartAt.EARLIEST, SlowPolicy.DEMOTE, _ -> false);
        opensAChild(LINK, PEER);
        assertThat(only(LiveFrame.TopicSynced.class, reports(LINK, new SubscriberCount("another", 1, false))))
                .containsExactly(new LiveFrame.TopicSynced("another"));
    }

    @Test
    void tellsOfAFloorAsFarAsItsParentHasSaidThoughAChildKnowsOfMore() {
        following();
        opensAChild(OTHER_LINK, OTHER);
        says(OTHER_LINK, new LiveFrame.StreamAnnounced(1, STREAM, StreamPosition.START, LAST, 3000, 2000, false));
        now += SECOND;
        Floor said = new Floor(1, 1000, false, 2);
        List<LiveEffect> effects = says(new LiveFrame.Floors(new RootTerm(PEER, 1), List.of(said)));
        assertThat(only(LiveFrame.Floors.class, effects))
                .flatExtracting(LiveFrame.Floors::floors)
                .containsExactly(said);
    }

    private static List<SubscriberCount> audiencesIn(List<LiveEffect> effects) {
        return only(LiveFrame.Report.class, effects).stream()
                .flatMap(report -> report.topics().stream())
                .toList();
    }

    @Test
    void grantsAgainToOneThatSaysWhatItHasInsteadOfSendingIt() {
        holdingAThousandBytes();
        List<LiveEffect> effects =
                says(new LiveFrame.Positions(List.of(new HeldRange(1, new StreamPosition(1, 1000), 3000))));
        assertThat(only(LiveFrame.Grant.class, effects)).singleElement().returns(1000L, LiveFrame.Grant::from);
    }

    @Test
    void takesWhatANewParentWasGrantedAheadThoughTheStreamIsOverMeanwhile() {
        following();
        long have = 0;
        for (int i = 1; i <= 5; i++) {
            // The more is used, the more is granted.
            int bytes = (int) (statusOf(STREAM).creditEnd() - have);
            sends(1, have, bytes);
            have += bytes;
            appended(STREAM, new StreamPosition(i, have), StreamPosition.UNKNOWN);
            core.creditGranted(++now, SUBSCRIPTION, have + (1 << 20));
        }
        long until = only(LiveFrame.GrantAhead.class, changesTheParent()).get(0).until();
        StreamPosition end = new StreamPosition(5, have);
        says(PARENT_LINK, new LiveFrame.Ended(STREAM, end, EndCause.LOST));
        says(PARENT_LINK, new LiveFrame.Forget(STREAM, EndCause.LOST));
        LiveFrame told = new LiveFrame.StreamAnnounced(1, STREAM, StreamPosition.START, end, until, 0, false);
        says(PARENT_LINK, told);
        sends(PARENT_LINK, 1, have, (int) (until - have));
        assertThat(core.resourceUsage().totals().protocolErrors()).isZero();
    }

    @Test
    void keepsRoomForWhatANewParentWasGrantedAheadThoughTheUpstreamIsLost() {
        holdingAThousandBytes();
        long until = only(LiveFrame.GrantAhead.class, changesTheParent()).get(0).until();
        opensAChild(OTHER_LINK, OTHER);
        says(OTHER_LINK, new LiveFrame.StreamAnnounced(1, STREAM, StreamPosition.START, LAST, 3000, 0, false));
        core.linkClosed(++now, OTHER_LINK, true);
        assertThat(statusOf(STREAM).creditEnd()).isEqualTo(until);
    }

    @Test
    void keepsTheLogUntilANewParentThatWasGrantedAheadHasAnswered() {
        holdingAThousandBytes();
        changesTheParent();
        assertThat(only(LiveEffect.DiscardLog.class, core.unsubscribed(++now, SUBSCRIPTION)))
                .isEmpty();
        LiveFrame told = new LiveFrame.StreamAnnounced(1, STREAM, StreamPosition.START, LAST, 3000, 0, true);
        List<LiveEffect> effects = says(PARENT_LINK, told);
        assertThat(only(LiveFrame.Revoke.class, effects)).hasSize(1);
        assertThat(only(LiveEffect.DiscardLog.class, effects)).hasSize(1);
    }

    @Test
    void givesToOthersWhatItTakesBackFromAStreamThatDoesNotUseIt() {
        usingMostOfLittleMemory();
        StreamId other = new StreamId(TOPIC, PEER, 2);
        says(new LiveFrame.StreamAnnounced(2, other, StreamPosition.START, StreamPosition.START, 0, 0, true));
        long before = statusOf(other).creditEnd();
        now += SECOND;
        core.tick(++now);
        assertThat(statusOf(other).creditEnd()).isGreaterThan(before);
    }

    @Test
    void takesNothingBackOfWhatANewParentWasGrantedAhead() {
        usingMostOfLittleMemory();
        long until = only(LiveFrame.GrantAhead.class, changesTheParent()).get(0).until();
        opensAChild(OTHER_LINK, OTHER);
        says(OTHER_LINK, new LiveFrame.StreamAnnounced(1, STREAM, StreamPosition.START, LAST, 1 << 20, 0, false));
        core.publisherOpened(++now, new StreamId(TOPIC, ME, 1));
        now += SECOND;
        core.tick(++now);
        assertThat(statusOf(STREAM).creditEnd()).isEqualTo(until);
    }

    private void usingMostOfLittleMemory() {
        core = withSettings("banyan.live { window = 64 KiB, frozen-window = 64 KiB, minimum-window = 4 KiB,"
                + " replay = 0, memory = 32 KiB, stream-limit = 2 }");
        following();
        sends(1, 0, 16 << 10);
        appended(STREAM, new StreamPosition(1, 16 << 10), StreamPosition.UNKNOWN);
    }

    private StreamStatus statusOf(StreamId stream) {
        return Objects.requireNonNull(inside().status(stream));
    }

    @Test
    void speaksAsAnotherEachTimeItBecomesRoot() {
        core.publisherOpened(++now, new StreamId(TOPIC, ME, 1));
        opensAChild(LINK, PEER);
        reports(LINK, new SubscriberCount(TOPIC, 1, false));
        RootTerm first = termAfterOneAsChild();
        assertThat(first.root()).isEqualTo(ME);
        assertThat(termAfterOneAsChild()).isNotEqualTo(first);
    }

    /** As root, after it has been the child of another tree. */
    private RootTerm termAfterOneAsChild() {
        core.rootChanged(++now, false);
        core.linkOpened(++now, OTHER_LINK, OTHER, LinkRole.PARENT);
        says(OTHER_LINK, new LiveFrame.Floors(new RootTerm(FAR, 1), List.of()));
        core.linkClosed(++now, OTHER_LINK, false);
        List<LiveFrame.Floors> floors = only(LiveFrame.Floors.class, core.rootChanged(++now, true));
        return floors.get(0).term();
    }

    @Test
    void refusesAndTellsWhenThereIsNoRoomForAnotherStream() {
        following();
        List<LiveEffect> effects = List.of();
        for (int i = 2; i <= 4097; i++) {
            effects = says(new LiveFrame.StreamAnnounced(
                    i, new StreamId(TOPIC, PEER, i), StreamPosition.START, StreamPosition.START, 0, 0, true));
        }
        assertThat(only(LiveEffect.LimitReached.class, effects))
                .singleElement()
                .satisfies(refused -> assertThat(refused.setting()).isEqualTo("stream-limit"));
        assertThat(only(LiveFrame.Ignored.class, effects)).containsExactly(new LiveFrame.Ignored(4097));
    }

    @Test
    void tellsAStreamAgainAfterAWhileToWhoHadNoRoomForIt() {
        core.linkOpened(++now, LINK, PEER, LinkRole.PARENT);
        core.publisherOpened(++now, new StreamId(TOPIC, ME, 1));
        says(new LiveFrame.Ignored(1));
        assertThat(only(LiveFrame.StreamAnnounced.class, says(new LiveFrame.Ignored(2))))
                .isEmpty();
        now += 10 * SECOND;
        assertThat(only(LiveFrame.StreamAnnounced.class, core.tick(++now)))
                .extracting(LiveFrame.StreamAnnounced::alias)
                .containsExactly(3);
    }

    @Test
    void givesAPublisherRoomAndAReceiptWhenItIsAlone() {
        StreamId own = new StreamId(TOPIC, ME, 1);
        core.rootChanged(++now, true);
        List<LiveEffect> opened = core.publisherOpened(++now, own);
        assertThat(only(LiveEffect.RaisePublishLimit.class, opened)).isNotEmpty();
        publishes(own, new StreamPosition(1, 100), 100);
        core.receiptRequested(++now, own, 1, 100);
        now += 3_000_000_000L;
        assertThat(only(LiveEffect.ReceiptReady.class, core.tick(++now)))
                .singleElement()
                .satisfies(receipt -> assertThat(receipt.number()).isEqualTo(1));
    }

    @Test
    void whoWasTooSlowIsNotWaitedForWhenItsLinkIsLost() {
        StreamId own = new StreamId(TOPIC, ME, 1);
        opensAChild(LINK, PEER);
        core.rootChanged(++now, true);
        now += 3 * SECOND;
        reports(LINK, under(ME, PEER, 1));
        reports(LINK, new SubscriberCount(TOPIC, 1, false));
        long end = 0;
        long number = 0;
        List<LiveEffect> effects = core.publisherOpened(++now, own);
        for (long room = room(effects, end); room > end; room = room(effects, end)) {
            effects = publishes(own, new StreamPosition(++number, room), (int) (room - end));
            end = room;
        }
        now += 2 * SECOND;
        assertThat(only(LiveEffect.NeighbourDemoted.class, core.tick(++now))).hasSize(1);

        core.linkClosed(++now, LINK, false);
        publishes(own, new StreamPosition(++number, end + 100), 100);
        core.receiptRequested(++now, own, number, end + 100);
        now += SECOND / 10;
        assertThat(only(LiveEffect.ReceiptReady.class, core.tick(++now)))
                .extracting(LiveEffect.ReceiptReady::number)
                .containsExactly(number);
    }

    private static long room(List<LiveEffect> effects, long otherwise) {
        return only(LiveEffect.RaisePublishLimit.class, effects).stream()
                .mapToLong(LiveEffect.RaisePublishLimit::until)
                .max()
                .orElse(otherwise);
    }
}
