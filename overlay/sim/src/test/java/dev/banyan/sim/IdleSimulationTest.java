package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.live.core.SlowPolicy;
import dev.banyan.overlay.engine.live.core.StartAt;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.state.core.Value;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import dev.banyan.tree.sim.SimDelay;
import dev.banyan.tree.sim.SimMetrics;
import dev.banyan.tree.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A group without data slows down, and still repairs itself in time. Node 0 is the root of every group. */
@Tag("long")
class IdleSimulationTest {
    private static final int MEMBERS = 24;
    private static final String TOPIC = "news";
    private static final SimDelay LAN = (a, b) -> 100_000;

    static LongStream seeds() {
        return SimGroups.seeds(20);
    }

    /** A group of subscribers that has been idle for about two minutes, and for a fraction of a heartbeat. */
    private static WorkloadGroup idle(long seed, SimDelay delay) {
        SimGroupSettings settings = SimGroups.settings(3);
        WorkloadGroup group =
                new WorkloadGroup(seed, settings, delay, SimGroups.nice(settings.nice()), new CodecSizes());
        SimGroups.grown(group, MEMBERS, Duration.ofSeconds(3), 1, Duration.ofSeconds(10));
        for (int i = 0; i < MEMBERS; i++) {
            group.subscribe(i, 1, TOPIC, StartAt.LATEST, SlowPolicy.DEMOTE);
        }
        group.simulation().runFor(Duration.ofMillis(130_000 + new SplittableRandom(seed).nextInt(2_000)));
        assertThat(group.alive()).allMatch(node -> node.attachment().isIdle());
        return group;
    }

    private static void within(WorkloadGroup group, Duration time, BooleanSupplier condition) {
        Simulation simulation = group.simulation();
        simulation.runUntil(condition, simulation.nowNanos() + time.toNanos());
        assertThat(condition.getAsBoolean())
                .as("within %s; %s", time, SimGroups.rerun(simulation))
                .isTrue();
    }

    private static int index(SimNode node) {
        return SimNames.index(node.id());
    }

    private static SimNode relay(WorkloadGroup group) {
        List<SimNode> relays = group.alive().stream()
                .filter(node ->
                        index(node) != 0 && !node.attachment().children().isEmpty())
                .toList();
        return relays.get((int) (group.simulation().seed() % relays.size()));
    }

    private static int leaf(WorkloadGroup group) {
        return index(group.alive().stream()
                .filter(node -> node.attachment().children().isEmpty())
                .findFirst()
                .orElseThrow());
    }

    private static boolean isActive(WorkloadGroup group) {
        return group.alive().stream()
                .filter(node -> !group.simulation().isFrozen(index(node)))
                .noneMatch(node -> node.attachment().isIdle());
    }

