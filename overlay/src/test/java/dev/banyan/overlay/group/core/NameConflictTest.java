package dev.banyan.overlay.group.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class NameConflictTest {
    private static final long SECOND = 1_000_000_000L;
    private static final NodeId OLDER = NodeId.edge("web", 1, "original:7");
    private static final NodeId YOUNGER = NodeId.edge("web", 2, "clone:7");

    private static List<String> verdicts(NodeId self, NodeId other, LongStream seconds) {
        NameConflict conflict = new NameConflict(self);
        return seconds.boxed()
                .flatMap(second -> conflict.overwrittenBy(other, second * SECOND).stream())
                .toList();
    }

    @Test
    void stopsOnlyTheYoungerMemberAndNamesTheOther() {
        assertThat(verdicts(YOUNGER, OLDER, LongStream.range(0, 30)))
                .singleElement()
                .asString()
                .contains("another node named web is running at original:7", "banyan.name");
        assertThat(verdicts(OLDER, YOUNGER, LongStream.range(0, 30))).isEmpty();
    }

    @Test
    void toleratesAPredecessorThatIsStillLeavingAndItsLateEntries() {
        assertThat(verdicts(YOUNGER, OLDER, LongStream.of(0, 1, 2, 3, 4, 5, 600, 1200)))
                .isEmpty();
    }

    @Test
    void leavesTwoCoreNodesToTheCluster() {
        assertThat(verdicts(
                        new NodeId("web", 2, "clone:6"), new NodeId("web", 1, "original:6"), LongStream.range(0, 30)))
                .isEmpty();
    }
}
