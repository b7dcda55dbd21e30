package dev.banyan.overlay.engine.bulk.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.plan.RosterMember;
import dev.banyan.overlay.engine.bulk.plan.StripePlan;
import dev.banyan.overlay.engine.bulk.transfer.AccessRate;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.Fixtures;
import dev.banyan.overlay.engine.bulk.transfer.OriginFetch;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** How plans of stripes are made at the root, travel, and are followed. */
class PlanningTest extends OneDirectory {
    private static final NodeId FAR = Fixtures.node("far");
    private static final NodeId SOURCE = Fixtures.node("source");
    private static final TransferHeader STRIPED = Fixtures.header(SOURCE, 1 << 20, 2);
    private static final TransferHeader OWN_STRIPED = Fixtures.header(SELF, 1 << 20, 2);

    PlanningTest() {
        super(Fixtures.directorySettings());
    }

    private List<TransferMessage.Plan> plansTo(NodeId peer) {
        return sentTo(peer, TransferMessage.Plan.class);
    }

    private OneDirectory announced() {
        neighbourUp(PARENT, LinkRole.PARENT);
        neighbourUp(CHILD, LinkRole.CHILD);
        from(
                CHILD,
                new TransferMessage.Announce(
                        STRIPED,
                        false,
                        false,
                        TransferLimit.NONE,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty()));
        return from(
                PARENT,
                new TransferMessage.Announce(
                        STRIPED,
                        false,
                        false,
                        TransferLimit.NONE,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty()));
    }

    private static StripePlan.Seat seat(NodeId node, int... parents) {
        return new StripePlan.Seat(
                node, node.name() + ":7001", IntStream.of(parents).boxed().toList(), Optional.empty());
    }

    private static TransferMessage.Plan plan(long epoch, int first, int count, StripePlan.Seat... seats) {
        return new TransferMessage.Plan(STRIPED.id(), epoch, PARENT, first, count, List.of(seats));
    }

    /** This node gets stripe 0 from its tree parent and stripe 1 from a member far away. */
    private static TransferMessage.Plan fourSeats(long epoch) {
        return plan(epoch, 0, 4, seat(SOURCE, -1, -1), seat(PARENT, 0, 3), seat(SELF, 1, 3), seat(FAR, 1, 0));
    }

    private static List<RosterMember> children(NodeId... nodes) {
        return Stream.of(nodes)
                .map(node -> Fixtures.rosterMember(node, Optional.of(SELF)))
                .toList();
    }

    @Test
    void theRootPlansForItsRosterAndTellsItsNeighbours() {
        neighbourUp(CHILD, LinkRole.CHILD);
        membersAttached(children(CHILD, FAR, SOURCE, PARENT));
        send(OWN_STRIPED);
        assertThat(plansTo(CHILD)).singleElement().satisfies(plan -> {
            assertThat(plan.root()).isEqualTo(SELF);
            assertThat(plan.epoch()).isEqualTo(1);
            assertThat(plan.seatCount()).isEqualTo(5);
            assertThat(plan.seats()).extracting(StripePlan.Seat::node).contains(SELF, CHILD, FAR, SOURCE, PARENT);
        });
    }

    @Test
    void aFileOfOneStripeHasNoPlan() {
        neighbourUp(CHILD, LinkRole.CHILD);
        membersAttached(children(CHILD, FAR));
        send(Fixtures.header(SELF, 1 << 20, 1));
        assertThat(plansTo(CHILD)).isEmpty();
    }

    @Test
    void whoBecomesRootLaterPlansAboveTheEpochItKnows() {
        announced().from(PARENT, fourSeats(7));
        membersAttached(children(CHILD, FAR, SOURCE));
        assertThat(plansTo(CHILD))
                .singleElement()
                .satisfies(plan -> assertThat(plan.epoch()).isEqualTo(8));
    }

