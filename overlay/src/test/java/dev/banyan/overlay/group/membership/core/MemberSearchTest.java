package dev.banyan.overlay.group.membership.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MemberSearchTest {
    private final MemberSearch search = new MemberSearch(node(3));

    /** Lower numbers are older. */
    private static NodeId node(int number) {
        return new NodeId("n" + number, 1, "host:" + number);
    }

    private static List<String> cluster(int size) {
        return IntStream.rangeClosed(1, size).mapToObj(n -> node(n).address()).toList();
    }

    @Test
    void mergesAllAnswers() {
        search.answerReceived(List.of(node(2), node(3)));
        search.answerReceived(List.of(node(1)));

        assertThat(search.members()).containsExactlyInAnyOrder(node(1), node(2), node(3));
    }

    @Test
    void asksAllOtherNodesInTurnAndStartsOver() {
        assertThat(search.nextRound(cluster(5))).containsExactly("host:1", "host:2", "host:4");
        assertThat(search.nextRound(cluster(5))).containsExactly("host:5");
        assertThat(search.nextRound(cluster(5))).containsExactly("host:1", "host:2", "host:4");
    }

    @Test
    void afterAnAnswerAsksOnlyNodesOlderThanAllKnownMembers() {
        search.answerReceived(List.of(node(2)));
        assertThat(search.tryReserveQuestion("host:4")).isFalse();
        assertThat(search.nextRound(cluster(5))).containsExactly("host:1");

        search.answerReceived(List.of(node(1)));
        assertThat(search.nextRound(cluster(5))).isEmpty();
    }

    @Test
    void limitsTheQuestionsThatClusterEventsCause() {
        assertThat(cluster(9).stream().filter(search::tryReserveQuestion))
                .containsExactly("host:1", "host:2", "host:4");
    }

    @Test
    void stopsAfterTheLastRoundButAcceptsALateAnswer() {
        for (int round = 1; round < MemberSearch.ROUNDS_MAX; round++) {
            assertThat(search.nextRound(cluster(3))).isNotEmpty();
        }
        assertThat(search.nextRound(cluster(3))).isEmpty();

        search.answerReceived(List.of(node(1)));

        assertThat(search.members()).contains(node(1));
    }

    @Test
    void aListingOfOnlyThisNodeKeepsTheAnswers() {
        search.answerReceived(List.of(node(2)));
        search.listingReceived(List.of(node(3)));

        assertThat(search.members()).containsExactlyInAnyOrder(node(2), node(3));
        assertThat(search.isFinished()).isFalse();
    }

    @Test
    void aLateAnswerDoesNotRestoreAMemberThatLeftTheListing() {
        search.listingReceived(List.of(node(1), node(3)));
        search.listingReceived(List.of(node(3)));
        search.answerReceived(List.of(node(1)));

        assertThat(search.members()).containsExactly(node(3));
        assertThat(search.isFinished()).isTrue();
    }

    @Test
    void limitsTheNumberOfIntroducedMembers() {
        search.answerReceived(IntStream.range(1, 2 * MemberSearch.NAMED_IN_ANSWERS_MAX)
                .mapToObj(MemberSearchTest::node)
                .toList());

        assertThat(search.members()).hasSize(MemberSearch.NAMED_IN_ANSWERS_MAX + 1);
    }

    @Test
    void forgetsAMemberThatFailsBeforeAnyListingNamesIt() {
        NodeId self = new NodeId("b", 1, "host:2");
        MemberSearch young = new MemberSearch(self);
        young.answerReceived(List.of(new NodeId("a", 1, "host:1")));

        young.memberLost("host:1");

        assertThat(young.members()).containsExactly(self);
    }
}
