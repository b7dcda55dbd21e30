package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Branches behind NAT, without any configuration, receive everything once. */
@Tag("long")
class BranchOfficeSimulationTest {
    private static final long BYTES = 64L * BranchOffices.CHUNK;

    /** Less than one failed dial takes. */
    private static final Duration AT_ONCE = Duration.ofMillis(2900);

    static LongStream seeds() {
        return SimGroups.seeds(24);
    }

    /** Varies the number of hubs, and whether the branches are labelled or share a carrier's address. */
    private static BranchOffices offices(long seed) {
        BranchOffices offices = new BranchOffices(seed, seed % 2 == 0 ? 1 : 3, 4, 3 + (int) (seed % 4));
        return (seed % 3 == 0 ? offices.labelled() : offices.sharingAddresses((int) (seed % 3))).formed();
    }

    private static List<Integer> allBut(BranchOffices offices, int member) {
        return offices.group.alive().stream()
                .map(SimNode::index)
                .filter(index -> index != member)
                .toList();
    }

    private static RecipientSet named(List<Integer> members) {
        return new RecipientSet(members.stream().map(SimNames::name).toList());
    }

    private static void assertEntered(BranchOffices offices, int branch, double copiesMax) {
        assertThat((double) offices.enteredBytes(branch) / BYTES)
                .as("copies into branch %d; %s", branch, offices.rerun())
                .isLessThanOrEqualTo(copiesMax);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aSendFromAHubEntersEachBranchOnce(long seed) {
        BranchOffices offices = offices(seed);
        offices.awaitVerified(offices.send(0, BYTES, RecipientSet.ALL), allBut(offices, 0), AT_ONCE);
        IntStream.range(0, 4).forEach(branch -> assertEntered(offices, branch, 1));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aSendFromABranchLeavesItOnce(long seed) {
        BranchOffices offices = offices(seed);
        int source = offices.membersOf(0).get(offices.random.nextInt(3));
        offices.awaitVerified(offices.send(source, BYTES, RecipientSet.ALL), allBut(offices, source), AT_ONCE);
        assertThat(offices.leftBytes(0)).as(offices.rerun()).isEqualTo(BYTES);
        IntStream.range(0, 4).forEach(branch -> assertEntered(offices, branch, branch == 0 ? 0 : 1));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aSendToAnotherBranchIsRelayedByAHub(long seed) {
        BranchOffices offices = offices(seed);
        List<Integer> recipients = offices.membersOf(1).subList(1, 3);
        offices.awaitVerified(offices.send(offices.membersOf(0).get(1), BYTES, named(recipients)), recipients, AT_ONCE);
        assertThat(offices.leftBytes(0)).as(offices.rerun()).isEqualTo(BYTES);
        IntStream.range(0, 4).forEach(branch -> assertEntered(offices, branch, branch == 1 ? 1 : 0));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aSendInsideABranchStaysThere(long seed) {
        BranchOffices offices = offices(seed);
        List<Integer> recipients = offices.membersOf(2).subList(1, 3);
        offices.awaitVerified(offices.send(offices.membersOf(2).get(0), BYTES, named(recipients)), recipients, AT_ONCE);
        assertThat(offices.leftBytes(2) + offices.enteredBytes(2))
                .as(offices.rerun())
                .isZero();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theOthersFinishIfTheGatewayDies(long seed) {
        BranchOffices offices = offices(seed);
        IntStream.range(0, offices.size)
                .forEach(index -> offices.simulation.limitUplink(
                        index, offices.branchOf(index) < 0 ? 20_000_000 : 1_000_000_000));
        TransferId id = offices.send(0, BYTES, RecipientSet.ALL);
        offices.await(
                () -> Optional.of("not half").filter(text -> offices.enteredBytes(1) < BYTES / 2),
                Duration.ofSeconds(20));
        offices.group.crash(offices.gateways(1).get(0));

        offices.awaitVerified(id, allBut(offices, 0), Duration.ofSeconds(15));
        assertEntered(offices, 1, 1.3);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aMachineThatStartsLaterJoinsItsBranch(long seed) {
        BranchOffices offices = offices(seed);
        int member = offices.membersOf(3).get(2);
        offices.group.crash(member);
        offices.simulation.runFor(Duration.ofMinutes(2));
        offices.settled();
        TransferId id = offices.send(0, BYTES, RecipientSet.ALL);
        offices.awaitVerified(id, allBut(offices, 0), AT_ONCE);

        offices.group.join(member, 0);
        offices.awaitVerified(id, List.of(member), Duration.ofSeconds(10));
        assertEntered(offices, 3, 1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aBranchWithoutItsUplinkKeepsWorkingAndCatchesUpWithOneCopy(long seed) {
        BranchOffices offices = offices(seed);
        List<Integer> branch = offices.membersOf(0);
        List<Integer> others = IntStream.range(0, offices.size)
                .filter(index -> !branch.contains(index))
                .boxed()
                .toList();
        offices.simulation.partition(branch, others);
        offices.simulation.runFor(Duration.ofSeconds(30));
        offices.awaitVerified(
                offices.send(branch.get(1), BYTES, named(List.of(branch.get(0), branch.get(2)))),
                List.of(branch.get(0), branch.get(2)),
                AT_ONCE);
        offices.simulation.runFor(Duration.ofSeconds(260));
        TransferId missed = offices.send(0, BYTES, RecipientSet.ALL);
        offices.simulation.runFor(Duration.ofSeconds(10));

        offices.simulation.healAll();
        offices.awaitVerified(missed, branch, Duration.ofSeconds(20));
        assertEntered(offices, 0, 1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aBranchThatRestartsWithoutItsUplinkCatchesUpWithOneCopy(long seed) {
        BranchOffices offices = offices(seed);
        List<Integer> branch = offices.membersOf(0);
        offices.simulation.runFor(Duration.ofMinutes(2));
        offices.simulation.partition(
                branch,
                IntStream.range(0, offices.size)
                        .filter(index -> !branch.contains(index))
                        .boxed()
                        .toList());
        branch.forEach(index -> offices.group.join(index, 0));
        offices.await(
                () -> Optional.of("several trees")
                        .filter(text -> offices.gateways(0).size() > 1),
                Duration.ofSeconds(40));
        TransferId missed = offices.send(0, BYTES, RecipientSet.ALL);
        offices.simulation.runFor(Duration.ofSeconds(10));

        offices.simulation.healAll();
        offices.awaitVerified(missed, branch, Duration.ofSeconds(40));
        assertEntered(offices, 0, 1.15);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aBranchRejoinsThroughTheOnlyMemberThatReachesAHub(long seed) {
        BranchOffices offices = offices(seed);
        List<Integer> branch = offices.membersOf(0);
        offices.simulation.partition(
                branch,
                IntStream.range(0, offices.size)
                        .filter(index -> !branch.contains(index))
                        .boxed()
                        .toList());
        offices.simulation.runFor(Duration.ofMinutes(3));
        int connected = branch.stream()
                .filter(index -> !offices.gateways(0).contains(index))
                .findFirst()
                .orElseThrow();
        branch.stream().filter(index -> index != connected).forEach(offices.withoutEgress::add);

        offices.simulation.healAll();
        if (seed % 5 < 2) {
            offices.group.join(connected, 0);
        }
        offices.settled();

        assertThat(offices.gateways(0)).as(offices.rerun()).containsExactly(connected);
        offices.awaitVerified(offices.send(0, BYTES, RecipientSet.ALL), allBut(offices, 0), Duration.ofSeconds(20));
        assertEntered(offices, 0, 1.15);
    }

    @Test
    void threeHubsServeManyBranches() {
        int branches = Integer.getInteger("banyan.branches", 40);
        BranchOffices offices = new BranchOffices(1, 3, branches, 4).formed();
        offices.awaitVerified(offices.send(0, BYTES, RecipientSet.ALL), allBut(offices, 0), Duration.ofSeconds(10));
        IntStream.range(0, branches).forEach(branch -> assertEntered(offices, branch, 1));
    }
}
