package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.Input;
import dev.banyan.tree.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Content from outside the group that clients of some members want. */
@Tag("long")
class FetchSimulationTest {
    private static final int MEMBERS = 17;
    private static final int CHUNK = 64 * 1024;
    private static final long UPLINK = 100_000_000;
    private static final String KEY = "sha256:content";
    /** As {@code banyan.bulk.keep} has it. */
    private static final Duration KEEP = Duration.ofMinutes(10);

    private static final long BYTES = 30L * CHUNK + 17;

    static LongStream seeds() {
        return SimGroups.seeds(30);
    }

    private static WorkloadGroup grown(long seed) {
        return grown(seed, KEEP);
    }

    private static WorkloadGroup grown(long seed, Duration keep) {
        WorkloadGroup group =
                SimGroups.grownOnUplinks(SimGroups.keeping(seed, 1 + (int) (seed % 4), keep), MEMBERS, UPLINK);
        group.origin().configure(BYTES, CHUNK, 1_000_000);
        return group;
    }

    /** A group in which one member has the content in its store, and nobody offers it any more. */
    private static WorkloadGroup keptBy(int keeper, long seed) {
        // Ten idle minutes take ten times as long to simulate as the rest.
        Duration keep = seed % 10 == 1 ? KEEP : Duration.ofSeconds(10);
        WorkloadGroup group = grown(seed, keep);
        group.requestContent(keeper, KEY);
        getIt(group, List.of(keeper), Duration.ofSeconds(10));
        group.simulation().runFor(keep.plusMinutes(1));
        return group;
    }

    private static boolean haveAll(WorkloadGroup group, List<Integer> clients) {
        return clients.stream()
                .flatMap(client -> group.node(client).stream())
                .allMatch(node -> Workloads.of(node).fetches().isCached(KEY));
    }

