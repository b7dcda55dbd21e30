package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.coordinator.TransferOutcome;
import dev.banyan.overlay.engine.bulk.plan.StripePlanner;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** In a group with arbitrary firewalls, in which every node reaches a seed, any member can send to any other. */
@Tag("long")
class ReachabilitySimulationTest {
    private static final long BYTES = 16L * BranchOffices.CHUNK;
    private static final int SENDS = 6;

    static LongStream seeds() {
        return SimGroups.seeds(60);
    }

    /** Allows each direction of each pair with one random probability. The core nodes reach each other, and each edge node reaches at least one of them. */
    private static SimReachability firewalls(SplittableRandom random, int cores, int size) {
        double openShare = random.nextDouble();
        boolean[][] open = new boolean[size][size];
        for (int from = 0; from < size; from++) {
            for (int to = 0; to < size; to++) {
                open[from][to] = (from < cores && to < cores) || random.nextDouble() < openShare;
            }
            open[from][random.nextInt(cores)] = true;
        }
        return (from, to) -> open[from][to];
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5, 8, 12, 24})
    void membersThatReachOnlyTheHubWaitForOneDialTimeoutInAll(int members) {
        WorkloadGroup group = SimGroups.withNice(members, 4);
        group.useEdgeNodes(List.of(0));
        group.setReachability((from, to) -> from == 0 || to == 0);
        IntStream.rangeClosed(0, members).forEach(index -> group.join(index, 0));
        SimGroups.becomesOneTree(group, Duration.ofMinutes(5));

        for (int send = 0; send < 3; send++) {
            TransferId id =
                    group.send(0, BYTES, BranchOffices.CHUNK, StripePlanner.stripesFor(members, 4), RecipientSet.ALL);
            group.simulation().runFor(Duration.ofSeconds(send == 0 ? 6 : 2));
            TransferOutcome outcome =
                    group.node(0).orElseThrow().transfers().outcome(id).orElseThrow();
            assertThat(outcome.verifiedCount()).as("send %d", send).isEqualTo(members);
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everySendFinishes(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int cores = 1 + random.nextInt(3);
        int size = 6 + random.nextInt(15);
        WorkloadGroup group = SimGroups.withNice(seed, 4);
        group.useEdgeNodes(IntStream.range(0, cores).boxed().toList());
        group.setReachability(firewalls(random, cores, size));
        IntStream.range(0, size)
                .forEach(index ->
                        group.simulation().at(random.nextLong(2_000_000_000L), "start", () -> group.join(index, 0)));
        group.simulation().runFor(Duration.ofSeconds(5));
        SimGroups.becomesOneTree(group, Duration.ofMinutes(5));

        for (int send = 0; send < SENDS; send++) {
            int source = random.nextInt(size);
            int target = (source + 1 + random.nextInt(size - 1)) % size;
            boolean toAll = send % 3 == 2;
            TransferId id = group.send(
                    source,
                    BYTES,
                    BranchOffices.CHUNK,
                    4,
                    toAll ? RecipientSet.ALL : new RecipientSet(List.of(SimNames.name(target))));
            long beganNanos = group.simulation().nowNanos();
            SimNode sender = group.node(source).orElseThrow();
            while (sender.transfers()
                            .outcome(id)
                            .filter(TransferOutcome::complete)
                            .isEmpty()
                    && group.simulation().nowNanos() - beganNanos
                            < Duration.ofSeconds(50).toNanos()) {
                group.simulation().runFor(Duration.ofMillis(100));
            }
            TransferOutcome outcome = sender.transfers().outcome(id).orElseThrow();
            assertThat(outcome.unverified())
                    .as("send %d from n%d; %s", send, source, SimGroups.rerun(group.simulation()))
                    .isEmpty();
            assertThat(outcome.verifiedCount())
                    .as(SimGroups.rerun(group.simulation()))
                    .isEqualTo(toAll ? size - 1 : 1);
        }
    }
}
