package dev.banyan.overlay.engine.bulk.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.engine.bulk.plan.RosterMember;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.Fixtures;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TransferCoordinatorTest extends OneDirectory {
    private static Optional<InlineContent> content(TransferHeader header) {
        return Optional.of(new InlineContent(new byte[(int) header.fileBytes()]));
    }

    private static TransferMessage.Announce announceWhole(TransferHeader header) {
        return new TransferMessage.Announce(
                header, false, false, TransferLimit.NONE, content(header), Optional.empty(), Optional.empty());
    }

    private static TransferMessage limited(TransferHeader header, boolean sourceBelow, long version, long limit) {
        return new TransferMessage.Announce(
                header,
                sourceBelow,
                header.equals(OWN),
                new TransferLimit(version, limit),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    @Test
    void startsWhatIsAnnouncedAndTellsAllNeighbours() {
        neighbours().from(PARENT, announce(FOREIGN, false));
        assertThat(effects(CoordinatorEffect.Start.class))
                .containsExactly(
                        new CoordinatorEffect.Start(FOREIGN, Optional.of(PARENT), Optional.empty(), Optional.empty()));
        assertThat(sentTo(CHILD)).contains(announce(FOREIGN, false));
        assertThat(sentTo(PARENT)).contains(announce(FOREIGN, false));
    }

    @Test
    void passesOnWhatItIsToldOfATrace() {
        TransferMessage.Announce traced =
                ((TransferMessage.Announce) announce(FOREIGN, false)).withTrace(Optional.of("00-7-8-01"));
        neighbours().from(PARENT, traced);
        assertThat(effects(CoordinatorEffect.Start.class))
                .extracting(CoordinatorEffect.Start::trace)
                .containsExactly(Optional.of("00-7-8-01"));
        assertThat(sentTo(CHILD)).contains(traced);
    }

    @Test
    void theChildDialsOnceBothKnowTheTransfer() {
        neighbours().from(PARENT, announce(FOREIGN, false));
        assertThat(effects(CoordinatorEffect.OpenBulkLink.class))
                .containsExactly(new CoordinatorEffect.OpenBulkLink(FOREIGN.id(), PARENT, Optional.empty()));
        from(CHILD, announce(FOREIGN, false));
        assertThat(effects(CoordinatorEffect.OpenBulkLink.class)).isEmpty();
    }

    @Test
    void theContentOfASmallFileGoesOnWithItsAnnouncementAndNoLinkIsDialled() {
        neighbours().from(PARENT, announceWhole(FOREIGN));
        assertThat(effects(CoordinatorEffect.Start.class))
                .containsExactly(
                        new CoordinatorEffect.Start(FOREIGN, Optional.of(PARENT), content(FOREIGN), Optional.empty()));
        assertThat(sentTo(CHILD)).contains(announceWhole(FOREIGN));
        assertThat(sentTo(PARENT)).as("which has it").contains(announce(FOREIGN, false));
        after(10_000);
        assertThat(effects(CoordinatorEffect.OpenBulkLink.class)).isEmpty();
    }

    @Test
    void aParentThatSaysThatTheSourceIsBelowItHasNotLostTheSmallFile() {
        neighbours().from(PARENT, announceWhole(FOREIGN));
        from(PARENT, announce(FOREIGN, true)).after(10_000);
        assertThat(effects(CoordinatorEffect.OpenBulkLink.class)).isEmpty();
    }

    @Test
    void theSourceSendsTheContentUpAndDownAndDialsNobody() {
        neighbours().send(OWN, 0, content(OWN));
        assertThat(sentTo(PARENT))
                .containsExactly(new TransferMessage.Announce(
                        OWN, true, true, TransferLimit.NONE, content(OWN), Optional.empty(), Optional.empty()));
        assertThat(sentTo(CHILD))
                .containsExactly(new TransferMessage.Announce(
                        OWN, true, true, TransferLimit.NONE, content(OWN), Optional.empty(), Optional.empty()));
        from(PARENT, announce(OWN, false));
        assertThat(effects(CoordinatorEffect.OpenBulkLink.class)).isEmpty();
    }

    @Test
    void aNeighbourThatComesLaterFetchesASmallFileOverALink() {
        send(OWN, 0, content(OWN));
        neighbourUp(PARENT, LinkRole.PARENT);
        assertThat(sentTo(PARENT)).containsExactly(announce(OWN, true, true));
        from(PARENT, announce(OWN, false));
        assertThat(effects(CoordinatorEffect.OpenBulkLink.class))
                .containsExactly(new CoordinatorEffect.OpenBulkLink(OWN.id(), PARENT, Optional.empty()));
    }

    @Test
    void aNeighbourThatWasLostFetchesASmallFileOverALink() {
        neighbours().send(OWN, 0, content(OWN));
        neighbourDown(PARENT).neighbourUp(PARENT, LinkRole.PARENT);
        assertThat(sentTo(PARENT)).containsExactly(announce(OWN, true, true));
        from(PARENT, announce(OWN, false));
        assertThat(effects(CoordinatorEffect.OpenBulkLink.class)).hasSize(1);
    }

    @Test
    void moreContentThanATreeLinkMayCarryInASecondGoesOverLinks() {
        neighbours().send(OWN, 0, content(OWN));
        from(PARENT, announceWhole(FOREIGN));
        assertThat(effects(CoordinatorEffect.Start.class))
                .as("it is here all the same")
                .containsExactly(
                        new CoordinatorEffect.Start(FOREIGN, Optional.of(PARENT), content(FOREIGN), Optional.empty()));
        assertThat(sentTo(CHILD)).contains(announce(FOREIGN, false));
    }

    @Test
    void dialsAParentWhoseContentComesAfterAChildHasAnnouncedTheFile() {
        neighbours().from(CHILD, announce(FOREIGN, false));
        from(PARENT, announceWhole(FOREIGN));
        assertThat(effects(CoordinatorEffect.OpenBulkLink.class)).hasSize(1);
    }

    @Test
    void announcesAgainToAChildWhoseContentComesLate() {
        neighbours().from(PARENT, announce(FOREIGN, false));
        from(CHILD, announceWhole(FOREIGN));
        assertThat(sentTo(CHILD)).contains(announce(FOREIGN, false));
    }

    @Test
    void contentOfAnotherLengthIsRefused() {
        Optional<InlineContent> lacking = Optional.of(new InlineContent(new byte[(int) FOREIGN.fileBytes() - 1]));
        neighbours()
                .from(
                        PARENT,
                        new TransferMessage.Announce(
                                FOREIGN,
                                false,
                                false,
                                TransferLimit.NONE,
                                lacking,
                                Optional.empty(),
                                Optional.empty()));
        assertThat(effects(CoordinatorEffect.Start.class)).isEmpty();
        assertThat(effects(CoordinatorEffect.Refused.class))
                .singleElement()
                .satisfies(refused -> assertThat(refused.reason())
                        .contains(
                                PARENT.toString(), "with " + (FOREIGN.fileBytes() - 1) + " of " + FOREIGN.fileBytes()));
        assertThat(refused).isEqualTo(1);
    }

    @Test
    void dialsAgainWithGrowingWaits() {
        neighbours().from(PARENT, announce(FOREIGN, false));
        for (long wait : new long[] {20, 40, 80, 160, 320, 640, 1280, 2000, 2000}) {
            bulkLinkClosed(FOREIGN.id(), PARENT, TransferCoordinator.BulkLinkCloseReason.ORDERLY)
                    .after(wait - 1);
            assertThat(effects(CoordinatorEffect.OpenBulkLink.class)).isEmpty();
            assertThat(directory.nextWakeNanos()).isLessThanOrEqualTo(nowNanos + Fixtures.MILLI);
            after(1);
            assertThat(effects(CoordinatorEffect.OpenBulkLink.class)).hasSize(1);
        }
    }

    @Test
    void closesBulkLinksToALostNeighbour() {
        neighbours().from(PARENT, announce(FOREIGN, false)).neighbourDown(PARENT);
        assertThat(effects(CoordinatorEffect.CloseBulkLinks.class))
                .containsExactly(new CoordinatorEffect.CloseBulkLinks(FOREIGN.id(), PARENT));
    }

    @Test
    void refusesMoreAnnouncementsThanTwiceItsBound() {
        neighbours();
        for (int i = 0; i < 5; i++) {
            NodeId source = Fixtures.node("s" + i);
            from(PARENT, announce(Fixtures.header(source, 5), false));
        }
        assertThat(effects(CoordinatorEffect.Start.class)).isEmpty();
        assertThat(effects(CoordinatorEffect.Refused.class)).hasSize(1);
        assertThat(effects(CoordinatorEffect.Refused.class).get(0).reason()).contains("max-transfers");
        assertThat(refused).isEqualTo(1);
    }

    @Test
    void refusesAnotherHeaderForATransferItKnows() {
        neighbours().from(PARENT, announce(FOREIGN, false));
        from(CHILD, announce(Fixtures.header(FOREIGN.source(), 999), false));
        assertThat(effects(CoordinatorEffect.Refused.class)).hasSize(1);
    }

    @Test
    void aLinkBetweenTwoThatHaveTheWholeFileIsClosedAndNotDialledAgain() {
        neighbours().from(PARENT, announce(FOREIGN, false));
        bulkLinkOpened(FOREIGN.id(), PARENT);
        localState(FOREIGN.id(), new MemberState.Verified());
        assertThat(effects(CoordinatorEffect.CloseBulkLinks.class))
                .as("the parent may lack some of it")
                .isEmpty();
        bulkLinkDone(FOREIGN.id(), PARENT);
        assertThat(effects(CoordinatorEffect.CloseBulkLinks.class))
                .containsExactly(new CoordinatorEffect.CloseBulkLinks(FOREIGN.id(), PARENT));
        bulkLinkClosed(FOREIGN.id(), PARENT, TransferCoordinator.BulkLinkCloseReason.ORDERLY)
                .after(60_000);
        assertThat(effects(CoordinatorEffect.OpenBulkLink.class)).isEmpty();
    }

    @Test
    void whoHasTheWholeFileDialsOnlyAParentThatMayLackSomeOfIt() {
        neighbours().from(PARENT, announceWhole(FOREIGN));
        localState(FOREIGN.id(), new MemberState.Verified());
        neighbourDown(PARENT).neighbourUp(X, LinkRole.PARENT);
        assertThat(sentTo(X)).contains(announce(FOREIGN, false, true));
        from(X, announce(FOREIGN, false, true));
        assertThat(effects(CoordinatorEffect.OpenBulkLink.class)).isEmpty();
        neighbourDown(X).neighbourUp(PARENT, LinkRole.PARENT);
        from(PARENT, announce(FOREIGN, false, false));
        assertThat(effects(CoordinatorEffect.OpenBulkLink.class)).hasSize(1);
    }

    @Test
    void passesTheEndOnAndDoesNotStartTheTransferAgain() {
        neighbours().from(PARENT, announce(FOREIGN, false));
        from(PARENT, new TransferMessage.Ended(FOREIGN.id(), "finished", false));
        assertThat(effects(CoordinatorEffect.End.class))
                .containsExactly(new CoordinatorEffect.End(FOREIGN.id(), "finished", false));
        assertThat(sentTo(CHILD)).containsExactly(new TransferMessage.Ended(FOREIGN.id(), "finished", false));
        from(CHILD, announce(FOREIGN, false));
        assertThat(effects(CoordinatorEffect.Start.class)).isEmpty();
        assertThat(sentTo(CHILD)).containsExactly(new TransferMessage.Ended(FOREIGN.id(), "finished", false));
    }

    @Test
    void beginsAgainWhenATransferWhoseSourceSeemedGoneIsAnnounced() {
        TransferMessage.Ended gone = new TransferMessage.Ended(FOREIGN.id(), "the source is gone", true);
        neighbours().from(PARENT, announce(FOREIGN, false));
        from(PARENT, gone);
        assertThat(effects(CoordinatorEffect.End.class))
                .as("an unfinished copy stays")
                .containsExactly(new CoordinatorEffect.End(FOREIGN.id(), "the source is gone", true));
        assertThat(sentTo(CHILD)).containsExactly(gone);
        from(PARENT, announce(FOREIGN, false));
        assertThat(effects(CoordinatorEffect.Start.class)).hasSize(1);
        assertThat(sentTo(CHILD)).containsExactly(announce(FOREIGN, false));
    }

    @Test
    void whoKnowsAWayToTheSourceDoesNotBelieveThatItIsGone() {
        neighbours().from(PARENT, announce(FOREIGN, false));
        sentTo(CHILD);
        from(CHILD, new TransferMessage.Ended(FOREIGN.id(), "the source is gone", true));
        assertThat(effects(CoordinatorEffect.End.class)).isEmpty();
        assertThat(sentTo(CHILD)).containsExactly(announce(FOREIGN, false));
    }

    @Test
    void nobodyEndsATransferForItsSource() {
        neighbours().send(OWN);
        sentTo(CHILD);
        for (boolean sourceGone : new boolean[] {true, false}) {
            from(CHILD, new TransferMessage.Ended(OWN.id(), "so they say", sourceGone));
            assertThat(effects(CoordinatorEffect.End.class)).isEmpty();
            assertThat(sentTo(CHILD)).containsExactly(announce(OWN, true, true));
        }
    }

    @Test
    void whatAllHaveMakesRoomForWhatIsNew() {
        membersAttached(members(SELF, X));
        neighbours();
        for (int number = 1; number <= 20; number++) {
            TransferId id = new TransferId(SELF.name(), SELF.incarnation(), number);
            send(new TransferHeader(
                    id,
                    SELF,
                    "file-" + number,
                    5,
                    FileMetadata.UNKNOWN,
                    OWN.chunkBytes(),
                    1,
                    RecipientSet.ALL,
                    TransferKind.File.UNORDERED));
            assertThat(effects(CoordinatorEffect.Refused.class))
                    .as("refusals of " + id)
                    .isEmpty();
            from(CHILD, results(id, false, new ResultEntry(X, 1, new MemberState.Verified())));
        }
    }

    @Test
    void whatAllHaveLeavesHalfOfThePlacesToOtherSources() {
        membersAttached(members(SELF, X));
        neighbours().send(OWN);
        from(PARENT, announce(FOREIGN, false));
        assertThat(effects(CoordinatorEffect.End.class)).isEmpty();
        from(CHILD, results(OWN.id(), false, new ResultEntry(X, 1, new MemberState.Verified())));
        assertThat(effects(CoordinatorEffect.End.class))
                .extracting(CoordinatorEffect.End::id)
                .containsExactly(OWN.id());
    }

    @Test
    void whoHadNoRoomForATransferIsToldOfItAgainLessAndLessOften() {
        neighbours().from(PARENT, announce(FOREIGN, false));
        for (long wait : new long[] {2_000, 4_000, 8_000}) {
            after(wait - 1);
            assertThat(sentTo(CHILD)).isEmpty();
            assertThat(directory.nextWakeNanos()).isLessThanOrEqualTo(nowNanos + Fixtures.MILLI);
            after(1);
            assertThat(sentTo(CHILD)).containsExactly(announce(FOREIGN, false));
            assertThat(sentTo(PARENT)).as("which knows it").isEmpty();
        }
        from(CHILD, announce(FOREIGN, false)).after(60_000);
        assertThat(sentTo(CHILD)).isEmpty();
    }

    @Test
    void whoIsToPassOnWhatItCannotGiveDialsItsParentAndHasItsChildrenDial() {
        neighbours().from(PARENT, announceWhole(FOREIGN));
        from(CHILD, announce(FOREIGN, false));
        bulkLinksWanted(FOREIGN.id());
        assertThat(effects(CoordinatorEffect.OpenBulkLink.class))
                .containsExactly(new CoordinatorEffect.OpenBulkLink(FOREIGN.id(), PARENT, Optional.empty()));
        assertThat(sentTo(PARENT)).containsExactly(announce(FOREIGN, false));
        assertThat(sentTo(CHILD)).containsExactly(announce(FOREIGN, false));
    }

    @Test
    void aParentThatSaysAgainThatItLacksTheFileIsDialledAfterAll() {
        neighbours().send(OWN, 0, content(OWN));
        from(PARENT, announce(OWN, false));
        assertThat(effects(CoordinatorEffect.OpenBulkLink.class))
                .as("it was told all of it")
                .isEmpty();
        from(PARENT, announce(OWN, false));
        assertThat(effects(CoordinatorEffect.OpenBulkLink.class)).hasSize(1);
        bulkLinkOpened(OWN.id(), PARENT)
                .bulkLinkDone(OWN.id(), PARENT)
                .bulkLinkClosed(OWN.id(), PARENT, TransferCoordinator.BulkLinkCloseReason.ORDERLY)
                .after(60_000);
        assertThat(effects(CoordinatorEffect.OpenBulkLink.class)).isEmpty();
        from(PARENT, announce(OWN, false));
        assertThat(effects(CoordinatorEffect.OpenBulkLink.class))
                .as("it has lost it since")
                .hasSize(1);
    }

    @Test
    void theLinkTimeoutStartsOnlyWhenTheLastLinkToARecipientCloses() {
        TransferHeader header = new TransferHeader(
                OWN.id(),
                SELF,
                OWN.fileName(),
                OWN.fileBytes(),
                OWN.metadata(),
                OWN.chunkBytes(),
                OWN.stripes(),
                new RecipientSet(List.of(CHILD.name())),
                OWN.kind());
        ResultEntry cutOff = new ResultEntry(CHILD, 1, new MemberState.Receiving(0, Optional.of(true)));
        membersAttached(members(SELF, CHILD)).neighbourUp(CHILD, LinkRole.CHILD).send(header);
        localState(header.id(), new MemberState.Verified());
        from(CHILD, announce(header, false)).from(CHILD, results(header.id(), true, cutOff));
        bulkLinkOpened(header.id(), CHILD).bulkLinkOpened(header.id(), CHILD);

        assertThat(failsAfterClosingOneLink(header.id())).isFalse();
        assertThat(failsAfterClosingOneLink(header.id())).isTrue();
    }

    private boolean failsAfterClosingOneLink(TransferId id) {
        bulkLinkClosed(id, CHILD, TransferCoordinator.BulkLinkCloseReason.ORDERLY);
        for (int second = 0; second < 62; second++) {
            after(1_000);
        }
        return directory.outcome(id).orElseThrow().unverified().stream()
                .anyMatch(entry -> entry.state() instanceof MemberState.Failed);
    }

    @Test
    void endsACompletedTransferAfterItsTimeAndRemembersTheOutcome() {
        membersAttached(members(SELF, X));
        neighbours().send(OWN);
        from(CHILD, results(OWN.id(), false, new ResultEntry(X, 1, new MemberState.Verified())));
        after(9_999);
        assertThat(effects(CoordinatorEffect.End.class)).isEmpty();
        after(1);
        assertThat(effects(CoordinatorEffect.End.class)).hasSize(1);
        assertThat(directory.outcome(OWN.id()).orElseThrow().summary()).isEqualTo("1 of 1 verified");
    }

    @Test
    void theRootEndsATransferWhoseSourceLeftTheRoster() {
        neighbours().membersAttached(members(SELF, FOREIGN.source()));
        from(CHILD, announce(FOREIGN, true)).after(60_000);
        assertThat(effects(CoordinatorEffect.End.class)).isEmpty();
        detached(FOREIGN.source(), TreeEvent.Departure.GONE).after(5_000);
        assertThat(effects(CoordinatorEffect.End.class)).hasSize(1);
    }

    @Test
    void onlyTheSourceCanSendAndEndItsTransfer() {
        send(FOREIGN);
        assertThat(effects(CoordinatorEffect.Refused.class)).hasSize(1);
        end(FOREIGN.id(), "enough");
        assertThat(effects(CoordinatorEffect.Refused.class)).hasSize(1);
        send(OWN).end(OWN.id(), "enough");
        assertThat(effects(CoordinatorEffect.End.class))
                .containsExactly(new CoordinatorEffect.End(OWN.id(), "enough", false));
    }

    @Test
    void aLimitGoesFromTheSourceToAllAndWhoComesLaterHearsOfIt() {
        neighbours().send(OWN);
        limit(OWN.id(), 40_000);
        TransferMessage told = new TransferMessage.Limit(OWN.id(), new TransferLimit(1, 40_000));
        assertThat(effects(CoordinatorEffect.SetSendLimit.class))
                .containsExactly(new CoordinatorEffect.SetSendLimit(OWN.id(), 40_000));
        assertThat(sentTo(PARENT)).containsExactly(told);
        assertThat(sentTo(CHILD)).containsExactly(told);
        limit(OWN.id(), 40_000);
        assertThat(last).isEmpty();
        neighbourUp(X, LinkRole.CHILD);
        assertThat(sentTo(X)).containsExactly(limited(OWN, true, 1, 40_000));
    }

    @Test
    void aLimitFromTheBeginIsInForceBeforeAnythingElseAndComesWithTheAnnouncement() {
        neighbours().send(OWN, 7_000, Optional.empty());
        assertThat(last.subList(0, 2))
                .containsExactly(
                        new CoordinatorEffect.Start(OWN, Optional.empty(), Optional.empty(), Optional.empty()),
                        new CoordinatorEffect.SetSendLimit(OWN.id(), 7_000));
        assertThat(sentTo(CHILD)).containsExactly(limited(OWN, true, 1, 7_000));

        from(CHILD, limited(FOREIGN, true, 3, 9_000));
        assertThat(last.subList(0, 2))
                .containsExactly(
                        new CoordinatorEffect.Start(FOREIGN, Optional.of(CHILD), Optional.empty(), Optional.empty()),
                        new CoordinatorEffect.SetSendLimit(FOREIGN.id(), 9_000));
        assertThat(sentTo(PARENT)).contains(limited(FOREIGN, false, 3, 9_000));
    }

    @Test
    void anAnnouncementThatKnowsANewerLimitTellsIt() {
        neighbours().from(CHILD, limited(FOREIGN, true, 1, 9_000));
        from(PARENT, limited(FOREIGN, false, 2, 8_000));
        assertThat(effects(CoordinatorEffect.SetSendLimit.class))
                .containsExactly(new CoordinatorEffect.SetSendLimit(FOREIGN.id(), 8_000));
        assertThat(sentTo(CHILD)).contains(new TransferMessage.Limit(FOREIGN.id(), new TransferLimit(2, 8_000)));
    }

    @Test
    void theNewestLimitIsFollowedAndPassedOn() {
        neighbours().from(CHILD, announce(FOREIGN, true));
        from(CHILD, new TransferMessage.Limit(FOREIGN.id(), new TransferLimit(2, 0)));
        assertThat(effects(CoordinatorEffect.SetSendLimit.class))
                .containsExactly(new CoordinatorEffect.SetSendLimit(FOREIGN.id(), 0));
        assertThat(sentTo(PARENT)).containsExactly(new TransferMessage.Limit(FOREIGN.id(), new TransferLimit(2, 0)));
        assertThat(sentTo(CHILD)).isEmpty();
        from(CHILD, new TransferMessage.Limit(FOREIGN.id(), new TransferLimit(1, 5_000)));
        assertThat(last).isEmpty();
    }

    @Test
    void onlyTheSourceCanLimitItsTransfer() {
        neighbours().send(OWN).from(CHILD, announce(FOREIGN, true));
        limit(FOREIGN.id(), 5_000);
        assertThat(effects(CoordinatorEffect.Refused.class)).hasSize(1);
        from(CHILD, new TransferMessage.Limit(OWN.id(), new TransferLimit(9, 5_000)));
        assertThat(effects(CoordinatorEffect.Refused.class)).hasSize(1);
        assertThat(effects(CoordinatorEffect.SetSendLimit.class)).isEmpty();
        assertThatThrownBy(() -> new TransferLimit(9, -1)).hasMessageContaining("-1");
    }

    @Test
    void aFailedSourceEndsTheTransferWithItsReason() {
        send(OWN);
        localState(OWN.id(), new MemberState.Failed("file changed"));
        assertThat(effects(CoordinatorEffect.End.class)).hasSize(1);
        assertThat(effects(CoordinatorEffect.End.class).get(0).reason()).contains("file changed");
        assertThat(directory.outcome(OWN.id()).orElseThrow().sourceFailure()).contains("file changed");
    }

    private boolean isOver() {
        return directory.outcome(OWN.id()).orElseThrow().complete();
    }

    @Test
    void aRootWithoutOtherMembersHasSentItsFileToNobodyAtOnce() {
        membersAttached(List.of()).send(OWN);
        assertThat(isOver()).isTrue();
    }

    @Test
    void aRootThatKnowsOthersWaitsUntilTheFirstOfThemIsInItsTree() {
        membersAttached(List.of()).group(SELF, X);
        send(OWN).after(LOST_PATIENCE.toMillis() - 1);
        assertThat(isOver()).isFalse();

        membersAttached(List.of(new RosterMember(Fixtures.member(X), Optional.of(SELF))));
        after(LOST_PATIENCE.toMillis());
        assertThat(isOver()).as("the member has not said that it has the file").isFalse();
        assertThat(directory.outcome(OWN.id()).orElseThrow().membersCount()).isEqualTo(1);
    }

    @Test
    void aRootWaitsForOthersThatDoNotComeOnlyAsLongAsForLostOnes() {
        membersAttached(List.of()).group(SELF, X);
        send(OWN);
        assertThat(directory.nextWakeNanos()).isLessThanOrEqualTo(nowNanos + LOST_PATIENCE.toNanos());
        after(LOST_PATIENCE.toMillis());
        assertThat(isOver()).isTrue();
    }

    private static RosterMember below(NodeId parent, NodeId member) {
        return new RosterMember(Fixtures.member(member), Optional.of(parent));
    }

    private void hasTheFile(NodeId member) {
        from(CHILD, results(OWN.id(), false, new ResultEntry(member, 1, new MemberState.Verified())));
    }

    @Test
    void aNewRootWaitsForAMemberThatIsStillOnItsWayToIt() {
        neighbours().membersAttached(List.of(below(SELF, CHILD))).group(SELF, CHILD, X);
        send(OWN);
        hasTheFile(CHILD);
        assertThat(isOver()).isFalse();

        membersAttached(List.of(below(CHILD, X)));
        hasTheFile(X);
        assertThat(isOver()).isTrue();
    }

    @Test
    void aNewRootWaitsTwoSecondsForAMemberThatDoesNotCome() {
        neighbours().membersAttached(List.of(below(SELF, CHILD))).group(SELF, CHILD, X);
        after(1000).send(OWN);
        hasTheFile(CHILD);
        after(999);
        assertThat(isOver()).isFalse();
        after(1);
        assertThat(isOver()).isTrue();
    }

    private void sendWhileTheRootHasNotHeardOf(NodeId joining, TransferHeader header) {
        view.recent.addAll(List.of(PARENT, joining));
        neighbours().send(header);
        from(PARENT, results(OWN.id(), true, new ResultEntry(PARENT, 1, new MemberState.Verified())));
    }

    @Test
    void aSourceWaitsForANewMemberThatIsStillInItsOwnTree() {
        sendWhileTheRootHasNotHeardOf(X, OWN);
        after(LOST_PATIENCE.toMillis() - 1);
        assertThat(isOver()).isFalse();

        from(PARENT, results(OWN.id(), true, new ResultEntry(X, 0, new MemberState.Waiting())));
        assertThat(isOver()).isFalse();
        hasTheFile(X);
        assertThat(isOver()).isTrue();
        assertThat(directory.outcome(OWN.id()).orElseThrow().verifiedCount()).isEqualTo(2);
    }

    @Test
    void aNewMemberThatDoesNotAttachInTimeIsReportedAsGone() {
        sendWhileTheRootHasNotHeardOf(X, OWN);
        after(LOST_PATIENCE.toMillis());
        assertThat(isOver()).isTrue();
        assertThat(directory.outcome(OWN.id()).orElseThrow().unverified())
                .containsExactly(new ResultEntry(X, 0, new MemberState.Gone()));
    }

    @Test
    void aNewMemberThatTheRootHadAlreadyLostIsNotCounted() {
        view.presence = GroupView.Presence.JOINED;
        sendWhileTheRootHasNotHeardOf(X, OWN);
        after(LOST_PATIENCE.toMillis());
        assertThat(isOver()).isTrue();
        assertThat(directory.outcome(OWN.id()).orElseThrow().unverified()).isEmpty();
    }

    @Test
    void theWaitForANewMemberEndsWhenItDeparts() {
        sendWhileTheRootHasNotHeardOf(X, OWN);
        view.presence = GroupView.Presence.DEPARTED;
        after(1000);
        assertThat(isOver()).isTrue();
        assertThat(directory.outcome(OWN.id()).orElseThrow().unverified()).isEmpty();
    }

    @Test
    void anEarlierIncarnationDoesNotEndTheWaitForARestartedMember() {
        sendWhileTheRootHasNotHeardOf(new NodeId(X.name(), X.incarnation() + 1, X.address()), OWN);
        from(PARENT, results(OWN.id(), true, new ResultEntry(X, 0, new MemberState.Gone())));
        assertThat(isOver()).isFalse();
    }

    @Test
    void aSourceDoesNotWaitForANewMemberThatIsNoRecipient() {
        sendWhileTheRootHasNotHeardOf(X, OWN.withRecipients(new RecipientSet(List.of(PARENT.name()))));
        assertThat(isOver()).isTrue();
    }

    @Test
    void aRootWhoseOtherMembersHaveLeftTheGroupWaitsNoLonger() {
        membersAttached(List.of()).group(SELF, X);
        send(OWN).group(SELF);
        assertThat(isOver()).isTrue();
    }

    @Test
    void aNamedRecipientThatAttachesJustAfterTheSendIsAwaited() {
        neighbours().membersAttached(List.of()).after(10_000);
        send(OWN.withRecipients(new RecipientSet(List.of(CHILD.name())))).after(100);
        assertThat(isOver()).isFalse();

        membersAttached(List.of(below(SELF, CHILD)));
        hasTheFile(CHILD);
        assertThat(isOver()).isTrue();
        assertThat(directory.outcome(OWN.id()).orElseThrow().absent()).isEmpty();
    }

    @Test
    void aNamedRecipientIsAbsentAfterTwoSeconds() {
        membersAttached(List.of()).send(OWN.withRecipients(new RecipientSet(List.of("nobody"))));
        after(1999);
        assertThat(isOver()).isFalse();
        after(1);
        assertThat(directory.outcome(OWN.id()).orElseThrow().absent()).containsExactly("nobody");
    }
}
