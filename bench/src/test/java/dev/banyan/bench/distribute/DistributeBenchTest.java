package dev.banyan.bench.distribute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.banyan.bench.harness.Shell;
import dev.banyan.bench.harness.Watcher;
import dev.banyan.bench.options.Parsed;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** With hosts that are network namespaces; skipped where this user or this system cannot make them. */
class DistributeBenchTest {
    private static final int BYTES = 1 << 20;

    static final Watcher SILENT = new Watcher() {
        @Override
        public void progress(int done, int total, String what) {
            // Nobody looks.
        }

        @Override
        public void note(String line) {
            throw new AssertionError(line);
        }
    };

    @BeforeEach
    void hostsCanBeMade() {
        TestNetwork.assumeItCanBeMade();
    }

    @Test
    @Tag("benchmark")
    void plainCopiesTakeTheTimeThatTheirLinksAllowAndTheNetworkIsGoneAfterwards() {
        DistributeOptions options = Parsed.options(
                DistributeOptions.class, "--contestants star,chain --members 2 --runs 1 --warm-ups 0 --size " + BYTES);
        DistributeReport report = new DistributeBench(options, SILENT).run();
        assertThat(report.own()).isNull();
        DistributeReport.Figures star = report.peers().get("star");
        DistributeReport.Figures chain = report.peers().get("chain");
        assertThat(star).isNotNull();
        assertThat(chain).isNotNull();
        // Both copies share the source's link, in the chain only one does; what may leave at once costs no time.
        assertThat(star.ratioToBound()).isGreaterThan(1.7);
        assertThat(star.sourceCopies()).isBetween(2.0, 2.4);
        assertThat(chain.ratioToBound()).isGreaterThan(0.8);
        assertThat(chain.sourceCopies()).isBetween(1.0, 1.2);
        assertThat(star.fast()).isNull();
        assertThat(Shell.run("ip", "netns", "list"))
                .doesNotContain("banyan-bench-" + ProcessHandle.current().pid());
    }

    @ParameterizedTest
    @EnumSource(names = {"ARIA2", "LIBTORRENT", "INSTALLED"})
    @Tag("benchmark")
    void peersGetTheFileFromEachOther(Contestant contestant) {
        assumeTrue(contestant.isStandalone() || SwarmHost.isInstalled(contestant), contestant + " is installed");
        DistributeOptions options = Parsed.options(
                DistributeOptions.class,
                "--contestants " + contestant.label() + " --members 3 --runs 1 --warm-ups 0 --size " + 8 * BYTES);
        DistributeReport.Figures figures =
                new DistributeBench(options, SILENT).run().peers().get(contestant.label());
        assertThat(figures).isNotNull();
        assertThat(figures.ratioToBound()).isGreaterThan(0.9);
        assertThat(figures.sourceCopies()).isBetween(1.0, 3.3);
        assertThat(figures.cpuSecondsPerGB()).isPositive();
    }

    @Test
    @Tag("benchmark")
    void theSlowQuarterTakesLongerThanTheOthersAndIsMeasuredByItself() {
        DistributeOptions options = Parsed.options(
                DistributeOptions.class,
                "--contestants star --members 4 --slow-quarter --runs 1 --warm-ups 0 --size " + BYTES);
        DistributeReport.Figures star =
                new DistributeBench(options, SILENT).run().peers().get("star");
        assertThat(star).isNotNull();
        assertThat(star.fast()).isNotNull();
        assertThat(star.slow()).isNotNull();
        assertThat(star.slow().boundSeconds()).isEqualTo(0.336);
        assertThat(star.slow().ratioToBound()).isGreaterThan(0.8);
        assertThat(star.fast().boundSeconds()).isEqualTo(0.084);
        // Three copies at least share the source's link.
        assertThat(star.fast().ratioToBound()).isGreaterThan(2.4);
        assertThat(star.seconds())
                .isEqualTo(Math.max(star.fast().seconds(), star.slow().seconds()));
    }
}
