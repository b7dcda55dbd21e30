package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The place in the tree of members that nobody can connect to. */
@Tag("long")
class OutboundTreeSimulationTest {
    static LongStream seeds() {
        return SimGroups.seeds(4);
    }

    static LongStream manySeeds() {
        return SimGroups.seeds(40);
    }

    private static OutboundGroup group(long seed, int reachable, int outbound) {
        return new OutboundGroup(seed, reachable, outbound, OutboundTreeSimulationTest.class);
    }

    private static List<TreeEvent.SearchStalled> stalls(OutboundGroup members) {
        return members.events.stream()
                .filter(TreeEvent.SearchStalled.class::isInstance)
                .map(TreeEvent.SearchStalled.class::cast)
                .toList();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void twoReachableMembersCarryFiftySoonAfterTheThirdDies(long seed) {
        OutboundGroup members = group(seed, 3, 50).formTree();

        members.group.crash((int) (seed % 3));

        members.awaitOneTree(Duration.ofSeconds(2));
        assertThat(members.loads()).as(members.rerun()).allMatch(load -> load >= 18);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theyLeaveAFrozenParent(long seed) {
        OutboundGroup members = group(seed, 3, 20).formTree();
        int frozen = (int) (seed % 3);

        members.simulation.freeze(frozen);

        members.await(
                "all have another parent",
                () -> members.outbound().stream()
                        .map(index -> members.node(index).attachment())
                        .allMatch(place -> place.isAttached()
                                && place.parent()
                                        .filter(p -> SimNames.index(p) != frozen)
                                        .isPresent()),
                Duration.ofSeconds(20));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theyEvenOutAfterARollingRestartAndThenStay(long seed) {
        OutboundGroup members = group(seed, 3, 48).formTree();
        for (int index = 0; index < 3; index++) {
            members.group.leave(index);
            members.simulation.runFor(Duration.ofSeconds(5));
            members.start(index);
            members.simulation.runFor(Duration.ofSeconds(5));
        }

        members.await(
                "even loads",
                () -> members.loads().stream().allMatch(load -> load >= 14 && load <= 18),
                Duration.ofMinutes(15));

        members.events.clear();
        members.simulation.runFor(Duration.ofMinutes(2));
        assertThat(members.events)
                .as(members.rerun())
                .filteredOn(TreeEvent.ParentChanged.class::isInstance)
                .hasSizeLessThan(6);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void thoseWithoutASlotSaySoOnceAndDoNotKeepOutAReachableMember(long seed) {
        OutboundGroup members = group(seed, 1, 35).startAll(Duration.ofSeconds(30));
        assertThat(members.loads()).as(members.rerun()).containsExactly(32);
        assertThat(stalls(members)).as(members.rerun()).hasSize(3).allMatch(stall -> stall.fullMembers() == 1);

        members.group.join(36, 0);

        members.awaitOneTree(Duration.ofSeconds(15));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theLastOnesLeftWaitForAReachableMemberInsteadOfFoundingATree(long seed) {
        OutboundGroup members = group(seed, 1, 5).formTree();

        members.group.crash(0);
        members.simulation.runFor(Duration.ofSeconds(25));
        assertThat(stalls(members)).as(members.rerun()).isEmpty();
        members.simulation.runFor(Duration.ofSeconds(35));
        assertThat(stalls(members)).as(members.rerun()).hasSize(5).allMatch(stall -> stall.fullMembers() == 0);

        members.start(0);
        members.awaitOneTree(Duration.ofMinutes(1));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aRootThatNobodyCanReachGivesWay(long seed) {
        OutboundGroup members = group(seed, 6, 6).formTree();

        NodeId behindNat = members.group.joinUnreachable(12, 1000);

        members.await(
                "it notices",
                () -> members.events.contains(new TreeEvent.FoundUnreachable(behindNat)),
                Duration.ofSeconds(60));
        members.awaitOneTree(Duration.ofSeconds(30));
        assertThat(members.node(12).attachment().parent()).as(members.rerun()).isPresent();
        assertThat(members.node(12).attachment().slots()).isZero();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aSuccessorThatNobodyCanReachDoesNotKeepTheTreeApart(long seed) {
        OutboundGroup members = group(seed, 6, 6);
        members.group.join(0, 1000);
        members.simulation.runFor(Duration.ofSeconds(5));
        members.group.joinUnreachable(12, 500);
        for (int index = 1; index < 12; index++) {
            members.start(index);
        }
        members.simulation.runFor(Duration.ofSeconds(10));
        members.awaitOneTree(Duration.ofSeconds(60));

        members.group.crash(0);

        members.awaitOneTree(Duration.ofSeconds(60));
        assertThat(members.node(12).attachment().parent()).as(members.rerun()).isNotEqualTo(Optional.empty());
    }

    /** One reachable member, whose four slots are taken by edge nodes that advertise a closed port. */
    private static OutboundGroup fullOfUnreachableEdges(long seed) {
        OutboundGroup members = group(seed, 1, 20);
        members.start(0);
        members.simulation.runFor(Duration.ofSeconds(1));
        for (int index = 1; index <= 4; index++) {
            members.group.joinUnreachable(index, 0);
            members.awaitOneTree(Duration.ofSeconds(5));
        }
        // An idle tree has no mail links left that these nodes have opened.
        members.simulation.runFor(Duration.ofMinutes(1));
        assertThat(members.node(0).attachment().usedSlots()).as(members.rerun()).isEqualTo(4);
        return members;
    }

    @ParameterizedTest
    @MethodSource("manySeeds")
    void unreachableEdgesDoNotKeepOutAReachableMember(long seed) {
        OutboundGroup members = fullOfUnreachableEdges(seed);

        members.group.join(5, 0);

        members.awaitOneTree(Duration.ofSeconds(5));
        assertThat(members.node(5).attachment().slots()).as(members.rerun()).isEqualTo(4);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void unreachableEdgesBeyondTheFanOutTakeOutboundSlots(long seed) {
        OutboundGroup members = fullOfUnreachableEdges(seed);

        for (int index = 5; index <= 12; index++) {
            members.group.joinUnreachable(index, 0);
        }

        members.awaitOneTree(Duration.ofSeconds(20));
        assertThat(members.loads().get(0)).as(members.rerun()).isEqualTo(8);

        members.group.join(13, 0);
        members.awaitOneTree(Duration.ofSeconds(10));
        members.group.crash(0);
        members.awaitOneTree(Duration.ofMinutes(1));
    }
}
