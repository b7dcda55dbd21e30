package dev.banyan.overlay.engine.bulk.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.transfer.Fixtures;
import dev.banyan.overlay.engine.bulk.transfer.HookRun;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What a node knows of how far members are with a file, and what it tells of that. */
class MemberResultsTest extends OneDirectory {
    private List<ResultEntry> resultsTo(NodeId peer) {
        return sentTo(peer).stream()
                .filter(TransferMessage.Results.class::isInstance)
                .flatMap(m -> ((TransferMessage.Results) m).entries().stream())
                .toList();
    }

    private static ResultEntry entry(NodeId node, long version, MemberState state) {
        return new ResultEntry(node, version, state);
    }

    private TransferOutcome own() {
        return directory.outcome(OWN.id()).orElseThrow();
    }

    private void roster(List<NodeId> added, List<NodeId> struck) {
        membersAttached(members(added.toArray(NodeId[]::new)));
        struck.forEach(node -> detached(node, TreeEvent.Departure.GONE));
    }

    @Test
    void sendsProgressToTheParentBatched() {
        neighbours().from(PARENT, announce(FOREIGN, false));
        assertThat(resultsTo(PARENT)).hasSize(1);
        after(10).from(CHILD, results(FOREIGN.id(), false, entry(X, 4, new MemberState.Receiving(5))));
        assertThat(resultsTo(PARENT)).isEmpty();
        after(200);
        assertThat(resultsTo(PARENT)).containsExactly(entry(X, 4, new MemberState.Receiving(5)));
    }

    @Test
    void batchesASettledResultForAMillisecondPerMember() {
        neighbours().from(PARENT, announce(FOREIGN, false));
        after(1).from(CHILD, results(FOREIGN.id(), false, entry(X, 4, new MemberState.Verified())));
        assertThat(resultsTo(PARENT)).isEmpty();
        after(1);
        assertThat(resultsTo(PARENT)).containsExactly(entry(X, 4, new MemberState.Verified()));
    }

    @Test
    void sendsResultsToTheChildWhoseSubtreeHoldsTheSource() {
        neighbours().from(PARENT, announce(FOREIGN, false)).from(CHILD, announce(FOREIGN, true));
        assertThat(sentTo(PARENT)).contains(announce(FOREIGN, true));
        after(200);
        assertThat(resultsTo(CHILD)).extracting(ResultEntry::node).containsExactly(SELF);
        after(200).neighbourDown(CHILD).after(200);
        assertThat(directory.nextWakeNanos()).isGreaterThan(nowNanos);
    }

    @Test
    void sendsAllResultsAnewOverANewLink() {
        neighbours().from(PARENT, announce(FOREIGN, false));
        localState(FOREIGN.id(), new MemberState.Verified()).after(200);
        neighbourDown(PARENT);
        neighbourUp(X, LinkRole.PARENT).from(X, announce(FOREIGN, false)).after(200);
        assertThat(directory.nextWakeNanos()).isGreaterThan(nowNanos);
        neighbourDown(X);
        neighbourUp(PARENT, LinkRole.PARENT);
        from(PARENT, announce(FOREIGN, false));
        List<ResultEntry> anew = new ArrayList<>(resultsTo(PARENT));
        after(200);
        anew.addAll(resultsTo(PARENT));
        assertThat(anew).containsExactly(new ResultEntry(SELF, 2, new MemberState.Verified()));
    }

    @Test
    void theRootNamesMembersThatNobodyReportsAndThoseItStruck() {
        membersAttached(members(SELF, PARENT, X));
        send(OWN);
        assertThat(directory.outcome(OWN.id()).orElseThrow().summary()).isEqualTo("0 of 2 verified");
        assertThat(directory.outcome(OWN.id()).orElseThrow().complete()).isFalse();
        detached(X, TreeEvent.Departure.GONE).detached(PARENT, TreeEvent.Departure.LEFT);
        assertThat(effects(CoordinatorEffect.ResultsChanged.class)).hasSize(1);
        TransferOutcome outcome = directory.outcome(OWN.id()).orElseThrow();
        assertThat(outcome.complete()).isTrue();
        assertThat(outcome.unverified())
                .containsExactlyInAnyOrder(
                        new ResultEntry(X, 0, new MemberState.Gone()),
                        new ResultEntry(PARENT, 0, new MemberState.Left()));
    }

    @Test
    void isNotCompleteBeforeTheRootsRosterIsCovered() {
        neighbours().send(OWN);
        ResultEntry verified = new ResultEntry(X, 1, new MemberState.Verified());
        from(PARENT, results(OWN.id(), false, verified));
        assertThat(directory.outcome(OWN.id()).orElseThrow().complete()).isFalse();
        from(PARENT, results(OWN.id(), true));
        assertThat(directory.outcome(OWN.id()).orElseThrow().complete()).isTrue();
        assertThat(directory.outcome(OWN.id()).orElseThrow().summary()).isEqualTo("1 of 1 verified");
    }