    @Test
    void partsOfAPlanThatDifferInItsSizeMakeNone() {
        announced().from(PARENT, plan(1, 0, 2, seat(SOURCE, -1, -1)));
        from(PARENT, plan(1, 1, 1000, seat(SELF, 999, 999)));
        assertThat(effects(CoordinatorEffect.SetPlannedParents.class)).isEmpty();
        from(PARENT, plan(1, 1, 2, seat(SELF, 0, 0)));
        assertThat(effects(CoordinatorEffect.SetPlannedParents.class)).hasSize(1);
    }

    @Test
    void theRootDoesNotPlanMoreOftenThanItsInterval() {
        neighbourUp(CHILD, LinkRole.CHILD);
        membersAttached(children(CHILD, FAR));
        send(OWN_STRIPED);
        membersAttached(children(SOURCE));
        assertThat(plansTo(CHILD)).isEmpty();
        long interval = Fixtures.directorySettings().planInterval().toNanos();
        assertThat(directory.nextWakeNanos()).isLessThanOrEqualTo(interval);
        nowNanos = interval;
        tick();
        assertThat(plansTo(CHILD))
                .singleElement()
                .satisfies(plan -> assertThat(plan.seatCount()).isEqualTo(4));
    }

    @Test
    void aStarvedRootReplacesItsPlanLessOften() {
        directory.setStarved(true);
        neighbourUp(CHILD, LinkRole.CHILD);
        membersAttached(children(CHILD, FAR));
        send(OWN_STRIPED);
        membersAttached(children(SOURCE));
        long interval = Fixtures.directorySettings().planInterval().toNanos();
        nowNanos = 5 * interval;
        tick();
        assertThat(plansTo(CHILD)).isEmpty();
        nowNanos = 6 * interval;
        tick();
        assertThat(plansTo(CHILD)).hasSize(1);
    }

    @Test
    void dialsTheParentsThatThePlanNamesBesidesItsTreeNeighbours() {
        announced().from(PARENT, fourSeats(1));
        assertThat(effects(CoordinatorEffect.SetPlannedParents.class))
                .containsExactly(new CoordinatorEffect.SetPlannedParents(
                        STRIPED.id(), List.of(Optional.of(PARENT), Optional.of(FAR))));
        assertThat(effects(CoordinatorEffect.OpenBulkLink.class))
                .containsExactly(new CoordinatorEffect.OpenBulkLink(STRIPED.id(), FAR, Optional.of("far:7001")));
    }

    @Test
    void ofTwoThatAreEachOthersParentsOnlyTheFirstDials() {
        // "far" comes before "me".
        announced()
                .from(
                        PARENT,
                        plan(1, 0, 4, seat(SOURCE, -1, -1), seat(PARENT, 0, 3), seat(SELF, 1, 3), seat(FAR, 2, 0)));
        assertThat(effects(CoordinatorEffect.OpenBulkLink.class)).isEmpty();
        assertThat(effects(CoordinatorEffect.SetPlannedParents.class)).hasSize(1);
    }

    @Test
    void passesEachPartOnAtOnceAndFollowsWhenAllAreThere() {
        announced();
        TransferMessage.Plan second = plan(1, 2, 4, seat(SELF, 1, 3), seat(FAR, 1, 0));
        from(PARENT, second);
        assertThat(plansTo(CHILD)).containsExactly(second);
        assertThat(plansTo(PARENT)).isEmpty();
        assertThat(effects(CoordinatorEffect.SetPlannedParents.class)).isEmpty();
        from(CHILD, second);
        assertThat(plansTo(PARENT)).as("the same part again").isEmpty();
        from(PARENT, plan(1, 0, 4, seat(SOURCE, -1, -1), seat(PARENT, 0, 3)));
        assertThat(effects(CoordinatorEffect.SetPlannedParents.class)).hasSize(1);
    }

    @Test
    void partsThatDealToDifferentNumbersOfStripesMakeNoPlan() {
        announced().from(PARENT, plan(1, 2, 4, seat(SELF, 1, 3), seat(FAR, 1, 0)));
        from(PARENT, plan(1, 0, 4, seat(SOURCE, -1), seat(PARENT, 0)));
        assertThat(last).isEmpty();
        from(PARENT, plan(1, 0, 4, seat(SOURCE, -1, -1), seat(PARENT, 0, 3)));
        assertThat(effects(CoordinatorEffect.SetPlannedParents.class)).hasSize(1);
    }

