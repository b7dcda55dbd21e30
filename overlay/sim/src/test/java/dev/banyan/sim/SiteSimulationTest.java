package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.state.core.Value;
import dev.banyan.overlay.group.core.SiteSettings;
import dev.banyan.tree.protocol.Site;
import dev.banyan.tree.protocol.TreeEvent;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("long")
class SiteSimulationTest {
    private static final long FILE = 16 << 20;

    static LongStream seeds() {
        return SimGroups.seeds(6);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aFileEntersEachSiteOnceAndDoesNotReturn(long seed) {
        SitedGroup sited = new SitedGroup(seed, 3, 1, 24).formed();
        for (int source : List.of(0, 1)) {
            sited.sites.resetCounts();
            long began = sited.simulation.nowNanos();
            TransferId id = sited.send(source, FILE);

            assertThat(sited.awaitOutcome(source, id).verifiedCount()).isEqualTo(23);
            sited.assertCopies(source, FILE, 1.02, 0);
            assertThat(sited.sentBy(source, id)).isLessThan((long) (1.05 * FILE));
            assertThat((sited.simulation.nowNanos() - began) / 1e9).isLessThan(1.3 * FILE * 8 / SitedGroup.UPLINK + 1);
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aFileEntersEachRegionAndEachZoneOnce(long seed) {
        SitedGroup sited = new SitedGroup(seed, 3, 3, 60).formed();
        TransferId id = sited.send(4, FILE / 2);

        assertThat(sited.awaitOutcome(4, id).verifiedCount()).isEqualTo(59);
        sited.assertCopies(4, FILE / 2, 1.05, 0);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theLossOfAnEntryIsRepairedInsideItsSite(long seed) {
        SitedGroup sited = new SitedGroup(seed, 3, 1, 30).formed();
        List<Integer> entries = new ArrayList<>();
        sited.group.watchTraffic((from, to, bytes) -> {
            sited.sites.chunkArrived(from, to, bytes);
            if (!sited.sites.siteOf(SimNames.index(from)).equals(sited.sites.siteOf(SimNames.index(to)))) {
                entries.add(SimNames.index(to));
            }
        });
        TransferId id = sited.send(0, FILE);
        sited.simulation.runFor(Duration.ofMillis(900));
        int entry = entries.get(sited.random.nextInt(entries.size()));
        if (seed % 2 == 0) {
            sited.group.crash(entry);
        } else {
            sited.simulation.freeze(entry);
        }

        assertThat(sited.awaitOutcome(0, id).verifiedCount()).isEqualTo(28);
        sited.assertCopies(0, FILE, 1.15, 0);
    }

    /** On overloaded machines, links time out although both ends keep running. */
    @ParameterizedTest
    @MethodSource("seeds")
    void aBrokenLinkToARunningEntryCausesNoSecondCopy(long seed) {
        SitedGroup sited = new SitedGroup(seed, 3, 1, 15).formed();
        List<Integer> site = sited.sites.membersOf("site-2");
        List<Integer> entries = new ArrayList<>();
        sited.group.watchTraffic((from, to, bytes) -> {
            sited.sites.chunkArrived(from, to, bytes);
            if (site.contains(SimNames.index(to)) && !site.contains(SimNames.index(from))) {
                entries.add(SimNames.index(to));
            }
        });
        TransferId id = sited.send(0, 4 * FILE);
        sited.simulation.runFor(Duration.ofMillis(900));
        int entry = entries.get(0);
        sited.simulation.partition(
                List.of(entry), site.stream().filter(member -> member != entry).toList());
        sited.simulation.runFor(Duration.ofSeconds(7));
        sited.simulation.healAll();

        assertThat(sited.awaitOutcome(0, id).verifiedCount()).isEqualTo(14);
        sited.assertCopies(0, 4 * FILE, 1.05, 0.05);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theTreeEntersEachSiteOnceAgainAfterTheRootAndOthersDie(long seed) {
        SitedGroup sited = new SitedGroup(seed, 2, 2, 40).formed();
        sited.group.crash(0);
        sited.random.ints(6, 4, 40).forEach(sited.group::crash);
        sited.simulation.runFor(Duration.ofSeconds(2));
        sited.settled();

        List<TreeEvent> moves = new ArrayList<>();
        sited.simulation.runFor(Duration.ofSeconds(20));
        sited.group.observe((now, node, event) -> moves.add(event));
        sited.simulation.runFor(Duration.ofSeconds(60));
        assertThat(sited.sites.isEnteredOnce(sited.group)).as(sited.rerun()).isTrue();
        assertThat(moves.stream().filter(TreeEvent.ParentChanged.class::isInstance))
                .as(sited.rerun())
                .hasSizeLessThan(3);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aLateMemberGetsTheFileFromItsOwnSite(long seed) {
        SitedGroup sited = new SitedGroup(seed, 3, 1, seed % 2 == 0 ? 24 : 60).formed();
        int late = sited.sites.membersOf("site-3").get(1);
        sited.group.crash(late);
        sited.simulation.runFor(Duration.ofSeconds(3));
        TransferId id = sited.send(0, FILE / 4);
        sited.awaitOutcome(0, id);
        sited.sites.resetCounts();

        sited.group.join(late, 0);
        sited.await(
                () -> sited.node(late)
                        .transfers()
                        .transfer(id)
                        .filter(transfer -> transfer.finishedNanos() > 0)
                        .isPresent(),
                Duration.ofSeconds(10),
                () -> "the late member lacks the file");
        sited.assertCopies(0, FILE, 0, 0);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theOtherZonesFinishWhenAWholeZoneFailsAndTheZoneCatchesUpWithOneCopy(long seed) {
        SitedGroup sited = new SitedGroup(seed, 2, 2, 32).formed();
        String zone = sited.sites.siteOf(seed % 2 == 0 ? 2 : 3).path();
        List<Integer> failing = sited.sites.membersOf(zone);
        TransferId id = sited.send(0, FILE / 2);
        sited.simulation.runFor(Duration.ofMillis(600));
        failing.forEach(sited.group::crash);
        assertThat(sited.awaitOutcome(0, id).verifiedCount()).isEqualTo(31 - failing.size());

        sited.sites.resetCounts();
        failing.forEach(member -> sited.group.join(member, 0));
        sited.simulation.runFor(Duration.ofSeconds(20));
        assertThat(sited.awaitOutcome(0, id).verifiedCount()).isEqualTo(31);
        assertThat(sited.sites.enteredBytes(zone)).as(sited.rerun()).isLessThan((long) (1.3 * FILE / 2));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void labelsThatAreChangedOrRemovedDuringATransferStarveNobody(long seed) {
        SitedGroup sited = new SitedGroup(seed, 3, 1, 24).formed();
        TransferId id = sited.send(0, FILE);
        sited.simulation.runFor(Duration.ofMillis(500));
        for (int member = 0; member < 24; member += seed % 2 == 0 ? 1 : 3) {
            String labels = sited.random.nextBoolean() ? "role=web" : "site=alone-" + member;
            sited.group.put(
                    member, SiteSettings.TABLE, Optional.of(new Value(labels.getBytes(StandardCharsets.UTF_8))));
        }
        long changed = sited.simulation.nowNanos();

        assertThat(sited.awaitOutcome(0, id).verifiedCount()).isEqualTo(23);
        assertThat(Duration.ofNanos(sited.simulation.nowNanos() - changed))
                .as(sited.rerun())
                .isLessThan(Duration.ofSeconds(8));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aSiteWhoseMembersOnlyDialOutStillGetsTheFile(long seed) {
        SitedGroup sited = new SitedGroup(seed, 3, 1, 24);
        sited.group.useEdgeNodes(List.of(0));
        List<Integer> outbound = sited.sites.membersOf("site-3");
        for (int member = 0; member < 24; member++) {
            var _ = outbound.contains(member) ? sited.group.joinOutbound(member) : sited.group.join(member, 0);
        }
        sited.simulation.runFor(Duration.ofSeconds(15));

        for (int source : List.of(0, outbound.get(0))) {
            sited.sites.resetCounts();
            assertThat(sited.awaitOutcome(source, sited.send(source, FILE / 4)).verifiedCount())
                    .isEqualTo(23);
            assertThat(sited.sites.enteredBytes("site-2")).as(sited.rerun()).isLessThan((long) (1.1 * FILE / 4));
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aSiteCrossesAfterATimeoutIfItsOwnMembersCannotReachEachOther(long seed) {
        SitedGroup sited = new SitedGroup(seed, 3, 1, 18).formed();
        List<Integer> site = sited.sites.membersOf("site-3");
        sited.simulation.partition(site.subList(0, 1), site.subList(1, site.size()));
        sited.simulation.runFor(Duration.ofSeconds(20));

        assertThat(sited.awaitOutcome(0, sited.send(0, FILE / 8)).verifiedCount())
                .isEqualTo(17);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void branchesThatReachOnlyTheHeadOfficeWaitForOneDialAndThenForNone(long seed) {
        for (int source : List.of(0, 2)) {
            SitedGroup sited = new SitedGroup(seed, 4 + Math.floorMod(seed, 3), 1, 30);
            List<String> branches = sited.sites.names().stream().skip(1).toList();
            sited.group.useEdgeNodes(List.of(0));
            IntStream.range(0, sited.members).forEach(member -> sited.group.join(member, 0));
            for (int i = 0; i < branches.size(); i++) {
                for (String other : branches.subList(0, i)) {
                    sited.simulation.partition(sited.sites.membersOf(branches.get(i)), sited.sites.membersOf(other));
                }
            }
            sited.simulation.runFor(Duration.ofSeconds(30));

            for (int secondsMax : List.of(10, 3)) {
                sited.sites.resetCounts();
                long began = sited.simulation.nowNanos();
                assertThat(sited.awaitOutcome(source, sited.send(source, FILE / 4))
                                .verifiedCount())
                        .isEqualTo(29);
                assertThat(Duration.ofNanos(sited.simulation.nowNanos() - began))
                        .as(sited.rerun())
                        .isLessThan(Duration.ofSeconds(secondsMax));
                sited.assertCopies(source, FILE / 4, 1.1, 0);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void requestsThatTrickleInShareOneDownloadAndOneCopyPerSite(long seed) {
        SitedGroup sited = new SitedGroup(seed, 3, 1, seed % 2 == 0 ? 24 : 60).formed();
        sited.group.requestContent(0, "key");
        sited.simulation.runFor(Duration.ofMillis(300));
        for (int member = 1; member < sited.members; member++) {
            int index = member;
            long delay = sited.random.nextLong(seed % 3 == 0 ? 500_000_000 : 10_000_000_000L);
            sited.simulation.at(
                    sited.simulation.nowNanos() + delay, "request", () -> sited.group.requestContent(index, "key"));
        }
        awaitCached(sited, IntStream.range(0, sited.members).boxed().toList());

        assertThat(sited.group.origin().sentBytes())
                .isEqualTo(sited.group.origin().contentBytes());
        sited.assertCopies(0, sited.group.origin().contentBytes(), 1.15, 0.05);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void sitesThatRequestOneAfterAnotherAreServedByThoseThatHaveFinished(long seed) {
        SitedGroup sited = new SitedGroup(seed, 3, 1, 3).formed();
        sited.group.origin().configure(30L * SitedGroup.CHUNK, SitedGroup.CHUNK, SitedGroup.UPLINK);
        for (int first = 0; first < 3; first++) {
            for (int step = 1; step <= 2; step++) {
                String key = first + "/" + step;
                for (int turn = 0; turn < 3; turn++) {
                    int member = (first + turn * step) % 3;
                    sited.group.requestContent(member, key);
                    sited.await(
                            () -> Workloads.of(sited.node(member)).fetches().isCached(key),
                            Duration.ofSeconds(5),
                            () -> member + " lacks " + key);
                }
            }
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aCacheHitStaysInsideEachSiteThatHasTheContent(long seed) {
        SitedGroup sited = new SitedGroup(seed, 3, 1, 36, "banyan.bulk.keep = 10s").formed();
        List<List<Integer>> bySite =
                sited.sites.names().stream().map(sited.sites::membersOf).toList();
        List<Integer> holders = bySite.stream().map(members -> members.get(0)).toList();
        holders.forEach(member -> sited.group.requestContent(member, "key"));
        awaitCached(sited, holders);
        sited.simulation.runFor(Duration.ofSeconds(90));
        sited.sites.resetCounts();

        for (int site : List.of(2, 0)) {
            int member = bySite.get(site).get(1);
            sited.group.requestContent(member, "key");
            awaitCached(sited, List.of(member));
        }
        sited.assertCopies(0, 1, 0, 0);
    }

    private static void awaitCached(SitedGroup sited, List<Integer> members) {
        Supplier<List<Integer>> lacking = () -> members.stream()
                .filter(member -> !Workloads.of(sited.node(member)).fetches().isCached("key"))
                .toList();
        sited.await(() -> lacking.get().isEmpty(), Duration.ofSeconds(40), () -> lacking.get() + " lack the content");
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void sitesAreInferredFromClearlySeparateRoundTrips(long seed) {
        SitedGroup sited = new SitedGroup(seed, 3, 1, List.of(12, 20, 80).get(Math.floorMod(seed, 3))).unlabelled();
        SimGroups.grown(sited.group, sited.members, Duration.ofSeconds(2), 1, Duration.ofSeconds(35));

        assertThat(inferred(sited).values())
                .as(sited.rerun())
                .hasSize(3)
                .allSatisfy(names -> assertThat(names).hasSize(1));
        sited.settled();
        sited.awaitOutcome(1, sited.send(1, FILE / 2));
        sited.assertCopies(1, FILE / 2, 1.02, 0);

        Map<Site, Set<Site>> before = inferred(sited);
        sited.group.crash(0);
        sited.simulation.runFor(Duration.ofSeconds(40));
        assertThat(inferred(sited)).as(sited.rerun()).isEqualTo(before);
    }

    /** By assigned site, the sites in which its members really are. */
    private static Map<Site, Set<Site>> inferred(SitedGroup sited) {
        Map<Site, Set<Site>> real = new TreeMap<>();
        sited.group
                .alive()
                .forEach(node -> real.computeIfAbsent(node.attachment().site(), absent -> new TreeSet<>())
                        .add(sited.sites.siteOf(SimNames.index(node.id()))));
        return real;
    }

    @Test
    void aLabelEndsTheInference() {
        SitedGroup sited = new SitedGroup(1, 3, 1, 20).unlabelled().formed();
        sited.simulation.runFor(Duration.ofSeconds(30));
        assertThat(inferred(sited).keySet()).allMatch(Site::inferred);

        sited.group.put(7, SiteSettings.TABLE, Optional.of(new Value("site= eu/ ".getBytes(StandardCharsets.UTF_8))));
        sited.simulation.runFor(Duration.ofSeconds(15));
        assertThat(inferred(sited).keySet()).containsExactly(Site.NONE, Site.labelled("eu"));
    }

    @Test
    void theInferenceCanBeSwitchedOff() {
        SitedGroup sited = new SitedGroup(1, 3, 1, 20, "banyan.tree.attach.infer-sites = off").unlabelled();
        SimGroups.grown(sited.group, 20, Duration.ofSeconds(2), 1, Duration.ofSeconds(60));

        assertThat(inferred(sited).keySet()).containsExactly(Site.NONE);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void noSitesAreInferredOnAUniformOrAScatteredNetwork(long seed) {
        for (WorkloadGroup group : List.of(
                SimGroups.equidistant(seed, 4),
                SimGroups.withNice(seed, 4),
                new SitedGroup(seed, 1, 3, 30).unlabelled().group)) {
            List<TreeEvent> events = new ArrayList<>();
            group.observe((now, node, event) -> events.add(event));
            SimGroups.grown(group, 30, Duration.ofSeconds(2), 1, Duration.ofSeconds(60));

            assertThat(events).noneMatch(TreeEvent.SiteChanged.class::isInstance);
        }
    }
}
