package dev.banyan.overlay.net.baseline;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ProbeScreenTest {
    private final ProbeScreen<Integer> screen = new ProbeScreen<>();

    @Test
    void runsOneTestForANodeAndReleasesItsLatestMessages() {
        assertThat(IntStream.rangeClosed(1, 6).filter(message -> screen.hold("a:1", message)))
                .containsExactly(1);
        assertThat(screen.passedRecentTest(0, "a:1")).isFalse();

        assertThat(screen.completeTest(0, "a:1", false)).containsExactly(3, 4, 5, 6);
        assertThat(screen.passedRecentTest(0, "a:1")).isTrue();
        assertThat(screen.passedRecentTest(ProbeScreen.VALID_FOR.toNanos(), "a:1"))
                .isFalse();
    }

    @Test
    void anUpgradedNodePassesAtOnce() {
        screen.completeTest(0, "a:1", true);
        assertThat(screen.failedRecentTest(1, "a:1")).isTrue();

        assertThat(screen.hold("a:1", 1)).isTrue();
        screen.completeTest(2, "a:1", false);
        assertThat(screen.passedRecentTest(2, "a:1")).isTrue();
    }

    @Test
    void boundsTheTestsInProgress() {
        assertThat(IntStream.rangeClosed(0, ProbeScreen.TESTS_MAX).filter(port -> screen.hold("a:" + port, 1)))
                .hasSize(ProbeScreen.TESTS_MAX);
    }
}