    private PlanningTest measured(AccessRate rate) {
        nowNanos += AccessRate.WINDOW_NANOS;
        measured(STRIPED.id(), rate);
        return this;
    }

    @Test
    void tellsItsParentWhatItMeasuresFromTheSecondWindowOnAndThenOnlyWhatIsMuchBetter() {
        announced();
        AccessRate rate = new AccessRate(80, 40, false);
        assertThat(measured(rate).toldTo(PARENT)).isEmpty();
        assertThat(measured(rate).toldTo(PARENT)).containsExactly(new TransferMessage.AccessTold(SELF, rate));
        assertThat(measured(new AccessRate(85, 43, false)).toldTo(PARENT)).isEmpty();
        assertThat(measured(new AccessRate(70, 60, false)).toldTo(PARENT))
                .containsExactly(new TransferMessage.AccessTold(SELF, new AccessRate(85, 60, false)));
        assertThat(measured(new AccessRate(0, 58, true)).toldTo(PARENT))
                .containsExactly(new TransferMessage.AccessTold(SELF, new AccessRate(85, 60, true)));
    }

    @Test
    void tellsWhatItKnowsToANewParent() {
        announced();
        AccessRate rate = new AccessRate(80, 40, false);
        measured(rate).measured(rate).neighbourDown(PARENT);
        neighbourUp(FAR, LinkRole.PARENT);
        assertThat(toldTo(FAR)).containsExactly(new TransferMessage.AccessTold(SELF, rate));
    }

    @Test
    void whatATransferMovesUnderALimitSaysNothing() {
        announced().from(PARENT, new TransferMessage.Limit(STRIPED.id(), new TransferLimit(1, 20_000_000)));
        AccessRate rate = new AccessRate(80, 40, true);
        assertThat(measured(rate).measured(rate).measured(rate).toldTo(PARENT)).isEmpty();
    }

    @Test
    void tellsAtOnceThatItMaySendLessOrMoreWhileThereAreTransfers() {
        assertThat(upLimited(10).last).isEmpty();
        neighbourUp(PARENT, LinkRole.PARENT);
        from(
                PARENT,
                new TransferMessage.Announce(
                        STRIPED,
                        false,
                        false,
                        TransferLimit.NONE,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty()));
        assertThat(toldTo(PARENT)).containsExactly(new TransferMessage.AccessTold(SELF, new AccessRate(0, 10, true)));
        assertThat(upLimited(30).toldTo(PARENT))
                .containsExactly(new TransferMessage.AccessTold(SELF, new AccessRate(0, 30, true)));
        assertThat(upLimited(0).toldTo(PARENT))
                .containsExactly(new TransferMessage.AccessTold(SELF, AccessRate.UNKNOWN));
    }

    @Test
    void passesTheRatesOfItsSubtreeUpAndThoseFromAboveNowhere() {
        announced();
        TransferMessage.AccessTold told = new TransferMessage.AccessTold(FAR, new AccessRate(80, 40, true));
        assertThat(from(CHILD, told).toldTo(PARENT)).containsExactly(told);
        from(PARENT, told);
        assertThat(last).isEmpty();
    }

