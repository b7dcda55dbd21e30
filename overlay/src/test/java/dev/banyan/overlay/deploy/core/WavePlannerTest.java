package dev.banyan.overlay.deploy.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WavePlannerTest {
    /** A member's site is the first two letters of its name. The one named {@code ap-ci} has no hook. */
    private static List<List<String>> waves(int canary, int batch, boolean percent, boolean bySite, String... names) {
        SortedMap<String, Report> reports = new TreeMap<>();
        Stream.of(names)
                .forEach(name -> reports.put(
                        name,
                        Report.of(Report.State.STAGED, "").withFlagIf(Report.Flag.CHECKED, !name.equals("ap-ci"))));
        Strategy strategy = new Strategy(
                canary,
                batch,
                percent,
                Duration.ZERO,
                false,
                bySite,
                new Strategy.Gate(Duration.ZERO, Duration.ZERO, 0, true, 50),
                1);
        return WavePlanner.allWaves(
                strategy,
                new Survey(
                        reports,
                        List.of(),
                        Stream.of(names).collect(Collectors.toMap(name -> name, name -> name.substring(0, 2))),
                        (member, selector) -> true));
    }

    @Test
    void aWaveIsSpreadOverTheSites() {
        assertThat(waves(0, 2, false, false, "eu-1", "eu-2", "us-1", "us-2"))
                .containsExactly(List.of("eu-1", "us-1"), List.of("eu-2", "us-2"));
    }

    @Test
    void siteBySiteNoWaveSpansTwoSites() {
        assertThat(waves(0, 2, false, true, "eu-1", "eu-2", "eu-3", "us-1"))
                .containsExactly(List.of("eu-1", "eu-2"), List.of("eu-3"), List.of("us-1"));
    }

    @Test
    void aMemberWithoutAHookIsNoCanary() {
        assertThat(waves(1, 0, false, false, "ap-ci", "eu-1")).containsExactly(List.of("eu-1"), List.of("ap-ci"));
    }

    @Test
    void aSmallPercentageStillActivatesOneMember() {
        assertThat(waves(0, 10, true, false, "eu-1", "eu-2")).hasSize(2);
    }
}
