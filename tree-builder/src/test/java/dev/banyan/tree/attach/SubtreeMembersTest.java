package dev.banyan.tree.attach;

import static dev.banyan.tree.attach.Stand.id;
import static dev.banyan.tree.attach.Stand.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.Effect;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Rank;
import dev.banyan.tree.protocol.TreeEvent;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SubtreeMembersTest {
    private final AttachContext context = new AttachContext(
            new Member(Stand.ME, new Rank(0, 1, Stand.ME), 4, "me:1"), Stand.settings(), new SplittableRandom(1));
    private final Place place = new Place(context);
    private final SubtreeMembers roster = new SubtreeMembers(context, place);

    private void attached(String via, String node, long number, String parent) {
        roster.apply(id(via), new MembershipRecord(member(node), number, Optional.of(id(parent)), false, false));
    }

    private void detached(String via, String node, long number, boolean gone) {
        roster.apply(id(via), new MembershipRecord(member(node), number, Optional.empty(), gone, false));
    }

    private SortedMap<NodeId, NodeId> parents() {
        TreeMap<NodeId, NodeId> parents = new TreeMap<>();
        roster.forEach((m, parent) -> parents.put(m.id(), parent));
        return parents;
    }

    private void atRoot() {
        place.becomeRoot();
    }

    private void passMillis(long millis) {
        context.beginInput(context.now() + millis * Stand.MILLI);
        roster.tick();
    }

    @Test
    void theNewerAttachmentWinsWhicheverReportComesFirst() {
        attached("a", "a", 1, "me");
        attached("b", "b", 1, "me");
        attached("b", "x", 2, "b");
        attached("a", "x", 1, "a");
        assertThat(parents()).containsEntry(id("x"), id("b"));
        detached("a", "x", 1, false);
        assertThat(parents()).containsEntry(id("x"), id("b"));
    }

    @Test
    void aMemberThatMovesTakesItsSubtreeAlong() {
        attached("a", "a", 1, "me");
        attached("b", "b", 1, "me");
        attached("a", "x", 1, "a");
        attached("a", "y", 1, "x");
        assertThat(roster.size(id("a"))).isEqualTo(3);
        attached("b", "x", 2, "b");
        attached("b", "y", 1, "x");
        assertThat(roster.size(id("a"))).isEqualTo(1);
        assertThat(roster.size(id("b"))).isEqualTo(3);
    }

    @Test
    void theRootStrikesAMemberWithItsSubtreeOnlyAfterTheGrace() {
        atRoot();
        attached("a", "a", 1, "me");
        attached("a", "x", 1, "a");
        detached("a", "a", 1, false);
        passMillis(Stand.settings().orphanGrace().toMillis() - 1);
        assertThat(parents()).containsOnlyKeys(id("a"), id("x"));
        passMillis(1);
        assertThat(parents()).isEmpty();
    }

    @Test
    void aMemberThatReturnsWithinTheGraceIsNotStruck() {
        atRoot();
        attached("a", "a", 1, "me");
        attached("a", "x", 1, "a");
        detached("a", "x", 1, false);
        attached("a", "x", 2, "a");
        passMillis(2 * Stand.settings().orphanGrace().toMillis());
        assertThat(parents()).containsKey(id("x"));
        assertThat(roster.nextEvictionNanos()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aDeadProcessIsStruckAtOnceAndItsChildrenHaveTheGrace() {
        atRoot();
        attached("a", "a", 1, "me");
        attached("a", "x", 1, "a");
        detached("a", "a", 1, true);
        assertThat(parents()).containsOnlyKeys(id("x"));
        passMillis(Stand.settings().orphanGrace().toMillis());
        assertThat(parents()).isEmpty();
    }

    @Test
    void theRootTellsWhoLeftFromWhoDied() {
        atRoot();
        attached("a", "a", 1, "me");
        attached("a", "polite", 1, "a");
        attached("a", "dead", 1, "a");
        context.takeEffects();
        roster.apply(id("a"), new MembershipRecord(member("polite"), 1, Optional.empty(), true, true));
        detached("a", "dead", 1, true);
        assertThat(context.takeEffects())
                .containsExactly(
                        new Effect.Emit(
                                new TreeEvent.MemberDetached(id("polite"), TreeEvent.Departure.LEFT, "left the group")),
                        new Effect.Emit(
                                new TreeEvent.MemberDetached(id("dead"), TreeEvent.Departure.GONE, "process exited")));
    }

    @Test
    void belowTheRootADetachedSubtreeIsForgottenAtOnceAndTheLossReported() {
        attached("a", "a", 1, "me");
        attached("a", "x", 1, "a");
        roster.takeRecordsToReport(10);
        detached("a", "a", 1, false);
        assertThat(parents()).isEmpty();
        assertThat(roster.takeRecordsToReport(10)).singleElement().satisfies(c -> {
            assertThat(c.member().id()).isEqualTo(id("a"));
            assertThat(c.parent()).isEmpty();
        });
    }

    @Test
    void aRepeatedFactIsNoNews() {
        attached("a", "a", 1, "me");
        roster.takeRecordsToReport(10);
        attached("a", "a", 1, "me");
        assertThat(roster.hasRecordsToReport()).isFalse();
    }

    @Test
    void aReportTakesNoMoreThanItsLimit() {
        attached("x", "x", 1, "me");
        attached("y", "y", 1, "me");
        attached("z", "z", 1, "me");
        assertThat(roster.takeRecordsToReport(2)).hasSize(2);
        assertThat(roster.takeRecordsToReport(2)).hasSize(1);
    }

    @Test
    void theBestMemberIsTheSuccessor() {
        attached("young", "young", 1, "me");
        attached("old", "old", 1, "me");
        assertThat(roster.highestRanked().map(Member::id)).contains(id("old"));
        detached("old", "old", 1, true);
        assertThat(roster.highestRanked().map(Member::id)).contains(id("young"));
    }

    @Test
    void aDeathWhileThereWasNoParentIsToldToTheNextOne() {
        attached("a", "a", 1, "me");
        roster.takeRecordsToReport(10);
        detached("a", "a", 1, true);
        roster.reportAll();
        assertThat(roster.takeRecordsToReport(10))
                .anyMatch(c -> c.member().id().equals(id("a")) && c.parent().isEmpty());
    }

    @Test
    void theDeathOfWhomOnlyTheRootStillCountsIsPassedOn() {
        detached("a", "x", 1, true);
        assertThat(roster.takeRecordsToReport(10)).anyMatch(c -> c.member().id().equals(id("x")));
    }

    @Test
    void theBestIsTheBestOfThoseThatAreLeft() {
        attached("young", "young", 1, "me");
        attached("young", "old", 1, "young");
        assertThat(roster.highestRanked()).contains(member("old"));
        detached("young", "old", 1, false);
        assertThat(roster.highestRanked()).contains(member("young"));
    }

    /** At the root: {@code mover} with {@code x} and {@code y} below it is under {@code a}. */
    private void twoChildrenAndAMover() {
        atRoot();
        attached("a", "a", 1, "me");
        attached("b", "b", 1, "me");
        attached("a", "mover", 1, "a");
        attached("a", "x", 1, "mover");
        attached("a", "y", 1, "mover");
    }

    @Test
    void whoeverIsNotNamedAgainAfterAMoveIsStruckAfterTheGrace() {
        twoChildrenAndAMover();
        attached("b", "mover", 2, "b");
        attached("b", "y", 1, "mover");
        passMillis(Stand.settings().orphanGrace().toMillis() - 1);
        assertThat(parents()).containsKey(id("x"));
        passMillis(1);
        assertThat(parents()).containsKey(id("y")).doesNotContainKey(id("x"));
    }

    @Test
    void theGraceCountsFromTheLastThatWasNamedAgain() {
        twoChildrenAndAMover();
        attached("b", "mover", 2, "b");
        long most = Stand.settings().orphanGrace().toMillis() - 1;
        passMillis(most);
        attached("b", "x", 1, "mover");
        passMillis(most);
        attached("b", "y", 1, "mover");
        passMillis(2 * most);
        assertThat(parents()).containsKeys(id("x"), id("y"));
    }

    @Test
    void theLateWordOfALineThatTheParentHasLeftIsNotBelieved() {
        twoChildrenAndAMover();
        attached("b", "mover", 2, "b");
        attached("a", "dead", 1, "mover");
        assertThat(parents()).doesNotContainKey(id("dead"));
        attached("b", "x", 1, "mover");
        detached("a", "x", 1, true);
        assertThat(parents()).containsKey(id("x"));
    }

    @Test
    void aLateDeathDoesNotHideTheLaterOneThatIsStillToBeReported() {
        attached("a", "a", 1, "me");
        detached("a", "x", 2, true);
        detached("a", "x", 1, true);
        assertThat(roster.takeRecordsToReport(10))
                .filteredOn(c -> c.member().id().equals(id("x")))
                .singleElement()
                .returns(2L, MembershipRecord::attachNumber);
    }

    @Test
    void aNewParentHearsOfMembersAfterThoseAboveThem() {
        attached("a", "a", 1, "me");
        attached("a", "x", 1, "a");
        attached("a", "y", 1, "a");
        attached("a", "x", 2, "y");
        roster.reportAll();
        assertThat(roster.takeRecordsToReport(10))
                .extracting(MembershipRecord::node)
                .containsExactly(id("a"), id("y"), id("x"));
    }

    /** The reports of a large subtree take many messages, and members move before the last one has been sent. */
    @Test
    @Tag("long")
    void theParentMissesNobodyIfMembersMoveWhileReportsAreQueued() {
        for (long seed = 0; seed < 500; seed++) {
            QueuedReports reports = new QueuedReports(seed);
            reports.moveAtRandom(30);

            assertThat(reports.missingAtTheParent()).as("seed %d", seed).isEmpty();
        }
    }
}
