package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.transfer.TransferStats;
import dev.banyan.tree.sim.Simulation;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** First transfers on links that differ or change. Times are multiples of the fluid bound. */
@Tag("long")
class UnequalNetworkSimulationTest {
    private static final double GIVE_UP = 8;

    static LongStream seeds() {
        return SimGroups.seeds(16);
    }

    private static ShapedTransfer send(NetworkShape shape) {
        return new ShapedTransfer(shape, 1, "").run(GIVE_UP);
    }

    private static void assertWithin(double ratio, ShapedTransfer sent) {
        assertThat(sent.ratio()).as("%s", sent).isLessThan(ratio);
        assertThat(sent.duplicateShare()).as("%s", sent).isLessThan(0.05);
        assertThat(sent.sum(TransferStats::protocolErrors)).as("%s", sent).isZero();
    }

    @Test
    void equalLinksNeedNoPullAndOneCopy() {
        ShapedTransfer sent = send(NetworkShape.equal());

        assertWithin(1.05, sent);
        assertThat(sent.sum(TransferStats::requestedChunks)).isZero();
        assertThat(sent.copiesFrom(0)).isEqualTo(1);
    }

    @Test
    void theSourceMakesUpForSlowUplinksAlsoInTheNextTransfer() {
        ShapedTransfer sent = send(NetworkShape.asymmetric());

        assertWithin(1.15, sent);
        assertWithin(1.15, sent.run(GIVE_UP));
    }

    @Test
    void nobodyWaitsForAMemberThatIsOrBecomesSlow() {
        for (NetworkShape shape : List.of(NetworkShape.slowMember(), NetworkShape.becomesSlow())) {
            ShapedTransfer sent = send(shape);

            assertWithin(1.3, sent);
            assertThat(sent.copiesFrom(0)).isLessThan(1.1);
        }
    }

    @ParameterizedTest
    @ValueSource(doubles = {1, 1.5})
    void theSourceStaysWithinItsCap(double copies) {
        ShapedTransfer sent = new ShapedTransfer(
                        NetworkShape.asymmetric(), 1, "banyan.bulk.max-source-copies = " + copies)
                .run(GIVE_UP);

        assertWithin(3, sent);
        assertThat(sent.copiesFrom(0)).isBetween(copies - 0.01, copies);
    }

    @Test
    void membersThatOnlyDialOutPullButUploadNothing() {
        ShapedTransfer sent = new ShapedTransfer(NetworkShape.asymmetric(), 1, "", 3).run(GIVE_UP);

        // A copy to each would take 1.4 times the bound.
        assertWithin(1.35, sent);
        assertThat(sent.copiesFrom(3) + sent.copiesFrom(4)).isZero();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void randomNetworksAreCloseToTheBound(long seed) {
        assertWithin(1.35, send(NetworkShape.random(seed, 6 + (int) (seed % 3))));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void pullsSurviveCrashesPausesCutsAndBadRelays(long seed) {
        int hosts = 9;
        ShapedTransfer sent = new ShapedTransfer(NetworkShape.randomChanging(seed, hosts), seed, "");
        Simulation simulation = sent.group.simulation();
        SplittableRandom random = new SplittableRandom(seed);
        List<Runnable> faults = List.of(
                () -> sent.group.crash(1),
                () -> SimGroups.freeze(simulation, 2, random.nextLong(6_000_000_000L)),
                () -> simulation.cutLink(3, random.nextInt(hosts)),
                () -> sent.group.node(4).orElseThrow().transfers().disk().setCorruptChance(0.5));
        faults.forEach(
                fault -> simulation.at(simulation.nowNanos() + random.nextLong(18_000_000_000L), "fault", fault));

        // The bound still counts the uplinks that have failed.
        assertWithin(3, sent.run(GIVE_UP));
    }

    /** Half of the networks have fewer than 100 members, because the cost of a run grows with their number. */
    @Test
    @Tag("extended")
    void largeNetworksWithChangingRatesAreCloseToTheBound() {
        double[] ratios = IntStream.rangeClosed(1, Integer.getInteger("banyan.networks", 5))
                .mapToDouble(seed -> {
                    int hosts = (int) (1000 / new SplittableRandom(-seed).nextDouble(1, 20));
                    ShapedTransfer sent = send(NetworkShape.randomChanging(seed, hosts));
                    System.out.println(sent);
                    assertWithin(GIVE_UP, sent);
                    assertThat(sent.linksMax()).as("%s", sent).isLessThanOrEqualTo(48);
                    return sent.ratio();
                })
                .sorted()
                .toArray();

        assertThat(ratios[(int) Math.ceil(0.95 * ratios.length) - 1]).isLessThanOrEqualTo(1.4);
    }
}