    private static void publishPast(WorkloadGroup group, int frozen, int publisher) {
        group.simulation().freeze(frozen);
        StreamId stream = group.openPublisher(publisher, TOPIC, 1);
        group.publish(stream, 1, 100, false);

        within(
                group,
                Duration.ofSeconds(5),
                () -> group.alive().stream()
                        .filter(node -> index(node) != frozen)
                        .map(node -> Workloads.of(node)
                                .live()
                                .subscriber(1)
                                .orElseThrow()
                                .progressByStream()
                                .get(stream))
                        .allMatch(reading -> reading != null
                                && reading.lastNumber() == 1
                                && reading.gaps().isEmpty()));
        within(group, Duration.ofSeconds(5), () -> isActive(group));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theSubtreeOfAFrozenRelayHasAMessageWithinFiveSeconds(long seed) {
        WorkloadGroup group = idle(seed, seed % 2 == 0 ? LAN : SimGroups.plane(seed));

        publishPast(group, index(relay(group)), seed % 3 == 0 ? leaf(group) : 0);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aFrozenRootIsReplacedInTimeToo(long seed) {
        WorkloadGroup group = idle(seed, LAN);

        publishPast(group, 0, leaf(group));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theOrphansOfAKilledRelayWaitForNoTimer(long seed) {
        WorkloadGroup group = idle(seed, LAN);

        group.crash(index(relay(group)));

        within(group, Duration.ofMillis(50), () -> group.treeDefect().isEmpty() && isActive(group));
    }

    @Test
    void anIdleGroupSendsNoMailAndAFractionOfItsHeartbeats() {
        WorkloadGroup group = idle(1, LAN);
        SimMetrics metrics = group.simulation().metrics();
        IntToLongFunction frames = node -> metrics.linkMessagesSent(node, SimWire.CONTROL);
        long mailBefore = sum(metrics::datagramsSent);
        long framesBefore = sum(frames);

        group.simulation().runFor(Duration.ofSeconds(100));

        assertThat(sum(metrics::datagramsSent)).isEqualTo(mailBefore);
        assertThat((sum(frames) - framesBefore) / 100.0 / (MEMBERS - 1)).isBetween(2.0, 3.0);
    }

    private static long sum(IntToLongFunction ofNode) {
        return IntStream.range(0, MEMBERS).mapToLong(ofNode).sum();
    }

    @ParameterizedTest
    @ValueSource(strings = {"message", "file", "join"})
    void aUseThatConcernsAllMembersWakesAllLinksWithoutAFalseAlarm(String use) {
        WorkloadGroup group = idle(1, LAN);
        List<NodeId> orphans = new ArrayList<>();
        group.observe((now, node, event) -> {
            if (event instanceof TreeEvent.Orphaned) {
                orphans.add(node);
            }
        });
        int leaf = leaf(group);

        switch (use) {
            case "message" -> group.publish(group.openPublisher(leaf, TOPIC, 1), 1, 100, false);
            case "file" -> group.send(leaf, 100_000, 16_384, 1);
            default -> group.join(MEMBERS, 0);
        }

        within(group, Duration.ofMillis(50), () -> isActive(group));
        group.simulation().runFor(Duration.ofSeconds(30));
        assertThat(group.alive()).allMatch(node -> node.attachment().isIdle());
        assertThat(orphans).isEmpty();
    }

    /** The member and its ancestors. */
    private static List<Integer> pathToRoot(WorkloadGroup group, int member) {
        List<Integer> path = new ArrayList<>(List.of(member));
        group.node(member)
                .orElseThrow()
                .attachment()
                .parent()
                .ifPresent(parent -> path.addAll(pathToRoot(group, SimNames.index(parent))));
        return path;
    }

    @ParameterizedTest
    @ValueSource(strings = {"message", "question", "value"})
    void linksThatTheDataDoesNotNeedStayIdle(String use) {
        WorkloadGroup group = idle(1, LAN);
        int leaf = leaf(group);
        StreamId stream = group.openPublisher(leaf, "unrelated", 1);
        for (int round = 1; round <= 8; round++) {
            switch (use) {
                case "message" -> group.publish(stream, 1, 100, false);
                case "question" -> group.ask(leaf, round, Duration.ofSeconds(1));
                default -> group.put(leaf, "table", Optional.of(new Value(new byte[round])));
            }
            group.simulation().runFor(Duration.ofSeconds(15));
            assertThat(group.alive().stream()
                            .filter(node -> !node.attachment().isIdle())
                            .map(IdleSimulationTest::index))
                    .containsExactlyInAnyOrderElementsOf(pathToRoot(group, leaf));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMeteredLinkNeverWakesAndFindsAFrozenParentWithinThirtySeconds(boolean inbound) {
        OutboundGroup members = new OutboundGroup(1, 3, 0, IdleSimulationTest.class).formTree();
        WorkloadGroup group = members.group;
        group.setMetered(index -> index == 3);
        NodeId metered = inbound ? group.join(3, 0) : group.joinOutbound(3);
        members.awaitOneTree(Duration.ofSeconds(5));
        group.subscribe(3, 1, TOPIC, StartAt.LATEST, SlowPolicy.DEMOTE);
        StreamId stream = group.openPublisher(members.parentOf(3), TOPIC, 1);
        group.simulation().runFor(Duration.ofMinutes(1));
        members.events.clear();
        for (int round = 0; round < 20; round++) {
            group.publish(stream, 1, 100, false);
            group.simulation().runFor(Duration.ofSeconds(15));
            assertThat(members.node(3).attachment().heartbeatIntervalNanos())
                    .isEqualTo(Duration.ofSeconds(50).toNanos());
        }
        assertThat(members.events).noneMatch(TreeEvent.Orphaned.class::isInstance);

        int parent = members.parentOf(3);
        group.simulation().freeze(parent);
        within(
                group,
                Duration.ofSeconds(30),
                () -> group.node(metered)
                        .orElseThrow()
                        .attachment()
                        .parent()
                        .filter(now -> SimNames.index(now) != parent)
                        .isPresent());
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aPartitionHealsAfterBothSidesHaveBecomeIdle(long seed) {
        WorkloadGroup group = idle(seed, LAN);
        group.simulation()
                .partition(
                        IntStream.range(0, MEMBERS / 2).boxed().toList(),
                        IntStream.range(MEMBERS / 2, MEMBERS).boxed().toList());
        group.simulation().runFor(Duration.ofSeconds(60));
        assertThat(group.alive()).allMatch(node -> node.attachment().isIdle());

        group.simulation().healAll();

        SimGroups.becomesOneTree(group, Duration.ofSeconds(20));
    }

    @Test
    void aRootThatLeavesAnIdleGroupIsReplacedAtOnce() {
        WorkloadGroup group = idle(1, LAN);

        group.leave(0);

        within(
                group,
                Duration.ofSeconds(1),
                () -> group.node(0).isEmpty() && group.treeDefect().isEmpty());
    }
}