    private static MemberState withHook(HookRun run) {
        return new MemberState.Verified(Optional.of(run));
    }

    @Test
    void waitsForTheHookOfAMemberThatHasTheFile() {
        neighbours().send(OWN);
        from(PARENT, results(OWN.id(), false, entry(X, 0, new MemberState.Waiting())));
        from(PARENT, results(OWN.id(), true, entry(X, 1, withHook(HookRun.IN_PROGRESS))));
        after(60_000);
        assertThat(own().summary()).isEqualTo("1 of 1 verified");
        assertThat(own().complete()).isFalse();
        HookRun end = HookRun.ended(1, List.of("no such service"));
        from(PARENT, results(OWN.id(), false, entry(X, 2, withHook(end))));
        assertThat(own().complete()).isTrue();
        assertThat(own().hooks()).containsEntry(X.name(), end);
    }

    @Test
    void aMemberThatDiesWhileItsHookRunsHasTheFileAndNoHookThatWorked() {
        neighbours().send(OWN);
        from(PARENT, results(OWN.id(), false, entry(X, 0, new MemberState.Waiting())));
        from(PARENT, results(OWN.id(), true, entry(X, 1, withHook(HookRun.IN_PROGRESS))));
        from(PARENT, results(OWN.id(), false, entry(X, 0, new MemberState.Gone())));
        assertThat(own().complete()).isTrue();
        assertThat(own().verified()).containsExactly(X);
        assertThat(own().hooks().get(X.name()).output())
                .containsExactly("the member failed or became unreachable while its hook was running");
    }

    @Test
    void aResultWhoseHookHasSaidMuchTakesTheRoomOfSeveral() {
        neighbours().from(PARENT, announce(FOREIGN, false)).after(10);
        MemberState much = withHook(HookRun.ended(1, List.of("x".repeat(HookRun.CHARS_MAX))));
        from(CHILD, results(FOREIGN.id(), false, entry(X, 1, much), entry(CHILD, 1, much)));
        assertThat(sentTo(PARENT, TransferMessage.Results.class))
                .hasSize(2)
                .allMatch(message -> message.entries().size() == 1);
    }

    @Test
    void keepsTheSameResultWhateverTheOrderOfArrival() {
        ResultEntry early = new ResultEntry(X, 1, new MemberState.Receiving(5));
        ResultEntry late = new ResultEntry(X, 2, new MemberState.Receiving(9));
        ResultEntry gone = new ResultEntry(X, 0, new MemberState.Gone());
        ResultEntry verified = new ResultEntry(X, 3, new MemberState.Verified());
        assertThat(late.supersedes(early)).isTrue();
        assertThat(early.supersedes(late)).isFalse();
        assertThat(gone.supersedes(late)).isTrue();
        assertThat(late.supersedes(gone)).isFalse();
        assertThat(verified.supersedes(gone)).isTrue();
        assertThat(gone.supersedes(verified)).isFalse();
    }

    @Test
    void aMemberThatLostItsWayToTheRootIsWaitedForBeforeItIsGone() {
        membersAttached(members(SELF, X));
        send(OWN);
        detached(X, TreeEvent.Departure.LOST).after(LOST_PATIENCE.toMillis() - 1);
        assertThat(own().complete()).isFalse();
        assertThat(directory.nextWakeNanos()).isLessThanOrEqualTo(nowNanos + Fixtures.MILLI);
        after(1);
        assertThat(effects(CoordinatorEffect.ResultsChanged.class)).hasSize(1);
        assertThat(own().complete()).isTrue();
        assertThat(own().unverified()).containsExactly(entry(X, 0, new MemberState.Gone()));
    }

    @Test
    void aMemberThatFindsItsWayAgainIsNotGone() {
        membersAttached(members(SELF, X));
        send(OWN);
        detached(X, TreeEvent.Departure.LOST).after(1000);
        roster(List.of(X), List.of());
        after(2 * LOST_PATIENCE.toMillis());
        assertThat(own().complete()).isFalse();
        assertThat(own().unverified()).containsExactly(entry(X, 0, new MemberState.Waiting()));
    }

    @Test
    void aTransferThatBeginsWhileAMemberIsLostWaitsForItToo() {
        membersAttached(members(SELF, X));
        detached(X, TreeEvent.Departure.LOST).send(OWN);
        assertThat(own().summary()).isEqualTo("0 of 1 verified");
        assertThat(own().complete()).isFalse();
        after(LOST_PATIENCE.toMillis());
        assertThat(own().complete()).isTrue();
    }

