package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.coordinator.PlanPiece;
import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.engine.bulk.coordinator.TransferOutcome;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Transfers whose plans are distributed as routes. {@code -Dbanyan.members=10000} sets the size of the largest group. */
@Tag("long")
class LargePlanSimulationTest {
    private static final long FILE = 4 << 20;

    static LongStream seeds() {
        return SimGroups.seeds(3);
    }

    @Test
    void aLargeGroupGetsOneCopyPerZoneSmallPlansAndSummedProgress(TestReporter reporter) {
        int members = Integer.getInteger("banyan.members", 600);
        SitedGroup sited = new SitedGroup(1, 3, 3, members).formed();
        Map<NodeId, Integer> planBytes = new TreeMap<>();
        List<TransferMessage> sums = new ArrayList<>();
        CodecSizes sizes = new CodecSizes();
        sited.group.watchTraffic(new SimTraffic() {
            @Override
            public void chunkArrived(NodeId from, NodeId to, int bytes) {
                sited.sites.chunkArrived(from, to, bytes);
            }

            @Override
            public void messageArrived(NodeId to, TransferMessage message) {
                if (message instanceof PlanPiece) {
                    planBytes.merge(to, sizes.transferMessage(message), Integer::sum);
                } else if (message instanceof TransferMessage.Progress && SimNames.index(to) == 5) {
                    sums.add(message);
                }
            }
        });
        // A member that has children while the plan is distributed also receives their routes, and may lose the
        // children later.
        List<SimNode> leaves = sited.group.alive().stream()
                .filter(node -> node.attachment().children().isEmpty())
                .toList();
        TransferId id = sited.send(5, FILE);
        TransferOutcome outcome = sited.awaitOutcome(5, id);

        assertThat(outcome.verifiedCount()).isEqualTo(members - 1);
        sited.assertCopies(5, FILE, 1.1, 0.02);
        assertThat(sited.sentBy(5, id)).isLessThanOrEqualTo((long) (1.1 * FILE));
        int leafBytes = leaves.stream()
                .filter(node -> node.attachment().children().isEmpty())
                .mapToInt(node -> planBytes.getOrDefault(node.id(), 0))
                .max()
                .orElseThrow();
        assertThat(leafBytes).isBetween(1, 4095);
        List<Long> summed = new ArrayList<>();
        for (int tenth = 0; tenth < 400; tenth++) {
            sited.simulation.runFor(Duration.ofMillis(100));
            summed.add(sited.awaitOutcome(5, id).summedBytes());
        }
        assertThat(summed).as("members that move are counted once").allMatch(sum -> sum <= (members - 1) * FILE);
        assertThat(sums).isNotEmpty();
        assertThat(sited.awaitOutcome(5, id).summedBytes()).isEqualTo((members - 1) * FILE);
        reporter.publishEntry(
                members + " members",
                String.format(
                        Locale.ROOT,
                        "%.3f copies from the source, at most %.3f into a zone or region, %d bytes of plan at a leaf",
                        (double) sited.sentBy(5, id) / FILE,
                        (double) sited.sites.names().stream()
                                        .mapToLong(sited.sites::enteredBytes)
                                        .max()
                                        .orElseThrow()
                                / FILE,
                        leafBytes));

        List<String> selected = sited.group.alive().stream()
                .filter(node -> SimNames.index(node.id()) % 2 == 0)
                .map(node -> node.id().name())
                .toList();
        TransferId second =
                sited.group.send(5, FILE / 8, SitedGroup.CHUNK, 4, RecipientSet.selection(selected, "role=web"));
        assertThat(sited.awaitOutcome(5, second).verified())
                .extracting(NodeId::name)
                .containsExactlyElementsOf(selected.stream().sorted().toList());
        assertThat(sited.group.alive().stream()
                        .filter(node -> node.transfers().transfer(second).isPresent()))
                .hasSize(selected.size() + 1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void allSurvivorsFinishWhenATwentiethCrashesMidway(long seed) {
        SitedGroup sited = new SitedGroup(seed, 3, 3, 500).formed();
        TransferId id = sited.send(5, FILE);
        sited.simulation.runFor(Duration.ofMillis(450));
        sited.random
                .ints(0, 500)
                .filter(member -> member != 5)
                .distinct()
                .limit(25)
                .forEach(sited.group::crash);

        sited.awaitOutcome(5, id);
        assertThat(sited.group.alive())
                .filteredOn(node -> SimNames.index(node.id()) != 5)
                .as(sited.rerun())
                .hasSize(474)
                .allMatch(node -> node.transfers().transfer(id).orElseThrow().finishedNanos() > 0);
        sited.assertCopies(5, FILE, 1.5, 0.5);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aSelectionSurvivesItsRootAndKeepsToTheMembersThatWereSelected(long seed) {
        SitedGroup sited = new SitedGroup(seed, 3, 1, 30).formed();
        List<String> names = new ArrayList<>(List.of("absent"));
        IntStream.range(10, 20)
                .forEach(member -> names.add(sited.node(member).id().name()));
        sited.group.crash(25);
        TransferId id = sited.group.send(5, 4 * FILE, SitedGroup.CHUNK, 4, RecipientSet.selection(names, "role=web"));
        sited.simulation.runFor(Duration.ofMillis(sited.random.nextInt(1, 400)));
        sited.group.crash(0);
        sited.group.crash(10);
        sited.group.join(10, 0);
        sited.group.join(25, 0);

        sited.await(
                () -> sited.node(5)
                        .transfers()
                        .outcome(id)
                        .filter(known -> known.complete() && known.verifiedCount() == 10)
                        .isPresent(),
                Duration.ofSeconds(40),
                () -> sited.node(5).transfers().outcome(id).toString());
        assertThat(sited.awaitOutcome(5, id).absent()).containsExactly("absent");
        assertThat(sited.node(25).transfers().transfer(id)).isEmpty();
    }
}
