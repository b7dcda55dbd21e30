package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.sim.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A download that takes a minute at the slow rate, and 2.4 s at the fast one. */
@Tag("long")
class HandoverSimulationTest {
    private static final String KEY = "sha256:content";
    private static final int CHUNK = 128 * 1024;
    private static final long BYTES = 30_000_000;
    private static final long FAST = 100_000_000;
    private static final long SLOW = 4_000_000;

    private WorkloadGroup group;
    private int first;
    private List<Integer> others;

    static LongStream seeds() {
        return SimGroups.seeds(6);
    }

    private void grow(long seed, long uplink, long originRate) {
        SplittableRandom random = new SplittableRandom(seed);
        int members = 3 + random.nextInt(8);
        first = random.nextInt(members);
        others = IntStream.range(0, members).filter(i -> i != first).boxed().toList();
        group = SimGroups.grownOnUplinks(
                SimGroups.keeping(seed, 1 + (int) (seed % 4), Duration.ofMinutes(10)), members, uplink);
        group.origin().configure(BYTES, CHUNK, originRate / 8);
    }

    private void slowDown(int member, long uplink, long downlink) {
        group.simulation().limitBandwidth(member, uplink, downlink);
        group.origin().slowDown(group.node(member).orElseThrow().id(), downlink / 8);
    }

    private void request() {
        group.requestContent(first, KEY);
        group.simulation().runFor(Duration.ofSeconds(1));
        others.forEach(member -> group.requestContent(member, KEY));
    }

    private boolean has(int member) {
        return Workloads.of(group.node(member).orElseThrow()).fetches().isCached(KEY);
    }

    private void assertServed(List<Integer> members, int seconds) {
        Simulation simulation = group.simulation();
        simulation.runUntil(
                () -> members.stream().allMatch(this::has),
                simulation.nowNanos() + Duration.ofSeconds(seconds).toNanos());
        assertThat(members).as(SimGroups.rerun(simulation)).allMatch(this::has);
    }

    private void assertOrigin(int downloads, double copiesMax) {
        String rerun = SimGroups.rerun(group.simulation());
        assertThat(group.origin().downloadCount()).as(rerun).isEqualTo(downloads);
        assertThat(group.origin().sentBytes() / (double) BYTES).as(rerun).isLessThanOrEqualTo(copiesMax);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aFastMemberTakesOverFromASlowUplinkAndKeepsItsChunks(long seed) {
        grow(seed, FAST, FAST);
        slowDown(first, SLOW, FAST);
        request();
        group.simulation().runFor(Duration.ofSeconds(3));

        assertServed(others, 12);
        // The probe takes at least 2 MB.
        assertOrigin(2, 2.05);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aFastMemberTakesOverFromASlowDownlinkAndResumes(long seed) {
        grow(seed, FAST, FAST);
        slowDown(first, FAST, SLOW);
        request();

        assertServed(others, 15);
        assertServed(List.of(first), 70);
        assertOrigin(2, 1.25);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aSlowOriginIsOnlyProbed(long seed) {
        grow(seed, FAST, SLOW);
        request();

        assertServed(others, 65);
        assertOrigin(1, 1.05);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void nobodyTakesOverIfAllLinksAreSlow(long seed) {
        grow(seed, SLOW, SLOW);
        request();

        assertServed(others, 200);
        assertOrigin(1, 1.05);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aHandoverThatDoesNotHelpIsTheLast(long seed) {
        grow(seed, SLOW, FAST);
        request();

        assertServed(others, 200);
        assertThat(group.origin().downloadCount())
                .as(SimGroups.rerun(group.simulation()))
                .isLessThanOrEqualTo(2);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aSlowRecipientDoesNotTakeOver(long seed) {
        grow(seed, FAST, FAST);
        others.forEach(member -> slowDown(member, SLOW, SLOW));
        request();

        assertServed(others, 100);
        assertOrigin(1, 1.05);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aPreloadKeepsItsSource(long seed) {
        grow(seed, FAST, FAST);
        slowDown(first, SLOW, FAST);
        group.preload(first, KEY);
        group.simulation().runFor(Duration.ofSeconds(1));
        group.requestContent(others.get(0), KEY);

        assertServed(others, 200);
        assertOrigin(1, 1);
    }
}
