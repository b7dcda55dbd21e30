package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.within;

import dev.banyan.sim.NetworkShape.RateChange;
import dev.banyan.sim.NetworkShape.Rates;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class NetworkShapeTest {
    @Test
    void theBoundCountsTheSourceAllUplinksAndOnlyAwaitedDownlinks() {
        assertThat(NetworkShape.predefined().stream()
                        .mapToDouble(NetworkShape::lowerBoundSeconds)
                        .toArray())
                .containsExactly(new double[] {12, 16, 12, 12, 9.6}, within(1e-3));
    }

    @Test
    void theBoundFollowsRateChanges() {
        assertThat(boundOfEqualLinks(change(4, 0, 10, 20))).isCloseTo(4 + 16, within(1e-3));
        assertThat(boundOfEqualLinks(change(4, 3, 20, 2))).isCloseTo(4 + 80, within(1e-3));
        assertThat(boundOfEqualLinks(change(8, 0, 20, 20), change(4, 0, 10, 20)))
                .isCloseTo(14, within(1e-3));
        assertThat(boundOfEqualLinks(change(13, 0, 1, 1))).isCloseTo(12, within(1e-3));
    }

    @Test
    void randomNetworksStayInTheirRanges() {
        for (int seed = 0; seed < 30; seed++) {
            NetworkShape shape = NetworkShape.random(seed, 2 + seed);
            assertThat(shape.lowerBoundSeconds()).isBetween(20.0, 20.01);
            assertThat(NetworkShape.randomChanging(seed, 2 + seed).lowerBoundSeconds())
                    .isBetween(20.0, 20.01);
            assertThat(shape.awaited()).hasSize(1 + seed).allSatisfy(host -> {
                Rates rates = shape.hosts().get(host).rates();
                assertThat(rates.uplinkBitsPerSecond()).isBetween(1_000_000L, 30_000_000L);
                assertThat(rates.downlinkBitsPerSecond()).isBetween(rates.uplinkBitsPerSecond(), 50_000_000L);
                assertThat(ShapedTransfer.delay(shape, 0, host)).isBetween(Duration.ofMillis(3), Duration.ofMillis(75));
            });
        }
    }

    @Test
    void theSeedDeterminesTheNetwork() {
        assertThat(NetworkShape.randomChanging(1, 8)).isEqualTo(NetworkShape.randomChanging(1, 8));
        assertThat(NetworkShape.random(1, 8).hosts())
                .isNotEqualTo(NetworkShape.random(2, 8).hosts());
    }

    @Test
    void rejectsANetworkWithoutRecipients() {
        assertThatIllegalArgumentException().isThrownBy(() -> NetworkShape.random(1, 1));
    }

    private static RateChange change(int seconds, int host, long uplinkMbit, long downlinkMbit) {
        return new RateChange(
                Duration.ofSeconds(seconds), host, new Rates(uplinkMbit * 1_000_000, downlinkMbit * 1_000_000));
    }

    private static double boundOfEqualLinks(RateChange... changes) {
        NetworkShape equal = NetworkShape.equal();
        return new NetworkShape("changed", equal.hosts(), 0, List.of(changes), equal.fileBytes()).lowerBoundSeconds();
    }
}
