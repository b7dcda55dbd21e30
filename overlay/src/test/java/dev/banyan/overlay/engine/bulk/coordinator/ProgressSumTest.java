package dev.banyan.overlay.engine.bulk.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ProgressSumTest {
    private static final NodeId PARENT = new NodeId("parent", 1, "parent:1");
    private static final NodeId CHILD = new NodeId("child", 1, "child:1");
    private static final NodeId OTHER = new NodeId("other", 1, "other:1");

    private final ProgressSum sum = new ProgressSum(Duration.ofSeconds(1), Duration.ofMillis(200));

    private List<String> sentAt(long millis, NodeId towardsSource) {
        List<String> sent = new ArrayList<>();
        sum.sendIfDue(
                Optional.of(towardsSource), millis * 1_000_000, (peer, bytes) -> sent.add(peer.name() + " " + bytes));
        return sent;
    }

    @BeforeEach
    void reportOnce() {
        sum.setOwnBytes(1);
        sum.received(CHILD, 10);
        assertThat(sentAt(0, PARENT)).containsExactly("parent 11");
    }

    @Test
    void ownProgressWaitsForTheProgressInterval() {
        sum.setOwnBytes(2);

        assertThat(sentAt(999, PARENT)).isEmpty();
        assertThat(sentAt(1000, PARENT)).containsExactly("parent 12");
    }

    @Test
    void aNeighboursSumIsRelayedAsQuicklyAsResults() {
        sum.received(CHILD, 20);

        assertThat(sentAt(199, PARENT)).isEmpty();
        assertThat(sentAt(200, PARENT)).containsExactly("parent 21");
    }

    @Test
    void aSubtreeThatMovesAwayIsSubtractedAtOnce() {
        sum.removeNeighbour(CHILD);

        assertThat(sentAt(1, PARENT)).containsExactly("parent 1");
    }

    @Test
    void aNodeThatMovesReportsOnlyAfterTheOldPathHasSubtractedIt() {
        sum.removeNeighbour(PARENT);

        assertThat(sentAt(5000, OTHER)).isEmpty();
        assertThat(sentAt(5999, OTHER)).isEmpty();
        assertThat(sentAt(6000, OTHER)).containsExactly("other 11");
    }

    @Test
    void aSumIsRetractedFromANeighbourThatNoLongerLeadsToTheSource() {
        assertThat(sentAt(5000, CHILD)).containsExactly("parent 0");
        assertThat(sentAt(6000, CHILD)).containsExactly("child 1");
        assertThat(sentAt(7000, PARENT)).containsExactly("child 0");
        assertThat(sentAt(8000, PARENT)).containsExactly("parent 11");
    }
}
