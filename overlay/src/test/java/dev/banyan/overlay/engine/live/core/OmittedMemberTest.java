package dev.banyan.overlay.engine.live.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every receipt names the members that its watermark did not wait for. */
class OmittedMemberTest extends OneNode {
    private static final StreamId OWN = new StreamId(TOPIC, ME, 1);
    private static final NodeId ROOT = new NodeId("root", 1, "root:1");
    private static final long MILLI = 1_000_000;

    private final List<LiveEffect> effects = new ArrayList<>();
    private StreamPosition end = StreamPosition.START;

    private static Departed slow(NodeId member, StreamId stream) {
        return new Departed(member, Optional.of(stream), Departed.Cause.DEMOTED);
    }

    private void waits(int seconds) {
        for (int i = 0; i < seconds; i++) {
            now += SECOND;
            effects.addAll(core.tick(now));
        }
    }

    private void publishesAwaited(int bytes) {
        end = new StreamPosition(end.number() + 1, end.offset() + bytes);
        effects.addAll(publishes(OWN, end, bytes));
        effects.addAll(core.receiptRequested(++now, OWN, end.number(), end.offset()));
    }

    private List<Departed> namedInTheNextReceipt() {
        effects.clear();
        publishesAwaited(10);
        waits(1);
        List<LiveEffect.ReceiptReady> receipts = only(LiveEffect.ReceiptReady.class, effects);
        assertThat(receipts).hasSize(1);
        return receipts.get(0).departed();
    }

    private void subscribes(int link, NodeId child, String key) {
        opensAChild(link, child);
        reports(link, under(ME, child, 1));
        reports(link, new SubscriberCount(key, 1, false));
        says(link, new LiveFrame.StreamAnnounced(1, OWN, StreamPosition.START, StreamPosition.START, 0, 0, false));
    }

    private void reportsExtent(int link, long least, int demoted, Departed... named) {
        List<Extent> extents = List.of(new Extent(1, least, end, false, demoted));
        effects.addAll(says(link, new LiveFrame.Report(0, List.of(), List.of(), extents, List.of(named))));
    }

    /** This node publishes until it has demoted its only child. */
    private void childStalls(String key) {
        core.publisherOpened(++now, OWN);
        subscribes(LINK, PEER, key);
        reportsExtent(LINK, 0, 0);
        for (int i = 0; i < 100 && core.resourceUsage().totals().demotions() == 0; i++) {
            long room = Objects.requireNonNull(inside().status(OWN)).creditEnd() - end.offset();
            if (room > 0) {
                publishesAwaited((int) room);
            } else {
                waits(1);
            }
        }
        waits(5);
        assertThat(only(LiveEffect.NeighbourDemoted.class, effects)).hasSize(1);
    }

