package dev.banyan.overlay.deploy.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReportTest {
    private static final Report STALLED = new Report(
            Report.State.WAITING,
            "earlier",
            "v1",
            "no intact copy",
            List.of(),
            Set.of(Report.Flag.STALLED, Report.Flag.CHECKED));

    @Test
    void aStallInAnEarlierGenerationDoesNotCountAgainstTheNextOne() {
        Report relative = STALLED.relativeTo("next");

        assertThat(relative.state()).isEqualTo(Report.State.BEHIND);
        assertThat(relative.flags()).containsExactly(Report.Flag.CHECKED);
    }

    @Test
    void aStallInTheCurrentGenerationCounts() {
        assertThat(STALLED.relativeTo("earlier")).isEqualTo(STALLED);
    }
}