    @Test
    void aNewRootWaitsForThoseWhomItKnowsOfAndDoesNotFind() {
        neighbours().send(OWN);
        from(PARENT, results(OWN.id(), true, entry(X, 1, new MemberState.Receiving(5))));
        neighbourDown(PARENT);
        roster(List.of(SELF), List.of());
        after(LOST_PATIENCE.toMillis() - 1);
        assertThat(own().complete()).isFalse();
        after(1);
        assertThat(own().complete()).isTrue();
        assertThat(own().unverified()).containsExactly(entry(X, 0, new MemberState.Gone()));
    }

    @Test
    void theNewestLifeOfAMemberCountsWhateverTheOrderOfArrival() {
        NodeId again = new NodeId("x", 2, "x:2");
        ResultEntry gone = entry(X, 0, new MemberState.Gone());
        ResultEntry old = entry(X, 9, new MemberState.Receiving(9));
        ResultEntry newest = entry(again, 1, new MemberState.Receiving(5));
        neighbours().send(OWN);
        for (List<ResultEntry> order : List.of(List.of(old, gone, newest), List.of(newest, gone, old))) {
            order.forEach(entry -> from(CHILD, results(OWN.id(), true, entry)));
            assertThat(own().membersCount()).isEqualTo(1);
            assertThat(own().unverified()).containsExactly(newest);
            assertThat(own().complete()).isFalse();
        }
        from(CHILD, results(OWN.id(), true, entry(again, 2, new MemberState.Verified())));
        assertThat(own().verified()).containsExactly(again);
        assertThat(own().complete()).isTrue();
    }

    @Test
    void aTransferThatIsKeptGoesOnForAMemberThatComesBackAsAnotherLife() {
        NodeId again = new NodeId("x", 2, "x:2");
        neighbours();
        roster(List.of(SELF, X), List.of());
        send(OWN);
        roster(List.of(), List.of(X));
        after(9_000);
        roster(List.of(again), List.of());
        after(60_000);
        assertThat(running.values()).containsExactly(OWN);
        from(CHILD, results(OWN.id(), false, entry(again, 1, new MemberState.Verified())));
        // The offer expired while that member was receiving.
        assertThat(effects(CoordinatorEffect.End.class)).hasSize(1);
    }

    @Test
    void aMemberThatWasStruckAndReportsAgainCountsByItsReports() {
        neighbours();
        roster(List.of(SELF, X), List.of());
        send(OWN);
        from(CHILD, results(OWN.id(), false, entry(X, 1, new MemberState.Receiving(5))));
        roster(List.of(), List.of(X));
        assertThat(own().unverified()).containsExactly(entry(X, 0, new MemberState.Gone()));
        assertThat(own().complete()).isTrue();

        roster(List.of(X), List.of());
        for (int version = 2; version < 20; version++) {
            ResultEntry report = entry(X, version, new MemberState.Receiving(version));
            after(1_000).from(CHILD, results(OWN.id(), false, report));
            assertThat(effects(CoordinatorEffect.ResultsChanged.class)).hasSize(1);
            assertThat(own().unverified()).containsExactly(report);
            assertThat(own().complete()).isFalse();
        }
        assertThat(running.values()).as("longer than a finished one is kept").containsExactly(OWN);
        from(CHILD, results(OWN.id(), false, entry(X, 20, new MemberState.Verified())));
        assertThat(own().verified()).containsExactly(X);
    }

    @Test
    void aStruckMemberWhoseReportsCeaseIsGoneAgain() {
        neighbours();
        roster(List.of(SELF, X), List.of());
        send(OWN);
        roster(List.of(), List.of(X));
        from(CHILD, results(OWN.id(), false, entry(X, 2, new MemberState.Receiving(5))));
        assertThat(own().complete()).isFalse();
        assertThat(directory.nextWakeNanos()).isLessThanOrEqualTo(nowNanos + 5_000 * Fixtures.MILLI);
        from(CHILD, results(OWN.id(), false, entry(X, 2, new MemberState.Receiving(5))));
        after(5_000);
        assertThat(effects(CoordinatorEffect.ResultsChanged.class)).hasSize(1);
        assertThat(own().unverified()).containsExactly(entry(X, 0, new MemberState.Gone()));
        assertThat(own().complete()).isTrue();
    }

