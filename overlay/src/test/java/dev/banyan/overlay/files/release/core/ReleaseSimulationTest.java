package dev.banyan.overlay.files.release.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.Cases;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class ReleaseSimulationTest {
    private static final int[] SEEDS = Cases.seeds("banyan.releases", 10_000);

    @Test
    void whatCommandsReportEqualsWhatMembersHave() {
        ReleaseSimulation.Counts counts = new ReleaseSimulation.Counts();

        for (long seed : SEEDS) {
            new ReleaseSimulation(seed, counts).run();
        }

        assertThat(List.of(counts.superseded, counts.repeated, counts.rollbacks, counts.supplied, counts.pruned))
                .as("how often each kind of event occurred")
                .allMatch(count -> count > SEEDS.length / 10);
    }
}
