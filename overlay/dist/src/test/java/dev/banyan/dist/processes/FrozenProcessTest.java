package dev.banyan.dist.processes;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.dist.processes.ProcessFleet.Interior;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that stand still for long, up to beyond the time after which the cluster downs them. Takes minutes. */
@Tag("extended")
class FrozenProcessTest {
    private static final int FILE_BYTES = 100_000_000;

    @TempDir
    static Path directory;

    private static ProcessFleet fleet;

    @BeforeAll
    static void start() throws Exception {
        fleet = new ProcessFleet(directory, 5, """
                tree.fan-out = 2
                link.up-limit = 160mbit
                """).startAll();
    }

    @AfterAll
    static void stop() {
        fleet.close();
    }

    /** Freezes an interior node in mid-transfer; returns it when it has thawed and has the file. */
    private static NodeProcess freeze(String fileName, Duration time) throws Exception {
        NodeProcess root = fleet.root();
        Path file = fleet.randomFile(fileName, FILE_BYTES);
        String sending = root.sendSlowly(file);
        Interior frozen = fleet.interiorReceiving(root, file, 0.02);
        Instant frozenAt = Instant.now();
        frozen.node().signal("STOP");
        root.hurry(sending);
        for (NodeProcess child : frozen.children()) {
            child.awaitMoveFrom(frozen.node(), frozenAt);
        }
        assertThat(root.members())
                .as("members, as long as the cluster has not given the frozen node up")
                .isEqualTo(5);
        for (NodeProcess node : fleet.without(root, frozen.node())) {
            ProcessFleet.awaitFile(node, file);
        }
        await("the freeze")
                .atMost(time.plus(SOON))
                .until(() -> Duration.between(frozenAt, Instant.now()).compareTo(time) > 0);
        frozen.node().signal("CONT");
        ProcessFleet.awaitFile(frozen.node(), file);
        return frozen.node();
    }

    @Test
    void aNodeThatStandsStillForTwentySecondsFinishesWhenItGoesOn() throws Exception {
        Instant begin = Instant.now();
        NodeProcess thawed = freeze("twenty.bin", Duration.ofSeconds(20));

        assertThat(thawed.journalHas("CONTROL_LOST", begin)).isFalse();
        fleet.root().awaitTreeOf(5);
    }

    @Test
    void aNodeThatWasDownedMeanwhileRejoinsAndFinishes() throws Exception {
        Instant begin = Instant.now();
        NodeProcess thawed = freeze("ninety.bin", Duration.ofSeconds(90));

        await("the node is a member again")
                .failFast(() -> assertThat(thawed.isAlive()).as(thawed.output()).isTrue())
                .until(() -> thawed.journalHas("CONTROL_RESTORED", begin));
        assertThat(thawed.journalHas("CONTROL_LOST", begin)).isTrue();
        fleet.root().awaitTreeOf(5);
    }
}