    /** While the producer of a stream rests, a member that has come back has no progress to report. */
    @Test
    void aStruckMemberThatHasReportedIsWaitedForOnceMoreWhenTheStreamEnds() {
        neighbours();
        roster(List.of(SELF, X), List.of());
        TransferHeader stream = Fixtures.stream(SELF, 1000);
        send(stream);
        from(CHILD, results(stream.id(), false, entry(X, 1, new MemberState.Receiving(5))));
        roster(List.of(), List.of(X));
        after(20_000);
        directory.pipedInputEnded(nowNanos, stream.id());
        assertThat(own().complete()).isFalse();
        after(4_999);
        assertThat(own().complete()).isFalse();
        from(CHILD, results(stream.id(), false, entry(X, 2, new MemberState.Verified())));
        assertThat(own().complete()).isTrue();
        assertThat(own().verified()).containsExactly(X);
    }

    @Test
    void aStruckMemberThatSaysNothingWhenTheStreamHasEndedIsGone() {
        neighbours();
        roster(List.of(SELF, X), List.of());
        TransferHeader stream = Fixtures.stream(SELF, 1000);
        send(stream);
        from(CHILD, results(stream.id(), false, entry(X, 1, new MemberState.Receiving(5))));
        roster(List.of(), List.of(X));
        directory.pipedInputEnded(nowNanos, stream.id());
        after(5_000);
        assertThat(own().complete()).isTrue();
        assertThat(own().unverified()).containsExactly(entry(X, 0, new MemberState.Gone()));
    }

    /** It died before the root had heard of the transfer: the root does not know that anybody waits for it. */
    @Test
    void whoReportedOnceAndIsNotInTheRosterIsGone() {
        neighbours().send(OWN);
        ResultEntry report = entry(X, 1, new MemberState.Receiving(5));
        from(CHILD, results(OWN.id(), false, report));
        from(PARENT, results(OWN.id(), true, entry(PARENT, 1, new MemberState.Verified())));
        after(LOST_PATIENCE.toMillis() - 1);
        assertThat(own().unverified()).containsExactly(report);
        assertThat(directory.nextWakeNanos()).isLessThanOrEqualTo(nowNanos + Fixtures.MILLI);
        after(1);
        assertThat(effects(CoordinatorEffect.ResultsChanged.class)).hasSize(1);
        assertThat(own().unverified()).containsExactly(entry(X, 0, new MemberState.Gone()));
        assertThat(own().complete()).isTrue();
    }

    @Test
    void whoIsInTheRosterIsWaitedForHoweverLongItSaysNothing() {
        neighbours().send(OWN);
        ResultEntry report = entry(X, 1, new MemberState.Receiving(5));
        from(CHILD, results(OWN.id(), false, report));
        from(PARENT, results(OWN.id(), true, entry(X, 0, new MemberState.Waiting())));
        after(600_000);
        assertThat(own().unverified()).containsExactly(report);
    }

    @Test
    void passesOnBothWhatTheRosterAndWhatTheMemberSays() {
        neighbours().from(PARENT, announce(FOREIGN, false)).from(CHILD, announce(FOREIGN, true));
        after(200);
        ResultEntry gone = entry(X, 0, new MemberState.Gone());
        ResultEntry report = entry(X, 3, new MemberState.Receiving(7));
        from(PARENT, results(FOREIGN.id(), false, gone, report)).after(200);
        assertThat(resultsTo(CHILD)).containsExactlyInAnyOrder(gone, report);
    }

    @Test
    void keepsNoMoreMembersThanItsBoundAndSaysSoOnce() {
        neighbours().send(OWN);
        for (int i = 0; i < 5; i++) {
            from(
                    CHILD,
                    results(OWN.id(), false, new ResultEntry(Fixtures.node("m" + i), 1, new MemberState.Verified())));
        }
        assertThat(directory.outcome(OWN.id()).orElseThrow().membersCount()).isEqualTo(3);
        assertThat(refused).isEqualTo(1);
    }

    @Test
    void splitsManyResultsIntoBoundedMessages() {
        neighbours().from(PARENT, announce(FOREIGN, false));
        from(CHILD, results(FOREIGN.id(), false, new ResultEntry(X, 1, new MemberState.Verified())));
        from(CHILD, results(FOREIGN.id(), true, new ResultEntry(CHILD, 1, new MemberState.Verified())));
        localState(FOREIGN.id(), new MemberState.Failed("disk full")).after(200);
        List<TransferMessage> sent = sentTo(PARENT);
        assertThat(sent).hasSize(2);
        assertThat(sent).allMatch(m -> ((TransferMessage.Results) m).entries().size() <= 2);
        assertThat(((TransferMessage.Results) sent.get(0)).rosterCovered()).isFalse();
        assertThat(((TransferMessage.Results) sent.get(1)).rosterCovered()).isTrue();
    }
}
