package dev.banyan.overlay.engine.live.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Receipts while a child still counts a subscriber that has moved or restarted. */
class MovingSubscriberTest extends OneNode {
    private static final StreamId OWN = new StreamId(TOPIC, ME, 1);

    private final List<LiveEffect> effects = new ArrayList<>();

    private void publishesAsRoot() {
        core.rootChanged(++now, true);
        opensAChild(LINK, PEER);
        opensAChild(OTHER_LINK, OTHER);
        core.publisherOpened(++now, OWN);
        publishes(OWN, LAST, 3000);
        core.receiptRequested(++now, OWN, 3, 3000);
    }

    /** The child reports one subscriber below it, which has all messages. */
    private void acknowledges(int link, NodeId child, NodeId subscriber, long parentNumber) {
        reports(link, under(ME, child, 1), under(child, subscriber, parentNumber));
        reports(link, new SubscriberCount(TOPIC, 1, false));
        says(link, new LiveFrame.StreamAnnounced(1, OWN, StreamPosition.START, LAST, 3000, 0, false));
        says(
                link,
                new LiveFrame.Report(1, List.of(), List.of(), List.of(new Extent(1, 3000, LAST, false, 0)), List.of()));
    }

    private void waits(int seconds) {
        for (int i = 0; i < seconds; i++) {
            now += SECOND;
            effects.addAll(core.tick(now));
        }
    }

    private void firstChildWithdraws(NodeId subscriber) {
        effects.addAll(says(new LiveFrame.Report(
                0,
                List.of(under(PEER, subscriber, 1).asEnded()),
                List.of(new SubscriberCount(TOPIC, 0, false)),
                List.of(),
                List.of())));
        waits(3);
    }

    private void assertOneMemberAcknowledged() {
        assertThat(only(LiveEffect.ReceiptReady.class, effects))
                .extracting(LiveEffect.ReceiptReady::members)
                .containsExactly(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 7, 25})
    void aMemberThatTwoChildrenReportIsCountedOnce(int seconds) {
        publishesAsRoot();
        acknowledges(LINK, PEER, FAR, 1);
        acknowledges(OTHER_LINK, OTHER, FAR, 2);
        waits(seconds);
        firstChildWithdraws(FAR);

        assertOneMemberAcknowledged();
    }

    @Test
    void aFormerParentThatNeverWithdrawsAMemberDelaysTheReceiptWhichNamesIt() {
        publishesAsRoot();
        acknowledges(LINK, PEER, FAR, 1);
        acknowledges(OTHER_LINK, OTHER, FAR, 2);
        waits(31);

        assertOneMemberAcknowledged();
        assertThat(only(LiveEffect.ReceiptReady.class, effects).get(0).departed())
                .extracting(Departed::member)
                .containsExactly(FAR);
    }

    @Test
    void laterReceiptsNameTheMemberUntilItIsWithdrawn() {
        publishesAsRoot();
        acknowledges(LINK, PEER, FAR, 1);
        acknowledges(OTHER_LINK, OTHER, FAR, 2);
        waits(31);
        assertThat(namedInTheReceiptOf(new StreamPosition(4, 4000))).containsExactly(FAR);

        firstChildWithdraws(FAR);
        assertThat(namedInTheReceiptOf(new StreamPosition(5, 5000))).isEmpty();
    }

    private List<NodeId> namedInTheReceiptOf(StreamPosition message) {
        effects.clear();
        publishes(OWN, message, 1000);
        core.receiptRequested(++now, OWN, message.number(), message.offset());
        List<Extent> extents = List.of(new Extent(1, message.offset(), message, false, 0));
        for (int link : List.of(LINK, OTHER_LINK)) {
            effects.addAll(says(link, new LiveFrame.Report(1, List.of(), List.of(), extents, List.of())));
        }
        waits(1);
        assertOneMemberAcknowledged();
        return only(LiveEffect.ReceiptReady.class, effects).get(0).departed().stream()
                .map(Departed::member)
                .toList();
    }

    @Test
    void closingTheFormerParentsLinkReleasesTheReceipt() {
        publishesAsRoot();
        acknowledges(LINK, PEER, FAR, 1);
        acknowledges(OTHER_LINK, OTHER, FAR, 2);
        waits(7);
        effects.addAll(core.linkClosed(++now, LINK, true));
        waits(1);

        assertOneMemberAcknowledged();
    }

    @Test
    void twoLivesOfAMemberAreCountedOnce() {
        publishesAsRoot();
        acknowledges(LINK, PEER, FAR, 1);
        acknowledges(OTHER_LINK, OTHER, new NodeId(FAR.name(), 2, FAR.address()), 1);
        waits(4);
        firstChildWithdraws(FAR);

        assertOneMemberAcknowledged();
    }

    @Test
    void aRootThatItsFormerParentStillReportsIsCountedOnce() {
        core.subscribed(++now, SUBSCRIPTION, TOPIC, StartAt.EARLIEST, SlowPolicy.DEMOTE, _ -> false);
        core.creditGranted(++now, SUBSCRIPTION, 1 << 20);
        publishesAsRoot();
        acknowledges(LINK, PEER, ME, 1);
        waits(4);
        firstChildWithdraws(ME);

        assertOneMemberAcknowledged();
    }

    @Test
    void aRelayReportsNoProgressWhileTwoChildrenReportAMember() {
        core.linkOpened(++now, PARENT_LINK, new NodeId("root", 1, "root:1"), LinkRole.PARENT);
        opensAChild(LINK, PEER);
        opensAChild(OTHER_LINK, OTHER);
        core.publisherOpened(++now, OWN);
        publishes(OWN, LAST, 3000);
        acknowledges(LINK, PEER, FAR, 1);
        acknowledges(OTHER_LINK, OTHER, FAR, 2);
        waits(10);
        assertThat(reportedLeast()).containsOnly(0L);

        firstChildWithdraws(FAR);
        assertThat(reportedLeast()).endsWith(3000L);
    }

    private List<Long> reportedLeast() {
        return only(LiveFrame.Report.class, effects).stream()
                .flatMap(report -> report.extents().stream())
                .map(Extent::lowestOffset)
                .toList();
    }
}
