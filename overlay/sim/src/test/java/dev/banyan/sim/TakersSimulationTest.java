package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.coordinator.TransferOutcome;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.sim.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Files for some of the members, who sit anywhere in the tree. */
@Tag("long")
class TakersSimulationTest {
    private static final int MEMBERS = 17;
    private static final int CHUNK = 16 * 1024;
    private static final long UPLINK = 100_000_000;

    static LongStream seeds() {
        return SimGroups.seeds(60);
    }

    /** A file that goes out with its announcement, one of a few chunks, or one that is dealt to stripes. */
    private record Sent(TransferId id, TreeSet<Integer> takers) {
        static Sent by(WorkloadGroup group, int source, SplittableRandom random) {
            TreeSet<Integer> takers = new TreeSet<>();
            int count = 1 + random.nextInt(8);
            while (takers.size() < count) {
                int member = random.nextInt(MEMBERS);
                if (member != source) {
                    takers.add(member);
                }
            }
            long bytes = List.of(1000L, 3L * CHUNK + 5, 200L * CHUNK).get(random.nextInt(3));
            int stripes = bytes < 4 * CHUNK ? 1 : Math.min(count, 4);
            List<String> names = takers.stream()
                    .map(member -> group.node(member).orElseThrow().id().name())
                    .toList();
            return new Sent(group.send(source, bytes, CHUNK, stripes, new RecipientSet(names)), takers);
        }

        boolean isAtAll(WorkloadGroup group) {
            return takers.stream()
                    .allMatch(member -> group.node(member)
                            .map(node -> node.transfers()
                                    .transfer(id)
                                    .filter(t -> t.core().memberState() instanceof MemberState.Verified)
                                    .isPresent())
                            .orElse(true));
        }
    }

    private static void theOthersHaveNothingOfIt(WorkloadGroup group, Sent sent, int source) {
        for (SimNode node : group.alive()) {
            int index = SimNames.index(node.id());
            if (index != source && !sent.takers().contains(index)) {
                assertThat(node.transfers().transfer(sent.id()))
                        .as(SimGroups.rerun(group.simulation()) + " " + node.id())
                        .isEmpty();
            }
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theyAloneGetTheFileAndTheSourceKnows(long seed) {
        WorkloadGroup group = SimGroups.grownOnUplinks(SimGroups.withNice(seed, 1 + (int) (seed % 4)), MEMBERS, UPLINK);
        Simulation simulation = group.simulation();
        SplittableRandom random = new SplittableRandom(seed);
        int source = random.nextInt(MEMBERS);
        Sent sent = Sent.by(group, source, random);
        simulation.runUntil(
                () -> sent.isAtAll(group),
                simulation.nowNanos() + Duration.ofSeconds(20).toNanos());
        assertThat(sent.isAtAll(group)).as(SimGroups.rerun(simulation)).isTrue();
        theOthersHaveNothingOfIt(group, sent, source);

        simulation.runFor(Duration.ofSeconds(3));
        TransferOutcome outcome =
                group.node(source).orElseThrow().transfers().outcome(sent.id()).orElseThrow();
        assertThat(outcome.complete()).as(SimGroups.rerun(simulation)).isTrue();
        assertThat(outcome.verified().stream().map(SimNames::index))
                .as(SimGroups.rerun(simulation))
                .containsExactlyInAnyOrderElementsOf(sent.takers());
        assertThat(outcome.membersCount()).isEqualTo(sent.takers().size());
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theyGetItWhoeverDiesOnTheWay(long seed) {
        WorkloadGroup group = SimGroups.grownOnUplinks(SimGroups.withNice(seed, 1 + (int) (seed % 4)), MEMBERS, UPLINK);
        Simulation simulation = group.simulation();
        SplittableRandom random = new SplittableRandom(seed);
        int source = random.nextInt(MEMBERS);
        Sent sent = Sent.by(group, source, random);
        for (int i = 0; i < 4; i++) {
            simulation.runFor(Duration.ofMillis(random.nextInt(400)));
            int victim = random.nextInt(MEMBERS);
            if (victim != source) {
                group.crash(victim);
            }
        }
        simulation.runUntil(
                () -> sent.isAtAll(group),
                simulation.nowNanos() + Duration.ofSeconds(60).toNanos());
        assertThat(sent.isAtAll(group)).as(SimGroups.rerun(simulation)).isTrue();
        theOthersHaveNothingOfIt(group, sent, source);
        simulation.runFor(Duration.ofSeconds(40));
        TransferOutcome outcome =
                group.node(source).orElseThrow().transfers().outcome(sent.id()).orElseThrow();
        assertThat(outcome.complete()).as(SimGroups.rerun(simulation) + outcome).isTrue();
        assertThat(outcome.verified().stream().map(NodeId::name).map(String::valueOf))
                .as(SimGroups.rerun(simulation))
                .hasSizeLessThanOrEqualTo(sent.takers().size());
    }
}