    private List<Integer> linksToldOfDepartures() {
        return only(LiveEffect.SendFrame.class, effects).stream()
                .filter(send -> send.frame() instanceof LiveFrame.Evicted)
                .map(LiveEffect.SendFrame::link)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMemberThatRefusesThePublisherIsNamedAndNotCounted(boolean closesAtOnce) {
        core.rootChanged(++now, true);
        core.subscribed(++now, 1, TOPIC, new StartAt(1), SlowPolicy.BLOCK, stream -> true);
        core.creditGranted(++now, 1, 1000);
        core.publisherOpened(++now, OWN);
        waits(30);

        publishesAwaited(10);
        if (closesAtOnce) {
            effects.addAll(core.publisherClosed(++now, OWN));
        }
        waits(1);

        assertThat(only(LiveEffect.ReceiptReady.class, effects))
                .containsExactly(new LiveEffect.ReceiptReady(OWN, 1, 0, List.of(slow(ME, OWN)), true, false));
    }

    @Test
    void aStalledChildIsNamedUntilItHasCaughtUp() {
        core.rootChanged(++now, true);
        childStalls(TOPIC);
        assertThat(namedInTheNextReceipt()).containsExactly(slow(PEER, OWN));
        assertThat(namedInTheNextReceipt()).containsExactly(slow(PEER, OWN));

        reportsExtent(LINK, end.offset(), 0);
        effects.clear();
        publishesAwaited(10);
        reportsExtent(LINK, end.offset(), 0);
        waits(1);

        assertThat(only(LiveEffect.ReceiptReady.class, effects))
                .containsExactly(new LiveEffect.ReceiptReady(OWN, end.number(), 1, List.of(), true, false));
    }

    @Test
    void aStalledChildIsNamedAgainWhenItSubscribesAgain() {
        core.rootChanged(++now, true);
        childStalls(TOPIC);
        reports(LINK, new SubscriberCount(TOPIC, 0, false));
        assertThat(namedInTheNextReceipt()).isEmpty();

        reports(LINK, new SubscriberCount(TOPIC, 1, false));
        assertThat(namedInTheNextReceipt()).containsExactly(slow(PEER, OWN));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStalledChildIsNamedAndNotCountedHoweverItSubscribes(boolean pattern) {
        core.rootChanged(++now, true);
        childStalls(pattern ? new TopicFilter(">").key() : TOPIC);

        assertThat(namedInTheNextReceipt()).containsExactly(slow(PEER, OWN));
        assertThat(only(LiveEffect.ReceiptReady.class, effects).get(0).members())
                .isZero();
    }

    @Test
    void aRelayReportsAStalledChildThatKnowsOnlyAPattern() {
        core.linkOpened(++now, PARENT_LINK, ROOT, LinkRole.PARENT);
        childStalls(new TopicFilter(">").key());

        assertThat(only(LiveFrame.Report.class, effects))
                .flatExtracting(LiveFrame.Report::extents)
                .extracting(Extent::demotedMembers)
                .endsWith(1);
    }

    @Test
    void aMemberThatARelayOmitsIsNamedWithoutFurtherReports() {
        core.rootChanged(++now, true);
        core.publisherOpened(++now, OWN);
        subscribes(LINK, PEER, TOPIC);
        reports(LINK, under(PEER, FAR, 1));
        reportsExtent(LINK, Extent.NOBODY, 1, slow(FAR, OWN));
        waits(5);

        assertThat(namedInTheNextReceipt()).containsExactly(slow(FAR, OWN));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMemberThatLeavesIsNamedOnlyIfItSubscribed(boolean hasSubscribed) {
        int leaving = 5;
        core.rootChanged(++now, true);
        core.publisherOpened(++now, OWN);
        subscribes(LINK, PEER, TOPIC);
        opensAChild(leaving, OTHER);
        reports(leaving, under(ME, OTHER, 1));
        reports(leaving, new SubscriberCount(hasSubscribed ? TOPIC : "unrelated", 1, false));
        waits(5);

        publishesAwaited(10);
        effects.addAll(core.linkClosed(++now, leaving, true));
        waits(1);
        reportsExtent(LINK, end.offset(), 0);
        waits(1);

        assertThat(only(LiveEffect.ReceiptReady.class, effects))
                .singleElement()
                .satisfies(receipt -> assertThat(receipt.departed()).hasSize(hasSubscribed ? 1 : 0));
    }

    @Test
    void aWatermarkFromAFormerParentBringsItsSubscriberCount() {
        core.linkOpened(++now, PARENT_LINK, ROOT, LinkRole.PARENT);
        core.publisherOpened(++now, OWN);
        says(
                PARENT_LINK,
                new LiveFrame.StreamAnnounced(1, OWN, StreamPosition.START, StreamPosition.START, 0, 0, false));
        publishesAwaited(10);
        core.linkOpened(++now, LINK, PEER, LinkRole.PARENT);

        effects.addAll(says(
                PARENT_LINK,
                new LiveFrame.Floors(new RootTerm(ROOT, 1), List.of(new Floor(1, end.offset(), false, 2)))));

        assertThat(only(LiveEffect.ReceiptReady.class, effects))
                .extracting(LiveEffect.ReceiptReady::members)
                .containsExactly(2);
    }

    @Test
    void thousandsOfReceiptsCauseNoFurtherDemotionsOrBroadcasts() {
        core.rootChanged(++now, true);
        childStalls(TOPIC);
        LiveStats before = core.resourceUsage().totals();
        effects.clear();

        for (int i = 0; i < 5000; i++) {
            now += MILLI / 5;
            publishesAwaited(10);
        }
        waits(1);

        assertThat(only(LiveEffect.ReceiptReady.class, effects))
                .hasSize(5000)
                .allMatch(receipt -> receipt.departed().equals(List.of(slow(PEER, OWN))));
        assertThat(linksToldOfDepartures()).isEmpty();
        assertThat(only(LiveEffect.NeighbourDemoted.class, effects)).isEmpty();
        assertThat(core.resourceUsage().totals()).isEqualTo(before);
    }

    private void hasAPublishingAndAnotherChild() {
        opensAChild(LINK, PEER);
        reports(LINK, under(ME, PEER, 1));
        says(new LiveFrame.StreamAnnounced(1, STREAM, StreamPosition.START, StreamPosition.START, 0, 0, true));
        opensAChild(OTHER_LINK, OTHER);
        reports(OTHER_LINK, under(ME, OTHER, 1));
    }

    @Test
    void theRootRepeatsANameOncePerWatermarkTowardsThePublisher() {
        core.rootChanged(++now, true);
        hasAPublishingAndAnotherChild();
        reports(OTHER_LINK, new SubscriberCount(TOPIC, 1, false));
        says(
                OTHER_LINK,
                new LiveFrame.StreamAnnounced(1, STREAM, StreamPosition.START, StreamPosition.START, 0, 0, false));
        reportsExtent(OTHER_LINK, Extent.NOBODY, 1, slow(OTHER, STREAM));
        waits(5);
        effects.clear();

        for (int i = 1; i <= 5000; i++) {
            now += MILLI / 5;
            List<Extent> extents = List.of(new Extent(1, 10L * i, new StreamPosition(i, 10L * i), true, 0));
            effects.addAll(says(new LiveFrame.Awaited(1, 10L * i)));
            effects.addAll(says(new LiveFrame.Report(0, List.of(), List.of(), extents, List.of())));
        }

        assertThat(linksToldOfDepartures()).containsOnly(LINK).hasSizeBetween(100, 201);
    }

    @Test
    void aRelayPassesARepeatedNameOnlyTowardsThePublisherAndRemembersItOnce() {
        core.linkOpened(++now, PARENT_LINK, ROOT, LinkRole.PARENT);
        hasAPublishingAndAnotherChild();
        Departed struck = new Departed(FAR, Optional.empty(), Departed.Cause.STRUCK);
        says(PARENT_LINK, new LiveFrame.Evicted(List.of(struck, struck, slow(OTHER, STREAM))));

        for (int i = 0; i < 300; i++) {
            effects.addAll(says(PARENT_LINK, new LiveFrame.Evicted(List.of(slow(OTHER, STREAM)))));
        }

        assertThat(linksToldOfDepartures()).hasSize(300).containsOnly(LINK);
        assertThat(only(LiveFrame.Evicted.class, core.linkOpened(++now, 4, FAR, LinkRole.CHILD)))
                .containsExactly(new LiveFrame.Evicted(List.of(struck, struck, slow(OTHER, STREAM))));
    }
}
