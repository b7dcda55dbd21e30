package dev.banyan.dist.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Planned maintenance needs no action on the other nodes, so they log no warnings. */
@Tag("long")
class QuietRestartTest {
    @TempDir
    Path directory;

    @Test
    @Tag("extended")
    void aRollingRestartCausesNoWarningsOnTheOtherNodes() throws Exception {
        try (ProcessFleet fleet = new ProcessFleet(directory, 3, "").startAll()) {
            awaitCluster(fleet);
            for (NodeProcess restarted : fleet.all()) {
                Map<NodeProcess, Integer> offsets = new HashMap<>();
                fleet.without(restarted)
                        .forEach(other -> offsets.put(other, other.output().length()));

                restarted.signal("TERM");
                restarted.exitCode();
                fleet.startDead();
                awaitCluster(fleet);

                offsets.forEach((other, offset) ->
                        assertThat(other.output().substring(offset)).doesNotContain(" WARN ", " ERROR "));
            }
        }
    }

    private static void awaitCluster(ProcessFleet fleet) {
        await().ignoreExceptions()
                .until(() -> fleet.all().stream().allMatch(node -> node.isMember() && node.members() == 3));
    }
}
