package dev.banyan.overlay.engine.bulk.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.transfer.Fixtures;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A member that leaves stays until the source knows how the transfer ended for it, and the others pass that on at once. */
class GracefulLeaveTest extends OneDirectory {
    private static final ResultEntry VERIFIED = new ResultEntry(X, 3, new MemberState.Verified());
    private static final ResultEntry LEFT = left(X);

    private static ResultEntry left(NodeId node) {
        return new ResultEntry(node, 0, new MemberState.Left());
    }

    private void has(TransferHeader header) {
        localState(header.id(), new MemberState.Verified());
    }

    private List<CoordinatorEffect.ReadyToLeave> mayLeave() {
        return effects(CoordinatorEffect.ReadyToLeave.class);
    }

    @Test
    void whoHasNothingToSayLeavesAtOnce() {
        leave();
        assertThat(mayLeave()).containsExactly(new CoordinatorEffect.ReadyToLeave(List.of()));
        leave();
        assertThat(mayLeave()).as("said once").isEmpty();
        assertThat(directory.nextWakeNanos()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void whoHasTheFileSaysSoAtOnceAndLeavesWhenTheSourceKnows() {
        neighbours().from(PARENT, announce(FOREIGN, false));
        has(FOREIGN);
        assertThat(sentTo(PARENT)).as("gathered").isEmpty();
        leave();
        assertThat(sentTo(PARENT))
                .containsExactly(
                        results(FOREIGN.id(), false, new ResultEntry(SELF, 2, new MemberState.Verified()), left(SELF)));
        assertThat(mayLeave()).isEmpty();
        from(PARENT, results(FOREIGN.id(), false, left(SELF)));
        assertThat(mayLeave()).containsExactly(new CoordinatorEffect.ReadyToLeave(List.of()));
        assertThat(sentTo(PARENT)).isEmpty();
    }

    @Test
    void whoLacksSomeOfTheFileLeavesAtOnce() {
        neighbours().from(PARENT, announce(FOREIGN, false));
        leave();
        assertThat(mayLeave()).hasSize(1);
        after(1);
        has(FOREIGN);
        assertThat(sentTo(PARENT)).as("it came while its children moved").hasSize(1);
        assertThat(mayLeave()).isEmpty();
    }

    @Test
    void aSourceLeavesAtOnce() {
        neighbours().send(OWN);
        has(OWN);
        leave();
        assertThat(mayLeave()).hasSize(1);
    }

    @Test
    void nobodyWaitsForADeadParentForLongerThanItsTime() {
        neighbours().from(PARENT, announce(FOREIGN, false));
        has(FOREIGN);
        leave();
        after(LEAVE_TIMEOUT.toMillis() - 1);
        assertThat(mayLeave()).isEmpty();
        assertThat(directory.nextWakeNanos()).isLessThanOrEqualTo(nowNanos + Fixtures.MILLI);
        after(1);
        assertThat(mayLeave()).containsExactly(new CoordinatorEffect.ReadyToLeave(List.of(FOREIGN.id())));
    }

    @Test
    void whoLosesItsParentWhileItLeavesTellsTheNext() {
        neighbours().from(PARENT, announce(FOREIGN, false));
        has(FOREIGN);
        leave();
        neighbourDown(PARENT).neighbourUp(X, LinkRole.PARENT);
        from(X, announce(FOREIGN, false));
        assertThat(sentTo(X))
                .containsExactly(
                        results(FOREIGN.id(), false, new ResultEntry(SELF, 2, new MemberState.Verified()), left(SELF)));
        from(X, results(FOREIGN.id(), false, left(SELF)));
        assertThat(mayLeave()).containsExactly(new CoordinatorEffect.ReadyToLeave(List.of()));
    }

    @Test
    void aFarewellIsNotGatheredAndItsAnswerGoesTheWayItCame() {
        neighbours().from(PARENT, announce(FOREIGN, false));
        from(CHILD, results(FOREIGN.id(), false, VERIFIED, LEFT));
        assertThat(sentTo(PARENT)).containsExactly(results(FOREIGN.id(), false, VERIFIED, LEFT));
        assertThat(sentTo(CHILD)).isEmpty();
        from(PARENT, results(FOREIGN.id(), false, LEFT));
        assertThat(sentTo(CHILD)).containsExactly(results(FOREIGN.id(), false, LEFT));
        assertThat(sentTo(PARENT)).isEmpty();
    }

    @Test
    void whatTheSourceIsKnownToHaveIsAnsweredAtOnce() {
        neighbours().from(PARENT, announce(FOREIGN, false));
        from(CHILD, results(FOREIGN.id(), false, VERIFIED, LEFT));
        from(PARENT, results(FOREIGN.id(), false, LEFT));
        neighbourUp(X, LinkRole.CHILD);
        from(X, results(FOREIGN.id(), false, VERIFIED, LEFT));
        assertThat(sentTo(X)).containsExactly(results(FOREIGN.id(), false, LEFT));
        assertThat(sentTo(PARENT)).isEmpty();
    }

    @Test
    void theSourceAnswersAFarewellAndCountsTheMemberByItsResult() {
        neighbours().send(OWN);
        from(CHILD, results(OWN.id(), false, VERIFIED, LEFT));
        assertThat(sentTo(CHILD)).containsExactly(results(OWN.id(), false, LEFT));
        assertThat(directory.outcome(OWN.id()).orElseThrow().verified()).containsExactly(X);
    }

    @Test
    void manyAnswersGoInMessagesOfBoundedSize() {
        neighbours().send(OWN);
        List<ResultEntry> farewells = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            NodeId member = Fixtures.node("m" + i);
            farewells.add(new ResultEntry(member, 1, new MemberState.Verified()));
            farewells.add(left(member));
        }
        from(CHILD, new TransferMessage.Results(OWN.id(), farewells, false));
        assertThat(sentTo(CHILD))
                .containsExactly(
                        results(OWN.id(), false, left(Fixtures.node("m0")), left(Fixtures.node("m1"))),
                        results(OWN.id(), false, left(Fixtures.node("m2"))));
    }

    @Test
    void theRosterSayingThatAMemberLeftWithoutTheFileIsNoFarewell() {
        neighbours().send(OWN);
        from(PARENT, results(OWN.id(), true, new ResultEntry(X, 1, new MemberState.Receiving(5)), LEFT));
        assertThat(sentTo(PARENT)).isEmpty();
        assertThat(directory.outcome(OWN.id()).orElseThrow().unverified()).containsExactly(LEFT);
    }

    @Test
    void theRootAnswersForASourceThatIsGone() {
        membersAttached(members(SELF, X, FOREIGN.source()));
        neighbours().from(CHILD, announce(FOREIGN, true));
        neighbourUp(X, LinkRole.CHILD).from(X, results(FOREIGN.id(), false, VERIFIED, LEFT));
        assertThat(sentTo(X)).as("while it is there").isEmpty();
        detached(FOREIGN.source(), TreeEvent.Departure.GONE);
        assertThat(sentTo(X)).containsExactly(results(FOREIGN.id(), false, LEFT));
        has(FOREIGN);
        leave();
        assertThat(mayLeave()).hasSize(1);
    }

    @Test
    void aNewRootThatHasNotHeardOfTheSourceYetWaitsForIt() {
        neighbours().from(CHILD, announce(FOREIGN, true));
        neighbourUp(X, LinkRole.CHILD).from(X, results(FOREIGN.id(), false, VERIFIED, LEFT));
        membersAttached(members(SELF, X));
        assertThat(sentTo(X)).isEmpty();
        after(1000);
        assertThat(sentTo(X)).isEmpty();
        membersAttached(members(FOREIGN.source()));
        from(CHILD, results(FOREIGN.id(), false, LEFT));
        assertThat(sentTo(X)).containsExactly(results(FOREIGN.id(), false, LEFT));
    }

    /** While the tree changes, two neighbours may each take the other for the way to the source. */
    @Test
    void aFarewellThatComesBackIsNoAnswer() {
        neighbours().from(PARENT, announce(FOREIGN, false));
        has(FOREIGN);
        leave();
        from(PARENT, results(FOREIGN.id(), false, new ResultEntry(SELF, 2, new MemberState.Verified()), left(SELF)));
        assertThat(mayLeave()).isEmpty();
        neighbourDown(PARENT);
        assertThat(mayLeave()).isEmpty();
        neighbourUp(X, LinkRole.PARENT).from(X, announce(FOREIGN, false));
        from(X, results(FOREIGN.id(), false, left(SELF)));
        assertThat(mayLeave()).containsExactly(new CoordinatorEffect.ReadyToLeave(List.of()));
    }
}
