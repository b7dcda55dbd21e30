package dev.banyan.bench.live.fanout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.Watcher;
import dev.banyan.bench.live.Latencies;
import dev.banyan.bench.options.Parsed;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class FanoutBenchTest {
    private final List<String> notes = new ArrayList<>();
    private final Watcher watcher = new Watcher() {
        @Override
        public void progress(int done, int total, String what) {}

        @Override
        public void note(String line) {
            notes.add(line);
        }
    };

    private static final FanoutTurn DONE =
            new FanoutTurn(1, 100, 2, 0, 1_000_000, new Latencies.Figures(1, 1, 1, 1, 10), 0, 0, 0);

    private static FanoutOptions brief(Contestant... contestants) {
        return Parsed.options(
                FanoutOptions.class,
                "--subscribers 1 --window 10 --rounds 1 --warm-up 0 --seconds 0.1 --contestants "
                        + Stream.of(contestants).map(Contestant::label).collect(Collectors.joining(",")));
    }

    @Test
    @Tag("benchmark")
    void measuresWhoIsThereAndTellsWhyTheOthersAreLeftOut() {
        // The systems that Banyan is compared with are no part of the build that tests run in.
        FanoutReport report = new FanoutBench(brief(Contestant.TCP_TREE, Contestant.NATS), watcher).run();

        FanoutReport.Figures tree = report.contestants().get("tcp-tree");
        assertThat(tree.startSeconds().median()).isPositive();
        assertThat(tree.p99Millis()).isNotNull();
        assertThat(tree.memoryMegabytes().median()).isGreaterThan(20);
        assertThat(tree.failures()).isEmpty();
        assertThat(report.contestants().get("nats").failures())
                .singleElement()
                .asString()
                .startsWith("skipped: ")
                .contains("./banyan");
        assertThat(notes).singleElement().asString().startsWith("nats is skipped: ");
    }

    @Test
    void failsIfNobodyIsThere() {
        FanoutBench bench = new FanoutBench(brief(Contestant.JGROUPS), watcher);

        assertThatThrownBy(bench::run)
                .isInstanceOf(BenchException.class)
                .hasMessageStartingWith("all systems failed: jgroups: skipped: ");
    }

    @Test
    void triesAgainWhoFailedOnceOrSucceededSince() {
        assertThat(FanoutBench.isGivenUp(List.of())).isFalse();
        assertThat(FanoutBench.isGivenUp(Arrays.asList((FanoutTurn) null))).isFalse();
        assertThat(FanoutBench.isGivenUp(Arrays.asList(null, DONE, null))).isFalse();
        assertThat(FanoutBench.isGivenUp(Arrays.asList(null, null, DONE))).isFalse();
    }

    @Test
    void givesUpWhoFailedTwiceInARow() {
        assertThat(FanoutBench.isGivenUp(Arrays.asList(null, null))).isTrue();
        assertThat(FanoutBench.isGivenUp(Arrays.asList(DONE, null, null))).isTrue();
    }
}
