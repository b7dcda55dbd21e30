package dev.banyan.overlay.engine.bulk.transfer;

import static dev.banyan.overlay.engine.bulk.transfer.CoreProbe.DOWN;
import static dev.banyan.overlay.engine.bulk.transfer.CoreProbe.OTHER;
import static dev.banyan.overlay.engine.bulk.transfer.CoreProbe.UP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StripedCoreTest {
    private static final Bitmap ALL = Bitmap.all(300);
    private static final Bitmap NONE = Bitmap.none(300);
    private static final int THIRD = 7;
    private static final long PATIENCE_MILLIS =
            Fixtures.settings().planPatience().toMillis();

    private final CoreProbe node = CoreProbe.striped(2, Fixtures.settings());

    private CoreProbe openBoth() {
        node.open(UP, "p", LinkRole.PARENT, NONE);
        return node.open(OTHER, "x", LinkRole.PARENT, NONE);
    }

    @Test
    void waitsForThePlanAndThenTakesAllFromTheNeighbourItLearntFrom() {
        node.openParent(ALL);
        assertThat(node.upstreamLink(0)).isEmpty();
        node.after(PATIENCE_MILLIS - 1);
        assertThat(node.upstreamLink(0)).isEmpty();
        node.after(1);
        assertThat(node.frames(UP, BulkFrame.Upstream.class))
                .containsExactly(new BulkFrame.Upstream(new StripeSet(2, 0b11)));
    }

    @Test
    void inALargeGroupALatePlanDoesNotMakeTheSourceSendAnotherCopy() {
        CoreProbe neighbour = CoreProbe.oneOf(1000, 2).open(UP, "s", LinkRole.PARENT, ALL);
        neighbour.after(20 * PATIENCE_MILLIS).planned("s", "x").after(20 * PATIENCE_MILLIS);
        assertThat(neighbour.upstreamLink(0)).as("planned").hasValue(UP);
        assertThat(neighbour.upstreamLink(1)).as("the planned link is late").isEmpty();
    }

    @Test
    void inALargeGroupTheSourceReplacesOnlyAStripeThatHasStalledForLong() {
        CoreProbe neighbour =
                CoreProbe.oneOf(1000, 2).open(UP, "s", LinkRole.PARENT, ALL).pages(UP);
        neighbour.open(OTHER, "x", LinkRole.PARENT, ALL).planned("s", "x");
        neighbour.after(100).take(OTHER, 1).after(29 * PATIENCE_MILLIS);
        assertThat(neighbour.upstreamLink(1)).hasValue(OTHER);
        assertThat(neighbour.frames(UP, BulkFrame.Request.class)).isEmpty();
        assertThat(neighbour.core.nextWakeNanos()).isLessThanOrEqualTo((100 + 30 * PATIENCE_MILLIS) * Fixtures.MILLI);
        assertThat(neighbour.after(PATIENCE_MILLIS).upstreamLink(1)).hasValue(UP);
    }

    @Test
    void asksForATickWhenItsPatienceEnds() {
        node.openParent(ALL);
        assertThat(node.core.nextWakeNanos()).isEqualTo(PATIENCE_MILLIS * Fixtures.MILLI);
    }

    @Test
    void takesEachStripeFromWhomThePlanNamesAndSharesItsWindowOut() {
        openBoth();
        node.planned("p", "x");
        assertThat(node.frames(UP, BulkFrame.Upstream.class))
                .containsExactly(new BulkFrame.Upstream(new StripeSet(2, 0b01)));
        assertThat(node.frames(OTHER, BulkFrame.Upstream.class))
                .containsExactly(new BulkFrame.Upstream(new StripeSet(2, 0b10)));
        assertThat(node.frames(UP, BulkFrame.Grant.class)).containsExactly(new BulkFrame.Grant(6 << 20));
        assertThat(node.frames(OTHER, BulkFrame.Grant.class)).containsExactly(new BulkFrame.Grant(6 << 20));
    }

    @Test
    void aStripeThatHasNotBegunMayBeAsSlowAsTheOthers() {
        node.open(UP, "p", LinkRole.PARENT, ALL).open(OTHER, "x", LinkRole.PARENT, ALL);
        node.open(THIRD, "y", LinkRole.CHILD, ALL).planned("p", "x").pages(UP);
        node.after(400).take(UP, 0).after(799);
        assertThat(node.upstreamLink(1)).as("three gaps of 400 ms").hasValue(OTHER);
        node.after(1);
        assertThat(node.upstreamLink(1)).hasValue(THIRD);
    }

    @Test
    void waitsForTheLinkThatThePlanWants() {
        node.openParent(ALL).planned("p", "x");
        assertThat(node.upstreamLink(0)).hasValue(UP);
        assertThat(node.upstreamLink(1)).isEmpty();
        node.open(OTHER, "x", LinkRole.PARENT, NONE);
        assertThat(node.upstreamLink(1)).hasValue(OTHER);
    }

    @Test
    void aLinkThatComesLateStillGetsItsStripe() {
        node.openParent(ALL).planned("p", "x").after(PATIENCE_MILLIS);
        assertThat(node.upstreamLink(1)).hasValue(UP);
        node.open(OTHER, "x", LinkRole.PARENT, NONE);
        assertThat(node.upstreamLink(1)).hasValue(OTHER);
        assertThat(node.frames(UP, BulkFrame.Upstream.class))
                .containsExactly(new BulkFrame.Upstream(new StripeSet(2, 0b01)));
    }

    @Test
    void whoFollowsThePlanAndHasNothingYetIsGivenMoreTimeThanWhoHoldsBack() {
        openBoth();
        node.open(THIRD, "y", LinkRole.CHILD, ALL).planned("p", "x");
        long idleMillis = Fixtures.settings().upstreamIdle().toMillis();
        node.pages(UP).take(OTHER, 1).after(idleMillis);
        assertThat(node.upstreamLink(0)).hasValue(UP);
        node.after(PATIENCE_MILLIS - idleMillis);
        assertThat(node.upstreamLink(0)).hasValue(THIRD);
    }

    @Test
    void whoHasNoChunkAtAllWaitsLongerSinceTheWayToItMayBeLong() {
        openBoth();
        node.open(THIRD, "y", LinkRole.CHILD, ALL).planned("p", "p");
        node.after(Fixtures.settings().upstreamIdle().toMillis()).after(2 * PATIENCE_MILLIS);
        assertThat(node.upstreamLink(0)).hasValue(UP);
        assertThat(node.core.nextWakeNanos()).isEqualTo(3 * PATIENCE_MILLIS * Fixtures.MILLI);
        node.after(PATIENCE_MILLIS);
        assertThat(node.upstreamLink(0)).hasValue(THIRD);
    }

    @Test
    void theSourceIsTheLastToTakeTheStripeOfALostParentFrom() {
        openBoth();
        node.planned("p", "x");
        node.open(DOWN, "s", LinkRole.PARENT, ALL)
                .open(THIRD, "y", LinkRole.CHILD, ALL)
                .after(PATIENCE_MILLIS / 4);
        node.linkClosed(OTHER);
        node.after(PATIENCE_MILLIS);
        assertThat(node.upstreamLink(1)).hasValue(THIRD);
    }

    @Test
    void pushesOnlyTheStripesThatAreTakenFromIt() {
        node.openParent(NONE).planned("p", "p").pages(UP);
        node.linkOpened(DOWN, Fixtures.node("c"), LinkRole.CHILD);
        node.frame(DOWN, new BulkFrame.HaveMap(NONE, Bitmap.none(CoreProbe.PAGES), false));
        node.frame(DOWN, new BulkFrame.Upstream(new StripeSet(2, 0b10)));
        node.frame(DOWN, new BulkFrame.Grant(1 << 28));
        node.take(UP, 4);
        assertThat(node.chunk(UP, 5).verified(5).sentChunks(DOWN)).containsExactly(5);
        node.frame(DOWN, new BulkFrame.Upstream(new StripeSet(2, 0b11)));
        assertThat(node.sentChunks(DOWN)).containsExactly(4);
    }

    @Test
    void tellsOfStripesThatItDoesNotPushAndJoinsWhatLiesSideBySide() {
        node.openParent(NONE).planned("p", "p").pages(UP);
        node.linkOpened(DOWN, Fixtures.node("c"), LinkRole.CHILD);
        node.frame(DOWN, new BulkFrame.HaveMap(NONE, Bitmap.none(CoreProbe.PAGES), false));
        node.frame(DOWN, new BulkFrame.Upstream(new StripeSet(2, 0b10)));
        IntStream.range(0, 6).forEach(index -> node.take(UP, index));
        node.after(TransferSettings.HAVE_INTERVAL.toMillis());
        assertThat(node.frames(DOWN, BulkFrame.Have.class)).containsExactly(new BulkFrame.Have(0, 5));
    }

    @Test
    void aPlanMayDealTheChunksToAnotherNumberOfStripesAtAnyTime() {
        openBoth();
        node.open(THIRD, "y", LinkRole.PARENT, NONE).planned("p", "x");
        node.planned("x", "y", "p");
        assertThat(node.frames(UP, BulkFrame.Upstream.class))
                .containsExactly(new BulkFrame.Upstream(new StripeSet(3, 0b100)));
        assertThat(node.frames(OTHER, BulkFrame.Upstream.class))
                .containsExactly(new BulkFrame.Upstream(new StripeSet(3, 0b001)));
        assertThat(node.frames(THIRD, BulkFrame.Upstream.class))
                .containsExactly(new BulkFrame.Upstream(new StripeSet(3, 0b010)));
        node.planned("p");
        assertThat(node.frames(UP, BulkFrame.Upstream.class))
                .containsExactly(new BulkFrame.Upstream(new StripeSet(1, 0b1)));
        assertThat(node.frames(OTHER, BulkFrame.Upstream.class))
                .containsExactly(new BulkFrame.Upstream(StripeSet.NONE));
    }

    @Test
    void pushesByTheNumberOfStripesThatThePeerGoesBy() {
        node.openParent(NONE).planned("p", "p").pages(UP);
        node.linkOpened(DOWN, Fixtures.node("c"), LinkRole.CHILD);
        node.frame(DOWN, new BulkFrame.HaveMap(NONE, Bitmap.none(CoreProbe.PAGES), false));
        node.frame(DOWN, new BulkFrame.Upstream(new StripeSet(3, 0b010)));
        node.frame(DOWN, new BulkFrame.Grant(1 << 28));
        for (int index = 0; index < 4; index++) {
            node.take(UP, index);
        }
        assertThat(node.chunk(UP, 4).verified(4).sentChunks(DOWN)).containsExactly(4);
    }

    @Test
    void goesBackToThePlannedParentWhenThatGivesAgain() {
        openBoth();
        node.open(THIRD, "y", LinkRole.CHILD, ALL).planned("p", "x");
        node.pages(UP).take(OTHER, 1).after(PATIENCE_MILLIS);
        assertThat(node.upstreamLink(0)).hasValue(THIRD);
        node.frame(UP, new BulkFrame.Have(0, 299));
        assertThat(node.upstreamLink(0)).as("at once").hasValue(THIRD);
        assertThat(node.core.nextWakeNanos()).isLessThanOrEqualTo(2 * PATIENCE_MILLIS * Fixtures.MILLI);
        node.after(PATIENCE_MILLIS);
        assertThat(node.upstreamLink(0)).hasValue(UP);
    }

    @Test
    void theSourceIsLeftAloneWhenABackupIsLostToo() {
        openBoth();
        node.open(DOWN, "s", LinkRole.PARENT, ALL)
                .open(THIRD, "y", LinkRole.CHILD, ALL)
                .planned("p", "x");
        node.pages(UP).take(OTHER, 1).linkClosed(OTHER).after(PATIENCE_MILLIS);
        assertThat(node.upstreamLink(1)).hasValue(THIRD);
        node.linkClosed(THIRD);
        node.after(2 * PATIENCE_MILLIS - 1);
        assertThat(node.upstreamLink(1)).as("the parent may get it").hasValue(UP);
        node.after(1);
        assertThat(node.upstreamLink(1)).hasValue(DOWN);
    }

    @Test
    void whoIsBehindTakesWhatAnotherHasBeforeItTurnsToTheSourceAsPlanned() {
        openBoth();
        node.open(DOWN, "s", LinkRole.PARENT, ALL).planned("p", "x").pages(UP);
        node.frame(OTHER, new BulkFrame.Have(0, 3)).take(OTHER, 1);
        node.planned("p", "s");
        assertThat(node.upstreamLink(1)).as("x has one more").hasValue(OTHER);
        node.take(OTHER, 3);
        assertThat(node.upstreamLink(1)).hasValue(DOWN);
    }

    @Test
    void whoIsBehindWithoutAnUpstreamTakesWhatAnotherHasToo() {
        openBoth();
        node.open(DOWN, "s", LinkRole.PARENT, ALL).pages(UP).frame(OTHER, new BulkFrame.Have(0, 1));
        node.planned("p", "s");
        assertThat(node.upstreamLink(1)).hasValue(OTHER);
        node.after(Fixtures.settings().upstreamIdle().toMillis());
        assertThat(node.upstreamLink(1)).as("it does not give it").hasValue(DOWN);
    }

    @Test
    void whoIsAheadButSlowIsNotWaitedForLongerThanForAPlan() {
        openBoth();
        node.open(DOWN, "s", LinkRole.PARENT, ALL).planned("p", "x").pages(UP);
        node.frame(OTHER, new BulkFrame.Have(0, 299)).planned("p", "s");
        for (int index = 1; index < 11; index += 2) {
            node.take(OTHER, index).after(PATIENCE_MILLIS / 5 - 1);
        }
        assertThat(node.upstreamLink(1)).hasValue(OTHER);
        node.after(5).take(OTHER, 11);
        assertThat(node.upstreamLink(1)).hasValue(DOWN);
    }

    /** The link of stripe 1, which is taken from the source since the planned one gets nothing, a while after that one has said this. */
    private OptionalInt upstreamOfOneAheadAfter(BulkFrame... plannedSays) {
        openBoth();
        node.open(DOWN, "s", LinkRole.PARENT, ALL).planned("p", "x");
        node.pages(UP).take(OTHER, 1).after(PATIENCE_MILLIS).after(PATIENCE_MILLIS);
        node.take(DOWN, 3)
                .take(DOWN, 5)
                .take(DOWN, 7)
                .take(DOWN, 9)
                .take(DOWN, 11)
                .after(PATIENCE_MILLIS);
        assertThat(node.upstreamLink(1)).as("x gets nothing").hasValue(DOWN);
        node.take(DOWN, 13).take(DOWN, 15).take(DOWN, 17).take(DOWN, 19);
        for (BulkFrame frame : plannedSays) {
            node.frame(OTHER, frame);
        }
        node.after(PATIENCE_MILLIS);
        return node.upstreamLink(1);
    }

    @Test
    void whoIsAheadOfThePlannedParentByTheSourceGoesBackOnceThatOneKeepsUp() {
        assertThat(upstreamOfOneAheadAfter(new BulkFrame.Have(3, 9))).hasValue(OTHER);
    }

    @Test
    void whoIsAheadOfThePlannedParentByTheSourceDoesNotWaitForWhatItPushesThere() {
        BulkFrame takesItToo = new BulkFrame.Upstream(new StripeSet(2, 0b10));
        assertThat(upstreamOfOneAheadAfter(takesItToo, new BulkFrame.Have(3, 9)))
                .hasValue(DOWN);
    }

    @Test
    void whoIsAheadOfThePlannedParentByTheSourceDoesNotGoBackToASlowOne() {
        assertThat(upstreamOfOneAheadAfter(new BulkFrame.Have(3, 3))).hasValue(DOWN);
    }

    @Test
    void doesNotPushAgainWhatIsOnItsWayWhenThePeerRepeatsItsHaveMap() {
        node.openParent(NONE).planned("p", "p").pages(UP).openChild(DOWN, NONE);
        assertThat(node.chunk(UP, 0).verified(0).sentChunks(DOWN)).containsExactly(0);
        node.sendDone(DOWN, 0);
        assertThat(node.frame(DOWN, new BulkFrame.HaveMap(NONE, Bitmap.none(CoreProbe.PAGES), false))
                        .sentChunks(DOWN))
                .isEmpty();
        assertThat(node.frame(DOWN, new BulkFrame.Request(List.of(0))).sentChunks(DOWN))
                .containsExactly(0);
    }

    @Test
    void closesLinksBeyondItsBound() {
        int most = Fixtures.settings().linkLimit();
        for (int link = 1; link <= most; link++) {
            node.linkOpened(link, new NodeId("n" + link, 1, "n:1"), LinkRole.CHILD);
            assertThat(node.closed()).isEmpty();
        }
        node.linkOpened(most + 1, Fixtures.node("late"), LinkRole.CHILD);
        assertThat(node.closed()).singleElement().satisfies(close -> {
            assertThat(close.cause()).isEqualTo(TransferEffect.CloseCause.TOO_MANY_LINKS);
            assertThat(close.reason()).contains("banyan.bulk.link-limit");
        });
    }

    /** One of eight recipients, a neighbour of the source, which has received one chunk of stripe 1 from its planned parent. */
    private static CoreProbe belowARelay() {
        CoreProbe neighbour =
                CoreProbe.oneOf(8, 2).open(UP, "s", LinkRole.PARENT, ALL).pages(UP);
        return neighbour
                .open(OTHER, "x", LinkRole.PARENT, ALL)
                .planned("s", "x")
                .take(OTHER, 1);
    }

    @Test
    void aPlanOrLinkThatABusyMachineDelaysDoesNotMakeTheSourceSendAnotherCopy() {
        CoreProbe neighbour = CoreProbe.oneOf(8, 2).open(UP, "s", LinkRole.PARENT, ALL);

        assertThat(neighbour.after(5 * PATIENCE_MILLIS).upstreamLink(1)).isEmpty();
        assertThat(neighbour.planned("s", "x").after(5 * PATIENCE_MILLIS).upstreamLink(1))
                .isEmpty();
        assertThat(neighbour.after(5 * PATIENCE_MILLIS).upstreamLink(1)).hasValue(UP);
    }

    @Test
    void theSourceReplacesARelayThatAnswersPingsOnlyAfterALongStall() {
        CoreProbe neighbour = belowARelay();

        assertThat(neighbour.after(9 * PATIENCE_MILLIS).upstreamLink(1)).hasValue(OTHER);
        assertThat(neighbour.after(PATIENCE_MILLIS).upstreamLink(1)).hasValue(UP);
    }

    @Test
    void theSourceReplacesASilentRelayOnlyAsItsBackup() {
        CoreProbe neighbour = belowARelay().after(PATIENCE_MILLIS);

        assertThat(neighbour.linkSuspected(OTHER, true).upstreamLink(1)).hasValue(OTHER);
        neighbour.linkClosed(OTHER).planned("s", "s");

        assertThat(neighbour.upstreamLink(1)).hasValue(UP);
    }

    @Test
    void aStripeThatIsQueuedBehindAnotherKeepsItsUpstreamUntilTheLinkIsSilent() {
        pushOnlyStripeZeroForASecond(ALL);
        assertThat(node.after(499).upstreamLink(1)).hasValue(UP);
        assertThat(node.core.nextWakeNanos()).isLessThanOrEqualTo(node.nowNanos + Fixtures.MILLI);

        assertThat(node.after(1).upstreamLink(1)).hasValue(OTHER);
    }

    @Test
    void aStripeThatItsUpstreamLacksMovesAlthoughAnotherStripeArrives() {
        pushOnlyStripeZeroForASecond(
                CoreProbe.map(IntStream.range(0, 150).map(i -> 2 * i).toArray()));

        assertThat(node.upstreamLink(0)).hasValue(UP);
        assertThat(node.upstreamLink(1)).hasValue(OTHER);
    }

    private void pushOnlyStripeZeroForASecond(Bitmap upstreamHas) {
        node.open(UP, "p", LinkRole.PARENT, upstreamHas).open(OTHER, "x", LinkRole.PARENT, ALL);
        node.pages(UP).planned("p", "p");
        for (int index = 0; index < 20; index += 2) {
            node.after(100).take(UP, index);
        }
    }

    @Test
    void aSecondLinkToALateUpstreamDoesNotReplaceTheFirst() {
        CoreProbe neighbour = belowARelay().open(THIRD, "x", LinkRole.CHILD, ALL);

        assertThat(neighbour.after(2 * PATIENCE_MILLIS).upstreamLink(1)).hasValue(OTHER);
    }
}
