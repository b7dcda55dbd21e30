package dev.banyan.overlay.group.membership.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Instances find each other, whatever their seeds and the order of their starts. */
@Tag("long")
class DiscoverySimulationTest {
    private static final int RUNS = Integer.getInteger("banyan.discovery.runs", 100);
    private static final int AT_ONCE_MILLIS = 1000;
    private static final Duration PROMPTLY = Duration.ofSeconds(10);

    /** The action gets a new simulation and distinct addresses in random order. */
    private static void forEachSeed(int runs, BiConsumer<SimulatedInstances, List<String>> action) {
        for (int seed = 0; seed < runs; seed++) {
            List<String> addresses = new ArrayList<>(
                    IntStream.range(1, 100).mapToObj(i -> "10.0.0." + i + ":1").toList());
            Collections.shuffle(addresses, new Random(seed));
            try {
                action.accept(new SimulatedInstances(seed), addresses);
            } catch (AssertionError e) {
                throw new AssertionError("seed=" + seed, e);
            }
        }
    }

    private static Supplier<SeedList> name(Set<String> records) {
        return () -> new SeedList(List.of(new SeedList.Seed("cache:1", List.copyOf(records))), false);
    }

    private static Supplier<SeedList> list(List<String> seeds) {
        return () -> SeedList.of(seeds, false);
    }

    @Test
    void instancesWithOneNameFormOneClusterAndKeepItWhileTheyAreReplaced() {
        forEachSeed(RUNS, (instances, addresses) -> {
            TreeSet<String> records = new TreeSet<>(addresses.subList(0, 5));
            records.forEach(address -> instances.start(address, AT_ONCE_MILLIS, name(records)));
            assertThat(instances.runUntilOneClusterOf(5)).isLessThan(PROMPTLY);

            // The records of killed instances remain.
            for (int i = 0; i < 5; i++) {
                instances.kill(addresses.get(i));
                records.add(addresses.get(5 + i));
                instances.start(addresses.get(5 + i), 1, name(records));
                assertThat(instances.runUntilOneClusterOf(5)).isLessThan(PROMPTLY);
            }
            assertThat(instances.foundedCount()).isOne();

            addresses.subList(0, 5).forEach(records::remove);
            addresses.subList(5, 10).forEach(instances::kill);
            records.addAll(addresses.subList(10, 15));
            addresses.subList(10, 15).forEach(address -> instances.start(address, AT_ONCE_MILLIS, name(records)));
            assertThat(instances.runUntilOneClusterOf(5)).isLessThan(PROMPTLY);
            assertThat(instances.foundedCount()).isEqualTo(2);
        });
    }

    @Test
    void instancesThatStartAtAnyTimeFoundOnlyOneCluster() {
        forEachSeed(RUNS, (instances, addresses) -> {
            TreeSet<String> records = new TreeSet<>(addresses.subList(0, 7));
            addresses.subList(0, 5).forEach(address -> instances.start(address, 12_000, name(records)));

            assertThat(instances.runUntilOneClusterOf(5)).isLessThan(PROMPTLY.plusSeconds(12));
            assertThat(instances.foundedCount()).isOne();
        });
    }

    @Test
    void thirtyInstancesWithOneNameFoundOnlyOneCluster() {
        forEachSeed(20, (instances, addresses) -> {
            TreeSet<String> records = new TreeSet<>(addresses.subList(0, 30));
            records.forEach(address -> instances.start(address, AT_ONCE_MILLIS, name(records)));

            assertThat(instances.runUntilOneClusterOf(30)).isLessThan(PROMPTLY);
            assertThat(instances.foundedCount()).isOne();
        });
    }

    @Test
    void instancesThatListOnlyEachOtherFoundOnlyOneCluster() {
        forEachSeed(RUNS, (instances, addresses) -> {
            List<String> all = addresses.subList(0, 5);
            for (String self : all) {
                List<String> others =
                        all.stream().filter(one -> !one.equals(self)).toList();
                instances.start(self, AT_ONCE_MILLIS, list(others));
            }

            assertThat(instances.runUntilOneClusterOf(5)).isLessThan(PROMPTLY);
            assertThat(instances.foundedCount()).isOne();
        });
    }

    @Test
    void nodesThatShareTwoSeedsFoundOnlyOneCluster() {
        forEachSeed(RUNS, (instances, addresses) -> {
            addresses.subList(0, 10).forEach(self -> instances.start(self, 5000, list(addresses.subList(0, 2))));

            assertThat(instances.runUntilOneClusterOf(10)).isLessThan(PROMPTLY.plusSeconds(5));
            assertThat(instances.foundedCount()).isOne();
        });
    }

    @Test
    void instancesWithDifferentAndDeadSeedsEndInOneCluster() {
        forEachSeed(RUNS, (instances, addresses) -> {
            // Each instance knows a dead address and one earlier instance, except that the first knows only a dead one.
            Random random = new Random(addresses.hashCode());
            instances.start(addresses.getFirst(), 5000, list(List.of(addresses.getLast())));
            for (int i = 1; i < 7; i++) {
                instances.start(
                        addresses.get(i), 5000, list(List.of(addresses.get(50 + i), addresses.get(random.nextInt(i)))));
            }

            assertThat(instances.runUntilOneClusterOf(7)).isLessThan(Duration.ofMinutes(2));
        });
    }

    @Test
    void twoInstancesMeetAmongManyDeadSeeds() {
        forEachSeed(RUNS, (instances, addresses) -> {
            List<String> registry = addresses.subList(0, 60).stream().sorted().toList();
            registry.subList(58, 60).forEach(self -> instances.start(self, 5000, list(registry)));

            assertThat(instances.runUntilOneClusterOf(2)).isLessThan(Duration.ofSeconds(45));
        });
    }

    @Test
    void instancesThatRegisterOnlyAfterTheyHaveStartedMerge() {
        forEachSeed(RUNS, (instances, addresses) -> {
            List<String> registry = new ArrayList<>();
            addresses.subList(0, 5).forEach(self -> instances.start(self, AT_ONCE_MILLIS, list(registry)));
            instances.run(Duration.ofSeconds(2));
            assertThat(instances.foundedCount()).isEqualTo(5);

            registry.addAll(addresses.subList(0, 5));

            assertThat(instances.runUntilOneClusterOf(5)).isLessThan(PROMPTLY);
        });
    }

    @Test
    void nodesWhoseSeedsAreAllDownFoundNoCluster() {
        forEachSeed(1, (instances, addresses) -> {
            addresses.subList(0, 5).forEach(self -> instances.start(self, 1, list(addresses.subList(5, 7))));

            instances.run(Duration.ofHours(1));

            assertThat(instances.foundedCount()).isZero();
        });
    }
}