    @Test
    void theRootPlansAnewWhenAMemberTurnsOutWeak() {
        NodeId[] others =
                IntStream.range(0, 8).mapToObj(i -> Fixtures.node("member" + i)).toArray(NodeId[]::new);
        neighbourUp(CHILD, LinkRole.CHILD);
        membersAttached(children(others));
        send(Fixtures.header(SELF, 1 << 20, 4));
        nowNanos = Fixtures.directorySettings().planInterval().toNanos();
        for (int i = 0; i < 7; i++) {
            from(CHILD, new TransferMessage.AccessTold(others[i], new AccessRate(80, 70, false)));
            assertThat(plansTo(CHILD)).isEmpty();
        }
        from(CHILD, new TransferMessage.AccessTold(others[7], new AccessRate(20, 15, false)));
        assertThat(plansTo(CHILD))
                .as("looks at what many tell once in an interval")
                .isEmpty();
        nowNanos *= 2;
        assertThat(directory.nextWakeNanos()).isLessThanOrEqualTo(nowNanos);
        tick();
        assertThat(plansTo(CHILD)).singleElement().satisfies(plan -> {
            assertThat(plan.epoch()).isEqualTo(2);
            int weak = plan.seats().stream().map(StripePlan.Seat::node).toList().indexOf(others[7]);
            assertThat(plan.seats())
                    .allSatisfy(seat -> assertThat(seat.parents()).doesNotContain(weak));
        });
        from(CHILD, new TransferMessage.AccessTold(others[7], new AccessRate(80, 70, false)));
        long interval = Fixtures.directorySettings().planInterval().toNanos();
        nowNanos += 2 * interval - 1;
        tick();
        assertThat(plansTo(CHILD))
                .as("a second plan for rates alone waits twice as long")
                .isEmpty();
        nowNanos += 1;
        tick();
        assertThat(plansTo(CHILD)).hasSize(1);
        from(CHILD, new TransferMessage.AccessTold(others[7], new AccessRate(20, 15, false)));
        nowNanos += 4 * interval;
        tick();
        assertThat(plansTo(CHILD)).hasSize(1);
        // It moves in the tree: what is known of it stays known.
        membersAttached(children(others[7]));
        nowNanos *= 2;
        tick();
        assertThat(plansTo(CHILD)).isEmpty();
    }

    @Test
    void anOlderPlanChangesNothing() {
        announced().from(PARENT, fourSeats(2));
        from(PARENT, fourSeats(1));
        assertThat(last).isEmpty();
    }

    @Test
    void aNewerPlanClosesTheLinksThatOnlyTheOlderOneWanted() {
        announced().from(PARENT, fourSeats(1));
        from(PARENT, plan(2, 0, 3, seat(SOURCE, -1, -1), seat(PARENT, 0, 0), seat(SELF, 1, 1)));
        assertThat(effects(CoordinatorEffect.CloseBulkLinks.class))
                .containsExactly(new CoordinatorEffect.CloseBulkLinks(STRIPED.id(), FAR));
    }

    /** Stripe 1 goes from the source by "far" to the parent, which passes on stripe 0, to "other" and to this node. */
    private OneDirectory orphaned(TransferCoordinator.BulkLinkCloseReason closing) {
        NodeId other = Fixtures.node("other");
        announced()
                .from(
                        PARENT,
                        plan(
                                1,
                                0,
                                5,
                                seat(SOURCE, -1, -1),
                                seat(PARENT, 0, 3),
                                seat(other, 1, 3),
                                seat(FAR, 1, 0),
                                seat(SELF, 1, 3)));
        bulkLinkOpened(STRIPED.id(), FAR);
        return bulkLinkClosed(STRIPED.id(), FAR, closing);
    }

    @Test
    void whoHasLostThePlannedParentOfAStripeTakesItFromItsBackup() {
        orphaned(TransferCoordinator.BulkLinkCloseReason.LOST);
        assertThat(effects(CoordinatorEffect.SetPlannedParents.class))
                .containsExactly(new CoordinatorEffect.SetPlannedParents(
                        STRIPED.id(), List.of(Optional.of(PARENT), Optional.of(PARENT))));
        bulkLinkClosed(STRIPED.id(), PARENT, TransferCoordinator.BulkLinkCloseReason.LOST);
        assertThat(effects(CoordinatorEffect.SetPlannedParents.class))
                .containsExactly(new CoordinatorEffect.SetPlannedParents(
                        STRIPED.id(), List.of(Optional.of(SOURCE), Optional.of(SOURCE))));
        assertThat(effects(CoordinatorEffect.OpenBulkLink.class))
                .contains(new CoordinatorEffect.OpenBulkLink(STRIPED.id(), SOURCE, Optional.of("source:7001")));
    }

