package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The cross-site limit holds for what enters a site and for what leaves it, and most of it is used. */
@Tag("long")
class SiteLimitSimulationTest {
    private static final long LIMIT = 20_000_000;
    private static final long FILE = 16 << 20;
    private static final int MEMBERS = 18;

    static LongStream seeds() {
        return SimGroups.seeds(6);
    }

    /** Records when chunks arrive over the link of each site. */
    private static final class Wan {
        private record Arrival(long nanos, int bytes) {}

        private final SitedGroup sited;
        private final Map<String, List<Arrival>> links = new TreeMap<>();

        Wan(SitedGroup sited) {
            this.sited = sited;
            sited.group.watchTraffic((from, to, bytes) -> {
                sited.sites.chunkArrived(from, to, bytes);
                if (!site(from).equals(site(to))) {
                    Arrival arrival = new Arrival(sited.simulation.nowNanos(), bytes);
                    for (String link : List.of("out of " + site(from), "into " + site(to))) {
                        links.computeIfAbsent(link, absent -> new ArrayList<>()).add(arrival);
                    }
                }
            });
        }

        private String site(NodeId node) {
            return sited.sites.siteOf(SimNames.index(node)).path();
        }

        /** The most by which any period exceeds the limit, in seconds of the limit. */
        double burstSeconds(String link) {
            double queued = 0;
            double most = 0;
            long last = 0;
            for (Arrival arrival : links.getOrDefault(link, List.of())) {
                queued = Math.max(0, queued - (arrival.nanos() - last) / 1e9) + seconds(arrival.bytes());
                last = arrival.nanos();
                most = Math.max(most, queued);
            }
            return most;
        }

        void assertLimited(String link, double burstSecondsMax) {
            assertThat(burstSeconds(link)).as("%s: %s", sited.rerun(), link).isLessThan(burstSecondsMax);
        }

        void assertAllLimited(double burstSecondsMax) {
            links.keySet().forEach(link -> assertLimited(link, burstSecondsMax));
        }
    }

    private static double seconds(long bytes) {
        return bytes * 8.0 / LIMIT;
    }

    private static void limitAll(SitedGroup sited, long bitsPerSecond) {
        IntStream.range(0, sited.members).forEach(member -> sited.group.limitCrossSite(member, bitsPerSecond));
    }