    private static void getIt(WorkloadGroup group, List<Integer> clients, Duration within) {
        Simulation simulation = group.simulation();
        simulation.runUntil(() -> haveAll(group, clients), simulation.nowNanos() + within.toNanos());
        List<Integer> without = clients.stream()
                .filter(client -> !haveAll(group, List.of(client)))
                .toList();
        assertThat(without).as(SimGroups.rerun(simulation)).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void allWhoWantItHaveItAndItIsFetchedOnce(long seed) {
        WorkloadGroup group = grown(seed);
        SplittableRandom random = new SplittableRandom(seed);
        List<Integer> clients = new ArrayList<>();
        for (int i = 0; i < 1 + random.nextInt(MEMBERS); i++) {
            int client = random.nextInt(MEMBERS);
            clients.add(client);
            group.simulation().runFor(Duration.ofMillis((long) random.nextInt(5) * random.nextInt(100)));
            group.requestContent(client, KEY);
        }
        getIt(group, clients, Duration.ofSeconds(20));
        assertThat(group.origin().sentBytes())
                .as(SimGroups.rerun(group.simulation()))
                .isEqualTo(BYTES);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void allHaveShortContentSoonAfterTheyAsk(long seed) {
        WorkloadGroup group = grown(seed);
        group.origin().configure(CHUNK, CHUNK, UPLINK);
        List<Integer> clients = all();
        clients.forEach(client -> group.requestContent(client, KEY));
        getIt(group, clients, Duration.ofSeconds(2));
    }

    private static List<Integer> all() {
        return IntStream.range(0, MEMBERS).boxed().toList();
    }

    private static SimNode fetcher(WorkloadGroup group) {
        return group.alive().stream()
                .filter(node -> Workloads.of(node).fetches().isFetching(KEY))
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void whatOneMemberPreloadsReachesAllThoughNobodyAsks(long seed) {
        WorkloadGroup group = grown(seed);
        group.preload(new SplittableRandom(seed).nextInt(MEMBERS), KEY);
        getIt(group, all(), Duration.ofSeconds(20));
        assertFetched(group, 1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void whatIsPreloadedReachesAllThoughAnotherMemberStillKeepsIt(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int keeper = random.nextInt(MEMBERS);
        WorkloadGroup group = keptBy(keeper, seed);
        group.preload((keeper + 1 + random.nextInt(MEMBERS - 1)) % MEMBERS, KEY);
        getIt(group, all(), Duration.ofSeconds(20));
        assertFetched(group, 1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theClientsOfPreloadedContentGetItWhereItsFetcherDies(long seed) {
        WorkloadGroup group = grown(seed);
        group.origin().configure(BYTES, CHUNK, 300_000);
        SplittableRandom random = new SplittableRandom(seed);
        int fetcher = random.nextInt(MEMBERS);
        group.preload(fetcher, KEY);
        List<Integer> clients = all().stream()
                .filter(client -> client != fetcher && random.nextInt(3) == 0)
                .toList();
        group.simulation().runFor(Duration.ofMillis(500 + random.nextInt(2000)));
        clients.forEach(client -> group.requestContent(client, KEY));
        group.simulation().runFor(Duration.ofMillis(random.nextInt(2000)));
        group.crash(fetcher);
        getIt(group, clients, Duration.ofSeconds(30));
        assertFetched(group, 1.3);
    }

    /** Somebody fetches for all, and has had time for a part of it. */
    private static void fetchSlowly(WorkloadGroup group, SplittableRandom random) {
        group.origin().configure(BYTES, CHUNK, 300_000);
        all().forEach(client -> group.requestContent(client, KEY));
        group.simulation().runFor(Duration.ofMillis(1000 + random.nextInt(4000)));
    }

    private static void assertOneFetchOutlastsShortPartition(WorkloadGroup group) {
        group.simulation().runFor(Duration.ofSeconds(7));
        group.simulation().healAll();

        getIt(group, all(), Duration.ofSeconds(60));
        assertThat(group.origin().downloadCount())
                .as(SimGroups.rerun(group.simulation()))
                .isOne();
    }

    private static void assertFetched(WorkloadGroup group, double copiesMax) {
        assertThat(group.origin().sentBytes() / (double) BYTES)
                .as(SimGroups.rerun(group.simulation()))
                .isLessThanOrEqualTo(copiesMax);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theOthersGoOnWhereAFetcherDies(long seed) {
        WorkloadGroup group = grown(seed);
        fetchSlowly(group, new SplittableRandom(seed));
        boolean wasRoot = SimNames.index(fetcher(group).id()) == 0;
        group.crash(SimNames.index(fetcher(group).id()));
        long before = group.origin().sentBytes();
        group.simulation().runFor(Duration.ofSeconds(5));
        assertThat(wasRoot || group.origin().sentBytes() > before)
                .as("another one fetches; " + SimGroups.rerun(group.simulation()))
                .isTrue();
        getIt(group, all(), Duration.ofSeconds(30));
        assertFetched(group, 1.25);
        assertThat(group.origin().duplicateBytes()).isZero();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theOthersGoOnWhereAFetcherGetsNothingMore(long seed) {
        WorkloadGroup group = grown(seed);
        fetchSlowly(group, new SplittableRandom(seed));
        group.origin().silence(fetcher(group).id());
        getIt(group, all(), Duration.ofSeconds(30));
        assertFetched(group, 1.25);
        assertThat(group.origin().duplicateBytes()).isZero();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void membersThatAreCutOffForSecondsDoNotFetchItAgain(long seed) {
        WorkloadGroup group = grown(seed);
        SplittableRandom random = new SplittableRandom(seed);
        group.origin().configure(BYTES, CHUNK, 100_000);
        int first = 1 + random.nextInt(MEMBERS - 4);
        List<Integer> few = all().subList(first, first + 1 + random.nextInt(4));
        List<Integer> most =
                all().stream().filter(member -> !few.contains(member)).toList();
        group.simulation().partition(few, most);
        all().forEach(client -> group.requestContent(client, KEY));

        assertOneFetchOutlastsShortPartition(group);
    }

    private static WorkloadGroup establishedGroup(long seed, int members) {
        WorkloadGroup group = SimGroups.grownOnUplinks(SimGroups.keeping(seed, 2, KEEP), members, UPLINK);
        group.origin().configure(CHUNK, CHUNK, UPLINK);
        group.simulation().runFor(Duration.ofSeconds(15));
        return group;
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void twoMembersThatAreSeparatedForSecondsFetchItOnce(long seed) {
        WorkloadGroup group = establishedGroup(seed, 2);
        group.simulation().partition(List.of(0), List.of(1));
        group.requestContent(0, KEY);
        group.requestContent(1, KEY);
        group.simulation().runFor(Duration.ofSeconds(6));
        group.simulation().healAll();

        getIt(group, List.of(0, 1), Duration.ofSeconds(30));
        assertFetchCount(group, 1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aRootThatIsCutOffForSecondsLeavesTheDownloadToTheMajority(long seed) {
        WorkloadGroup group = establishedGroup(seed, 3);
        group.simulation().partition(List.of(0), List.of(1, 2));
        group.requestContent(1, KEY);
        group.simulation().runFor(Duration.ofSeconds(5));
        group.requestContent(0, KEY);
        group.simulation().runFor(Duration.ofSeconds(2));
        group.simulation().healAll();

        getIt(group, List.of(0, 1), Duration.ofSeconds(30));
        assertFetchCount(group, 1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void twoMembersThatStayApartAreBothServed(long seed) {
        WorkloadGroup group = establishedGroup(seed, 2);
        group.simulation().partition(List.of(0), List.of(1));
        group.simulation().runFor(Duration.ofSeconds(4));
        group.requestContent(0, KEY);
        group.requestContent(1, KEY);

        getIt(group, List.of(0, 1), Duration.ofSeconds(11));
    }

    @ParameterizedTest
    @CsvSource({"0, true", "0, false", "1, true", "1, false"})
    void theSurvivorOfTwoMembersDoesNotWaitForTheOther(int stopped, boolean crashes) {
        WorkloadGroup group = establishedGroup(1, 2);
        if (crashes) {
            group.crash(stopped);
        } else {
            // Unlike WorkloadGroup.leave, this keeps the member in the cluster's list.
            group.simulation().command(stopped, new Input.LeaveRequested());
        }
        group.requestContent(1 - stopped, KEY);

        getIt(group, List.of(1 - stopped), Duration.ofSeconds(3));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aFetcherThatIsCutOffForSecondsGoesOn(long seed) {
        WorkloadGroup group = grown(seed);
        int fetcher = 1 + new SplittableRandom(seed).nextInt(MEMBERS - 1);
        group.origin().configure(BYTES, CHUNK, 100_000);
        group.requestContent(fetcher, KEY);
        group.simulation().runFor(Duration.ofSeconds(1));
        all().forEach(client -> group.requestContent(client, KEY));
        group.simulation().runFor(Duration.ofSeconds(1));
        group.simulation()
                .partition(
                        List.of(fetcher),
                        all().stream().filter(member -> member != fetcher).toList());

        assertOneFetchOutlastsShortPartition(group);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void eachPartOfAGroupThatStaysApartFetchesItOnce(long seed) {
        WorkloadGroup group = grown(seed);
        int few = 1 + new SplittableRandom(seed).nextInt(MEMBERS / 2);
        group.simulation().partition(all().subList(0, MEMBERS - few), all().subList(MEMBERS - few, MEMBERS));
        all().forEach(client -> group.requestContent(client, KEY));

        getIt(group, all(), Duration.ofSeconds(30));
        assertFetched(group, 2);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aThousandMembersThatAskWhenTheRootIsGoneDoNotTurnToTheServerTogether(long seed) {
        WorkloadGroup group = grown(seed);
        group.origin().configure(BYTES, CHUNK, 1_000_000);
        group.crash(0);
        SplittableRandom random = new SplittableRandom(seed);
        all().forEach(client -> {
            group.simulation().runFor(Duration.ofMillis(random.nextInt(60)));
            group.node(client).ifPresent(node -> group.requestContent(client, KEY));
        });
        getIt(group, all(), Duration.ofSeconds(30));
        assertFetched(group, 2);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void whatAMemberStillKeepsComesFromThereLongAfter(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int first = random.nextInt(MEMBERS);
        WorkloadGroup group = keptBy(first, seed);
        int second = (first + 1 + random.nextInt(MEMBERS - 1)) % MEMBERS;
        group.origin().configure(BYTES, CHUNK, 200_000);
        group.requestContent(second, KEY);
        getIt(group, List.of(second), Duration.ofSeconds(10));
        assertFetched(group, 1);
        assertFetchCount(group, 1);
    }

    private static void assertFetchCount(WorkloadGroup group, int count) {
        assertThat(group.origin().downloadCount())
                .as(SimGroups.rerun(group.simulation()))
                .isEqualTo(count);
    }

    @Test
    void contentIsNotDownloadedAgainAfterNewerOffersHaveDisplacedIt() {
        WorkloadGroup group = SimGroups.grownOnUplinks(SimGroups.keeping(1, 2, KEEP), 4, UPLINK);
        group.origin().configure(CHUNK, CHUNK, UPLINK);
        group.requestContent(1, KEY);
        getIt(group, List.of(1), Duration.ofSeconds(10));
        int newer = 140;
        for (int i = 0; i < newer; i++) {
            group.requestContent(1, KEY + i);
            group.simulation().runFor(Duration.ofMillis(100));
        }
        group.simulation().runFor(Duration.ofSeconds(2));
        group.requestContent(2, KEY);
        getIt(group, List.of(2), Duration.ofSeconds(10));
        assertFetchCount(group, 1 + newer);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void cachedContentIsNotDownloadedAgainAfterItsSourceHasDied(long seed) {
        WorkloadGroup group = grown(seed);
        for (int client : List.of(MEMBERS - 1, 1)) {
            group.requestContent(client, KEY);
            getIt(group, List.of(client), Duration.ofSeconds(10));
        }
        group.crash(MEMBERS - 1);
        group.simulation().runFor(Duration.ofSeconds(20));
        group.requestContent(2, KEY);
        getIt(group, List.of(2), Duration.ofSeconds(30));
        assertFetchCount(group, 1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void allGetItWhoeverDiesOnTheWay(long seed) {
        WorkloadGroup group = grown(seed);
        SplittableRandom random = new SplittableRandom(seed);
        fetchSlowly(group, random);
        for (int i = 0; i < 5; i++) {
            group.crash(random.nextInt(MEMBERS));
            group.simulation().runFor(Duration.ofMillis(random.nextInt(1500)));
        }
        getIt(group, all(), Duration.ofSeconds(60));
        assertFetched(group, 3);
    }
}