    @Test
    void aParentThatIsFoundAgainIsTheParentAgain() {
        orphaned(TransferCoordinator.BulkLinkCloseReason.LOST).bulkLinkOpened(STRIPED.id(), FAR);
        assertThat(effects(CoordinatorEffect.SetPlannedParents.class))
                .containsExactly(new CoordinatorEffect.SetPlannedParents(
                        STRIPED.id(), List.of(Optional.of(PARENT), Optional.of(FAR))));
    }

    @Test
    void aSourceThatSentCorruptChunksIsDialledAgain() {
        announced();
        List<StripePlan.Seat> seats = List.of(seat(SOURCE, -1, -1), seat(SELF, 0, 0));
        from(PARENT, new TransferMessage.Plan(STRIPED.id(), 1, PARENT, 0, seats.size(), seats));
        bulkLinkOpened(STRIPED.id(), SOURCE);

        bulkLinkClosed(STRIPED.id(), SOURCE, TransferCoordinator.BulkLinkCloseReason.PEER_AT_FAULT);
        after(2_000);

        assertThat(effects(CoordinatorEffect.OpenBulkLink.class))
                .extracting(CoordinatorEffect.OpenBulkLink::peer)
                .containsExactly(SOURCE);
    }

    @Test
    void nothingIsTakenByThePlanFromWhoSentWhatWasWrong() {
        orphaned(TransferCoordinator.BulkLinkCloseReason.PEER_AT_FAULT);
        List<Optional<NodeId>> withoutFar = List.of(Optional.of(PARENT), Optional.of(PARENT));
        assertThat(effects(CoordinatorEffect.SetPlannedParents.class))
                .containsExactly(new CoordinatorEffect.SetPlannedParents(STRIPED.id(), withoutFar));
        nowNanos += 3_600_000_000_000L;
        tick();
        assertThat(effects(CoordinatorEffect.OpenBulkLink.class)).isEmpty();
        // It may still take from this node, and another plan may name it.
        bulkLinkOpened(STRIPED.id(), FAR);
        assertThat(effects(CoordinatorEffect.SetPlannedParents.class)).isEmpty();
        from(PARENT, fourSeats(2));
        assertThat(effects(CoordinatorEffect.SetPlannedParents.class))
                .singleElement()
                .satisfies(planned -> assertThat(planned.parents()).doesNotContain(Optional.of(FAR)));
        assertThat(effects(CoordinatorEffect.OpenBulkLink.class))
                .extracting(CoordinatorEffect.OpenBulkLink::peer)
                .doesNotContain(FAR);
    }

    @Test
    void whoCameAfterThePlanTakesEachStripeFromAnotherMemberThanTheSource() {
        announced().from(PARENT, plan(1, 0, 3, seat(SOURCE, -1, -1), seat(PARENT, 0, 2), seat(FAR, 1, 0)));
        assertThat(effects(CoordinatorEffect.SetPlannedParents.class))
                .singleElement()
                .satisfies(planned ->
                        assertThat(planned.parents()).containsExactlyInAnyOrder(Optional.of(PARENT), Optional.of(FAR)));
        assertThat(effects(CoordinatorEffect.OpenBulkLink.class))
                .extracting(CoordinatorEffect.OpenBulkLink::peer)
                .containsExactly(FAR);
        from(PARENT, plan(2, 0, 3, seat(SOURCE, -1), seat(PARENT, 0), seat(FAR, 1)));
        assertThat(effects(CoordinatorEffect.SetPlannedParents.class))
                .as("behind a chain")
                .containsExactly(new CoordinatorEffect.SetPlannedParents(STRIPED.id(), List.of(Optional.of(FAR))));
    }

    @Test
    void aLinkThatOneEndHasClosedIsNoLoss() {
        assertThat(orphaned(TransferCoordinator.BulkLinkCloseReason.ORDERLY)
                        .effects(CoordinatorEffect.SetPlannedParents.class))
                .isEmpty();
    }

