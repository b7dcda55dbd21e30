package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.coordinator.TransferOutcome;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.tree.protocol.TreeEvent;
import dev.banyan.tree.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files through a tree of NICE's candidates, while nodes crash, freeze, join, and links flap. */
@Tag("long")
class TransferSimulationTest {
    private static final long SECOND = 1_000_000_000L;
    private static final int CHUNK = 64 * 1024;
    private static final int FILE = 60 * CHUNK + 17;
    private static final int MEMBERS = 20;
    private static final long UPLINK = 40_000_000;

    static LongStream seeds() {
        return SimGroups.seeds();
    }

    static LongStream manySeeds() {
        return SimGroups.seeds(300);
    }

    private static WorkloadGroup grown(long seed, int fanOut) {
        return SimGroups.grownOnUplinks(SimGroups.withNice(seed, fanOut), MEMBERS, UPLINK);
    }

    private static void everybodyGetsTheFile(
            WorkloadGroup group, TransferId id, List<Integer> butNot, Duration within) {
        Simulation simulation = group.simulation();
        long limit = simulation.nowNanos() + within.toNanos();
        while (!lacking(group, id, butNot).isEmpty() && simulation.nowNanos() < limit) {
            simulation.runFor(Duration.ofMillis(100));
        }
        assertThat(lacking(group, id, butNot))
                .as(
                        "%s at %d ms; tree: %s",
                        SimGroups.rerun(simulation), simulation.nowNanos() / 1_000_000, group.treeDefect())
                .isEmpty();
    }

    private static List<String> lacking(WorkloadGroup group, TransferId id, List<Integer> butNot) {
        List<String> lacking = new ArrayList<>();
        for (SimNode node : group.alive()) {
            boolean verified = node.transfers()
                    .transfer(id)
                    .filter(t -> t.core().memberState() instanceof MemberState.Verified)
                    .filter(t -> t.storedChunks() == t.core().header().chunkCount())
                    .isPresent();
            if (!verified && !butNot.contains(SimNames.index(node.id()))) {
                lacking.add(node.id() + " "
                        + node.transfers().transfer(id).map(t -> t.core().memberState() + " " + t.verifiedChunks()));
            }
        }
        return lacking;
    }