    /** Sends one file from each source at once, and returns the seconds until all members have all of them. */
    private static double sendAll(SitedGroup sited, List<Integer> sources, long bytes) {
        long began = sited.simulation.nowNanos();
        List<TransferId> ids = new ArrayList<>();
        for (int source : sources) {
            ids.add(sited.send(source, bytes));
            sited.simulation.runFor(Duration.ofMillis(1));
        }
        for (int i = 0; i < ids.size(); i++) {
            assertThat(sited.awaitOutcome(sources.get(i), ids.get(i)).verifiedCount())
                    .isEqualTo(sited.members - 1);
        }
        return (sited.simulation.nowNanos() - began) / 1e9;
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void oneTransferUsesTheLimitOfItsSitesAndNoMore(long seed) {
        SitedGroup sited = new SitedGroup(seed, 2 + Math.floorMod(seed, 3), 1, MEMBERS).formed();
        Wan wan = new Wan(sited);
        limitAll(sited, LIMIT);

        assertThat(sendAll(sited, List.of(1), 2 * FILE)).as(sited.rerun()).isLessThan(seconds(2 * FILE) / 0.85);
        wan.assertAllLimited(1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void concurrentTransfersFromAllSitesShareTheLimit(long seed) {
        SitedGroup sited = new SitedGroup(seed, 3, 1, MEMBERS).formed();
        Wan wan = new Wan(sited);
        limitAll(sited, LIMIT);

        // Four of the six files enter each site.
        assertThat(sendAll(sited, List.of(0, 1, 2, 0, 1, 2), FILE / 2))
                .as(sited.rerun())
                .isLessThan(seconds(4 * FILE / 2) / 0.8);
        wan.assertAllLimited(1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aSiteLimitsWhatEntersItThoughTheSendersHaveNoLimit(long seed) {
        SitedGroup sited = new SitedGroup(seed, 3, 1, MEMBERS).formed();
        Wan wan = new Wan(sited);
        sited.sites.membersOf("site-3").forEach(member -> sited.group.limitCrossSite(member, LIMIT));

        assertThat(sendAll(sited, List.of(0, 1), FILE)).as(sited.rerun()).isLessThan(seconds(2 * FILE) / 0.85);
        wan.assertLimited("into site-3", 1);
        wan.assertLimited("out of site-3", 1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aSiteLimitsWhatLeavesItThoughTheRecipientsHaveNoLimit(long seed) {
        SitedGroup sited = new SitedGroup(seed, 3, 1, MEMBERS).formed();
        Wan wan = new Wan(sited);
        List<Integer> site = sited.sites.membersOf("site-3");
        site.forEach(member -> sited.group.limitCrossSite(member, LIMIT));

        assertThat(sendAll(sited, site.subList(0, 2), FILE)).as(sited.rerun()).isLessThan(seconds(2 * FILE) / 0.85);
        wan.assertLimited("out of site-3", 1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void smallFilesCostOnlyTheirSize(long seed) {
        SitedGroup sited = new SitedGroup(seed, 2, 1, 8).formed();
        limitAll(sited, LIMIT / 100);
        long bytes = SitedGroup.CHUNK / 3;
        List<Integer> sources = IntStream.range(0, 20).mapToObj(file -> 0).toList();

        assertThat(sendAll(sited, sources, bytes) / (100 * seconds(20 * bytes)))
                .as(sited.rerun())
                .isBetween(0.9, 1.2);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theLimitHoldsWhileTheRootAndEntriesFail(long seed) {
        SitedGroup sited = new SitedGroup(seed, 3, 1, 24).formed();
        Wan wan = new Wan(sited);
        limitAll(sited, LIMIT);
        long began = sited.simulation.nowNanos();
        TransferId first = sited.send(1, 2 * FILE);
        TransferId second = sited.send(2, 2 * FILE);
        for (int failing : List.of(0, sited.sites.membersOf("site-3").get(1))) {
            sited.simulation.runFor(Duration.ofSeconds(5));
            if (seed % 2 == 0) {
                sited.group.crash(failing);
            } else {
                sited.simulation.freeze(failing);
            }
        }

        assertThat(sited.awaitOutcome(1, first).verifiedCount()).isEqualTo(21);
        // The member that failed in the site of this source may have had the file by then.
        assertThat(sited.awaitOutcome(2, second).verifiedCount()).isGreaterThanOrEqualTo(21);
        wan.assertAllLimited(1.5);
        assertThat((sited.simulation.nowNanos() - began) / 1e9)
                .as(sited.rerun())
                .isLessThan(seconds(4 * FILE) / 0.7);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aKilledRecipientDelaysTheResultByOneTimeoutAtMost(long seed) {
        long killedSeconds = 2;
        long lostPatienceSeconds = 10;
        for (int source = 1; source < 4; source++) {
            // Member 0 is the root. Its successor may never have seen a result of it.
            for (int victim : List.of(0, source % 3 + 1)) {
                SitedGroup sited = new SitedGroup(seed, 2, 1, 4).formed();
                limitAll(sited, LIMIT);
                long began = sited.simulation.nowNanos();
                TransferId id = sited.send(source, FILE);
                sited.simulation.runFor(Duration.ofSeconds(killedSeconds));
                sited.group.crash(victim);

                assertThat(sited.awaitOutcome(source, id).verifiedCount()).isGreaterThanOrEqualTo(2);
                assertThat((sited.simulation.nowNanos() - began) / 1e9)
                        .as("%s: source %d, victim %d", sited.rerun(), source, victim)
                        .isLessThan(killedSeconds + lostPatienceSeconds + 1.5);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aChangedLimitAppliesToRunningTransfers(long seed) {
        SitedGroup sited = new SitedGroup(seed, 3, 1, MEMBERS).formed();
        TransferId id = sited.send(0, 2 * FILE);
        sited.simulation.runFor(Duration.ofMillis(500));
        sited.sites.membersOf("site-3").forEach(member -> sited.group.limitCrossSite(member, 10_000));
        sited.simulation.runFor(Duration.ofSeconds(1));
        sited.sites.resetCounts();
        sited.simulation.runFor(Duration.ofSeconds(5));
        assertThat(sited.sites.enteredBytes("site-3")).as(sited.rerun()).isLessThanOrEqualTo(SitedGroup.CHUNK);

        Wan wan = new Wan(sited);
        long raised = sited.simulation.nowNanos();
        limitAll(sited, LIMIT);
        assertThat(sited.awaitOutcome(0, id).verifiedCount()).isEqualTo(MEMBERS - 1);
        assertThat((sited.simulation.nowNanos() - raised) / 1e9)
                .as(sited.rerun())
                .isLessThan(seconds(2 * FILE) / 0.85);
        wan.assertLimited("into site-3", 1);
    }
}