    @Test
    void theNextPlanDoesNotMakeAnybodyReachable() {
        orphaned(TransferCoordinator.BulkLinkCloseReason.LOST).from(PARENT, fourSeats(2));
        assertThat(effects(CoordinatorEffect.SetPlannedParents.class))
                .singleElement()
                .satisfies(planned -> assertThat(planned.parents()).doesNotContain(Optional.of(FAR)));
    }

    @Test
    void aLinkThatThePlanWantsStaysWhenThePeerIsNoTreeNeighbourAnyMore() {
        announced().from(PARENT, fourSeats(1));
        neighbourDown(PARENT);
        assertThat(effects(CoordinatorEffect.CloseBulkLinks.class)).isEmpty();
    }

    @Test
    void tellsThePlanToANewNeighbour() {
        announced().from(PARENT, fourSeats(3));
        NodeId late = Fixtures.node("late");
        neighbourUp(late, LinkRole.CHILD);
        assertThat(plansTo(late))
                .singleElement()
                .satisfies(plan -> assertThat(plan.epoch()).isEqualTo(3));
    }

    @Test
    void refusesPlansThatCannotBe() {
        announced();
        refuses(plan(1, 0, 0, seat(SELF, 0, 0)), "it has 0 members");
        refuses(plan(1, 0, 2_000_000, seat(SELF, 0, 0)), "it has 2000000 members");
        refuses(plan(0, 0, 2, seat(SELF, 0, 0)), "it has epoch 0");
        refuses(plan(1, 0, 2, seat(SELF, 0, 0), seat(FAR, 0)), "far#1 the parents [0] in 2 stripes");
        refuses(plan(1, 0, 2, seat(SELF)), "it has 0 stripes; the valid range is 1..64");
        refuses(plan(1, 0, 2, seat(SELF, new int[65])), "it has 65 stripes; the valid range is 1..64");
        refuses(plan(1, 0, 2, seat(SELF, 0, 2)), "the parents [0, 2]");
        refuses(plan(1, 0, 2, seat(SELF, 0, -2)), "the parents [0, -2]");
        refuses(plan(1, 1, 2, seat(SELF, 0, 0), seat(FAR, 0, 0)), "2 members, but a part lists 2 starting at index 1");
        refuses(plan(1, -1, 2, seat(SELF, 0, 0)), "starting at index -1");
        refuses(plan(1, 0, 2), "a part lists 0");
        assertThat(refused).isEqualTo(11);
    }

    private void refuses(TransferMessage.Plan plan, String why) {
        from(PARENT, plan);
        assertThat(effects(CoordinatorEffect.Refused.class))
                .singleElement()
                .satisfies(refused ->
                        assertThat(refused.reason()).contains("parent").contains(why));
    }

    @Test
    void aDownloadHasNoPlanUntilAnotherMemberRequestsIt() {
        TransferHeader download = new TransferHeader(
                OWN_STRIPED.id(),
                SELF,
                "layer",
                1000,
                FileMetadata.UNKNOWN,
                OWN_STRIPED.chunkBytes(),
                1,
                RecipientSet.ALL,
                new TransferKind.Fetched(new OriginFetch("layer", 1)));
        neighbourUp(CHILD, LinkRole.CHILD);
        membersAttached(children(CHILD, FAR));

        send(download);
        assertThat(plansTo(CHILD)).isEmpty();

        from(CHILD, new TransferMessage.RecipientsJoined(download.id(), List.of(FAR)));
        assertThat(plansTo(CHILD))
                .singleElement()
                .satisfies(plan -> assertThat(plan.seats())
                        .extracting(StripePlan.Seat::node)
                        .containsExactlyInAnyOrder(SELF, FAR));
    }

    @Test
    void aBusyMemberReportsNoRateAndCountsItOnlyAsALowerBound() {
        announced();
        measured(AccessRate.UNKNOWN);

        assertThat(told(directory.ratesMeasured(0, STRIPED.id(), new AccessRate(40, 10, true), true))
                        .toldTo(PARENT))
                .isEmpty();
        assertThat(measured(new AccessRate(5, 0, false)).toldTo(PARENT))
                .containsExactly(new TransferMessage.AccessTold(SELF, new AccessRate(40, 10, false)));
    }
}