    private static double duplicateShare(WorkloadGroup group, TransferId id) {
        long duplicate = 0;
        long received = 0;
        for (SimNode node : group.alive()) {
            var stats = node.transfers().transfer(id).orElseThrow().core().stats();
            duplicate += stats.duplicateBytes();
            received += stats.receivedBytes();
        }
        return (double) duplicate / received;
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("smoke")
    void everyMemberGetsEveryChunkAndTheSourceKnows(long seed) {
        WorkloadGroup group = grown(seed, 4);
        TransferId id = group.send(0, FILE, CHUNK, 1);
        everybodyGetsTheFile(group, id, List.of(), Duration.ofSeconds(20));
        group.simulation().runFor(Duration.ofSeconds(3));
        TransferOutcome outcome =
                group.node(0).orElseThrow().transfers().outcome(id).orElseThrow();
        assertThat(outcome.complete())
                .as(SimGroups.rerun(group.simulation()) + " " + outcome)
                .isTrue();
        assertThat(outcome.verifiedCount()).isEqualTo(MEMBERS - 1);
        assertThat(duplicateShare(group, id))
                .as(SimGroups.rerun(group.simulation()))
                .isLessThanOrEqualTo(0.02);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theSourceKnowsTheFileOfAllThatLeaveAsSoonAsTheyHaveIt(long seed) {
        WorkloadGroup group = grown(seed, 2);
        Simulation simulation = group.simulation();
        TransferId id = group.send(0, FILE, CHUNK, 1);
        Set<Integer> left = new TreeSet<>();
        long limit = simulation.nowNanos() + 60 * SECOND;
        while (left.size() < MEMBERS - 1 && simulation.nowNanos() < limit) {
            simulation.runFor(Duration.ofMillis(1));
            for (SimNode node : group.alive()) {
                boolean verified = node.transfers()
                        .transfer(id)
                        .filter(t -> t.core().memberState() instanceof MemberState.Verified)
                        .isPresent();
                int index = SimNames.index(node.id());
                if (index != 0 && verified && left.add(index)) {
                    group.leave(index);
                }
            }
        }
        simulation.runFor(Duration.ofSeconds(8));
        assertThat(group.alive()).as(SimGroups.rerun(simulation)).hasSize(1);
        TransferOutcome outcome =
                group.node(0).orElseThrow().transfers().outcome(id).orElseThrow();
        assertThat(outcome.unverified()).as(SimGroups.rerun(simulation)).isEmpty();
        assertThat(outcome.verifiedCount()).isEqualTo(MEMBERS - 1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyLiveMemberGetsEveryChunkUnderCrashesFreezesFlapsAndJoins(long seed) {
        WorkloadGroup group = grown(seed, 3);
        Simulation simulation = group.simulation();
        SplittableRandom random = new SplittableRandom(seed * 17);
        TransferId id = group.send(0, FILE, CHUNK, 1);
        for (int fault = 0; fault < 8; fault++) {
            simulation.runFor(Duration.ofMillis(random.nextInt(600)));
            int victim = 1 + random.nextInt(MEMBERS - 1);
            switch (random.nextInt(4)) {
                case 0 -> group.crash(victim);
                case 1 -> SimGroups.freeze(simulation, victim, random.nextLong(6 * SECOND));
                case 2 -> simulation.cutLink(victim, random.nextInt(MEMBERS));
                default -> group.join(MEMBERS + fault, 0);
            }
        }
        everybodyGetsTheFile(group, id, List.of(), Duration.ofSeconds(60));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aDeadInteriorNodeCostsAtMostTwoPercentOfDuplicates(long seed) {
        WorkloadGroup group = grown(seed, 4);
        TransferId id = group.send(0, FILE, CHUNK, 1);
        SimNode interior = busiest(group);
        Simulation simulation = group.simulation();
        simulation.runUntil(
                () -> interior.transfers()
                                .transfer(id)
                                .map(SimTransfer::storedChunks)
                                .orElse(0)
                        > 30,
                simulation.nowNanos() + 20 * SECOND);
        group.crash(SimNames.index(interior.id()));
        everybodyGetsTheFile(group, id, List.of(), Duration.ofSeconds(30));
        assertThat(duplicateShare(group, id)).as(SimGroups.rerun(simulation)).isLessThanOrEqualTo(0.02);
    }

    /** The member with most children, the root not counted. */
    private static SimNode busiest(WorkloadGroup group) {
        SimNode busiest = group.node(1).orElseThrow();
        for (SimNode node : group.alive()) {
            int children = node.attachment().children().size();
            boolean root = node.attachment().parent().isEmpty();
            if (!root && children > busiest.attachment().children().size()) {
                busiest = node;
            }
        }
        return busiest;
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void whatOneSurvivorHoldsReachesAllWhenTheSourceDies(long seed) {
        WorkloadGroup group = grown(seed, 4);
        Simulation simulation = group.simulation();
        TransferId id = group.send(0, FILE, CHUNK, 1);
        // One child gets on: the links to the others stand still as soon as they know of the transfer.
        simulation.runFor(Duration.ofMillis(700 + seed * 37 % 900));
        group.crash(0);
        simulation.runFor(Duration.ofSeconds(30));
        java.util.BitSet held = new java.util.BitSet();
        for (SimNode node : group.alive()) {
            node.transfers()
                    .transfer(id)
                    .ifPresent(t -> held.or(t.verifiedChunks().toBitSet()));
        }
        assertThat(group.treeDefect()).as(SimGroups.rerun(simulation)).isEmpty();
        for (SimNode node : group.alive()) {
            if (!held.isEmpty()) {
                assertThat(node.transfers()
                                .transfer(id)
                                .orElseThrow()
                                .verifiedChunks()
                                .toBitSet())
                        .as("%s at %s", SimGroups.rerun(simulation), node.id())
                        .isEqualTo(held);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aFullDiskAndACorruptingRelayHarmNobodyElse(long seed) {
        WorkloadGroup group = grown(seed, 4);
        SimNode corrupting = busiest(group);
        corrupting.transfers().disk().setCorruptChance(0.05);
        int full = IntStream.range(1, MEMBERS)
                .filter(i -> i != SimNames.index(corrupting.id()))
                .findFirst()
                .orElseThrow();
        group.node(full).orElseThrow().transfers().disk().setFreeBytes(10 * CHUNK);
        TransferId id = group.send(0, FILE, CHUNK, 1);
        everybodyGetsTheFile(group, id, List.of(full), Duration.ofSeconds(60));
        group.simulation().runFor(Duration.ofSeconds(5));
        TransferOutcome outcome =
                group.node(0).orElseThrow().transfers().outcome(id).orElseThrow();
        assertThat(outcome.unverified())
                .as(SimGroups.rerun(group.simulation()) + " " + outcome)
                .singleElement()
                .satisfies(e -> assertThat(e.state()).isEqualTo(new MemberState.Failed("No space left on device")));
    }

    /** In these runs the one with the full disk is below a member that its parent sends wrong chunks: each took the other for its upstream. */
    @ParameterizedTest
    @ValueSource(longs = {175, 225, 638, 976})
    void nobodyWaitsForARelayThatWaitsForIt(long seed) {
        aFullDiskAndACorruptingRelayHarmNobodyElse(seed);
    }

    /** The root alone counts the members. Whom it took along, and itself, the next root has perhaps never known. */
    @ParameterizedTest
    @MethodSource("seeds")
    void theSourceLearnsWhatBecameOfThoseThatDieWithTheRoot(long seed) {
        WorkloadGroup group = grown(seed, 4);
        Simulation simulation = group.simulation();
        SplittableRandom random = new SplittableRandom(seed);
        int source = 1 + random.nextInt(MEMBERS - 1);
        TransferId id = group.send(source, FILE, CHUNK, 1);
        simulation.runFor(Duration.ofMillis(random.nextInt(1500)));
        group.crash(0);
        for (int i = 0; i < 3; i++) {
            int victim = 1 + random.nextInt(MEMBERS - 1);
            if (victim != source) {
                group.crash(victim);
            }
        }
        SimNode sender = group.node(source).orElseThrow();
        simulation.runUntil(
                () -> sender.transfers()
                        .outcome(id)
                        .filter(TransferOutcome::complete)
                        .isPresent(),
                simulation.nowNanos() + 60 * SECOND);
        TransferOutcome outcome = sender.transfers().outcome(id).orElseThrow();
        assertThat(outcome.complete())
                .as(SimGroups.rerun(simulation) + " " + outcome)
                .isTrue();
        assertThat(outcome.verified())
                .as(SimGroups.rerun(simulation))
                .containsAll(group.alive().stream()
                        .map(SimNode::id)
                        .filter(member -> !member.equals(sender.id()))
                        .toList());
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aShortFileThatIsSentAfterTheRootDiedIsNotOverBeforeAllMembersHaveIt(long seed) {
        WorkloadGroup group = grown(seed, 4);
        Simulation simulation = group.simulation();
        SplittableRandom random = new SplittableRandom(seed);
        int source = 1 + random.nextInt(MEMBERS - 1);
        // In a younger group, the source's wait for new members would mask that of the new root.
        simulation.runFor(Duration.ofSeconds(10));
        group.crash(0);
        simulation.runFor(Duration.ofMillis(random.nextInt(1500)));
        TransferId id = group.send(source, 1000, CHUNK, 1);
        SimNode sender = group.node(source).orElseThrow();
        simulation.runUntil(
                () -> sender.transfers()
                        .outcome(id)
                        .filter(TransferOutcome::complete)
                        .isPresent(),
                simulation.nowNanos() + 60 * SECOND);
        TransferOutcome outcome = sender.transfers().outcome(id).orElseThrow();
        assertThat(outcome.verified())
                .as(SimGroups.rerun(simulation) + " " + outcome)
                .hasSize(MEMBERS - 2);
    }

    /** The pauses outlast the timeouts of links and of the root, so the tree breaks and merges during the transfer. */
    @ParameterizedTest
    @MethodSource("manySeeds")
    void aFileThatIsSentAsSoonAsStarvedMembersFormATreeReachesAll(long seed) {
        WorkloadGroup group = SimGroups.withNice(seed, 2);
        Simulation simulation = group.simulation();
        SplittableRandom random = new SplittableRandom(seed);
        int members = random.nextInt(3, 6);
        SimGroups.grown(group, members, Duration.ofSeconds(2), 0, Duration.ofSeconds(2));
        SimGroups.becomesOneTree(group, Duration.ofSeconds(30));
        long beganNanos = simulation.nowNanos();
        int source = random.nextInt(members);
        long sendNanos = beganNanos + random.nextLong(10 * SECOND);
        for (int pause = 0; pause < 10 * members; pause++) {
            int node = random.nextInt(members);
            long pauseNanos = random.nextLong((SECOND / 2) << random.nextInt(6));
            simulation.at(
                    beganNanos + random.nextLong(30 * SECOND),
                    "starve",
                    () -> SimGroups.freeze(simulation, node, pauseNanos));
        }
        simulation.runUntil(sendNanos);
        simulation.runUntil(() -> !simulation.isFrozen(source), sendNanos + 60 * SECOND);

        TransferId id = group.send(source, FILE / 4, CHUNK, 1);

        everybodyGetsTheFile(group, id, List.of(source), Duration.ofSeconds(90));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void noMemberMovesByChoiceWhileAFileComesIn(long seed) {
        WorkloadGroup group = grown(seed, 4);
        List<String> moves = new ArrayList<>();
        TransferId id = group.send(0, FILE, CHUNK, 1);
        group.observe((now, node, event) -> {
            boolean receiving = group.node(node)
                    .flatMap(n -> n.transfers().transfer(id))
                    .filter(t -> !t.core().memberState().isFinal())
                    .isPresent();
            boolean chosen = event instanceof TreeEvent.ParentChanged p && p.cause() == TreeEvent.Cause.CLOSER;
            if (receiving && chosen) {
                moves.add(node + " " + event);
            }
        });
        everybodyGetsTheFile(group, id, List.of(), Duration.ofSeconds(20));
        assertThat(moves).as(SimGroups.rerun(group.simulation())).isEmpty();
    }
}
