package dev.banyan.overlay.group.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.NodeId;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class VanishedMembersTest {
    private static final long MINUTE = TimeUnit.MINUTES.toNanos(1);

    private final VanishedMembers vanished = new VanishedMembers(edge("self"));

    private static NodeId edge(String name) {
        return NodeId.edge(name, 1, name + ":1");
    }

    private void vanish(String prefix, int count, long nowNanos) {
        for (int i = 0; i < count; i++) {
            vanished.add(edge(prefix + i), nowNanos);
        }
    }

    @Test
    void keepsMembersOfAPartitionBetweenTwoMassFailures() {
        vanish("before", 1_000, 0);
        vanish("partitioned", 20, 5 * MINUTE);
        vanish("after", 1_000, 10 * MINUTE);
        assertThat(vanished.members(10 * MINUTE))
                .hasSize(VanishedMembers.LIMIT)
                .filteredOn(member -> member.name().startsWith("partitioned"))
                .hasSizeGreaterThanOrEqualTo(5);
    }

    @Test
    void makesRoomForAPartitionAfterManySingleFailures() {
        for (int i = 0; i < 100; i++) {
            vanish("single" + i + "-", 1, i * MINUTE);
        }
        vanish("partitioned", 20, 100 * MINUTE);
        assertThat(vanished.members(100 * MINUTE))
                .anyMatch(member -> member.name().startsWith("partitioned"));
    }

    @Test
    void dropsMembersThatReturnAndTheOthersAfterADay() {
        vanish("m", 2, 0);
        vanished.remove("m0");
        assertThat(vanished.members(MINUTE)).containsExactly(edge("m1"));
        assertThat(vanished.members(TimeUnit.DAYS.toNanos(1))).isEmpty();
    }
}
