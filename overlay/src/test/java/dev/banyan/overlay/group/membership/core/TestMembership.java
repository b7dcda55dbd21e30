package dev.banyan.overlay.group.membership.core;

import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.List;

/** The settings and the starting nodes of the membership tests. */
final class TestMembership {
    static final MembershipSettings SETTINGS = new MembershipSettings(
            Duration.ofSeconds(60), Duration.ofSeconds(15), Duration.ofSeconds(10), Duration.ofSeconds(10), 100);

    static final Duration SEED_WAIT = Duration.ofSeconds(3);

    private TestMembership() {}

    static MembershipCore core(NodeId self, List<String> seeds, List<String> former) {
        return new MembershipCore(self, SeedList.of(seeds, false), former, SETTINGS, SEED_WAIT);
    }

    static MembershipCore starting(String self, List<String> seeds, String... former) {
        MembershipCore starting = core(new NodeId("n", 1, self), seeds, List.of(former));
        starting.started(0);
        return starting;
    }
}
