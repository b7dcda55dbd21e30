package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import dev.banyan.tree.sim.SimDelay;
import dev.banyan.tree.sim.Simulation;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A simulated group of public hubs, which are its core nodes, and of branches behind NAT routers. The hubs have the lowest indices. */
final class BranchOffices implements SimReachability, SimTraffic {
    static final int CHUNK = 64 << 10;
    private static final int HUBS = -1;
    private static final long SECOND = 1_000_000_000L;

    final WorkloadGroup group;
    final Simulation simulation;
    final SplittableRandom random;
    final int size;

    /** The members of branches that a firewall keeps from connecting to the hubs. */
    final Set<Integer> withoutEgress = new TreeSet<>();

    private final int hubs;
    private final int branches;
    private final int branchSize;
    private final long[] enteredBytes;
    private final long[] leftBytes;
    private int branchesPerAddress = 1;

    /** No node is running yet. */
    BranchOffices(long seed, int hubs, int branches, int branchSize) {
        this.hubs = hubs;
        this.branches = branches;
        this.branchSize = branchSize;
        this.size = hubs + branches * branchSize;
        this.enteredBytes = new long[branches];
        this.leftBytes = new long[branches];
        this.random = new SplittableRandom(seed);
        long[] uplinkNanos = random.longs(branches + 1, 5_000_000, 20_000_000).toArray();
        SimDelay delay = (a, b) ->
                branchOf(a) == branchOf(b) ? 200_000 : uplinkNanos[branchOf(a) + 1] + uplinkNanos[branchOf(b) + 1];
        SimGroupSettings settings = SimGroups.settings(4);
        this.group = new WorkloadGroup(seed, settings, delay, settings.builder()::create, new CodecSizes());
        this.simulation = group.simulation();
        group.useEdgeNodes(IntStream.range(0, hubs).boxed().toList());
        group.setReachability(this);
        group.watchTraffic(this);
    }

    /** Puts so many unrelated branches behind each public address, as a carrier does. */
    BranchOffices sharingAddresses(int count) {
        branchesPerAddress = count;
        return this;
    }

    BranchOffices labelled() {
        group.setSites(index -> Site.labelled(index < hubs ? "hq" : "branch-" + branchOf(index)));
        return this;
    }

    int branchOf(int index) {
        return index < hubs ? HUBS : (index - hubs) / branchSize;
    }

    List<Integer> membersOf(int branch) {
        return IntStream.range(0, branchSize)
                .map(i -> hubs + branch * branchSize + i)
                .boxed()
                .toList();
    }

    @Override
    public boolean canDial(int from, int to) {
        return (to < hubs && !withoutEgress.contains(from)) || branchOf(from) == branchOf(to);
    }

    @Override
    public Optional<String> natAddress(int from, int to) {
        int address = branchOf(from) / branchesPerAddress;
        return from < hubs || branchOf(from) == branchOf(to)
                ? Optional.empty()
                : Optional.of("100.64." + address / 256 + "." + address % 256);
    }

    @Override
    public void chunkArrived(NodeId from, NodeId to, int bytes) {
        int source = branchOf(SimNames.index(from));
        int target = branchOf(SimNames.index(to));
        if (source != target && target != HUBS) {
            enteredBytes[target] += bytes;
        }
        if (source != target && source != HUBS) {
            leftBytes[source] += bytes;
        }
    }

    /** Starts all nodes within two seconds, in random order, and waits until the tree enters each branch once. */
    BranchOffices formed() {
        for (int i = 0; i < size; i++) {
            int index = i;
            simulation.at(random.nextLong(2 * SECOND), "start", () -> group.join(index, 0));
        }
        simulation.runFor(Duration.ofSeconds(5));
        return settled();
    }

    BranchOffices settled() {
        await(() -> group.treeDefect().or(this::enteredTwice), Duration.ofMinutes(3));
        simulation.runFor(Duration.ofSeconds(1));
        return this;
    }

    private Optional<String> enteredTwice() {
        return IntStream.range(0, branches)
                .filter(branch -> gateways(branch).size() != 1 || sites(branch).size() != 1)
                .mapToObj(branch -> "the tree enters " + sites(branch) + " at " + gateways(branch))
                .findFirst();
    }

    /** The running members of a branch that have no parent inside it. */
    List<Integer> gateways(int branch) {
        return running(branch)
                .filter(node -> node.attachment()
                        .parent()
                        .filter(parent -> branchOf(SimNames.index(parent)) == branch)
                        .isEmpty())
                .map(SimNode::index)
                .toList();
    }

    List<Site> sites(int branch) {
        return running(branch).map(node -> node.attachment().site()).distinct().toList();
    }

    private Stream<SimNode> running(int branch) {
        return membersOf(branch).stream().flatMap(index -> group.node(index).stream());
    }

    SimNode node(int index) {
        return group.node(index).orElseThrow();
    }

    /** Starts a send, and counts the bytes of the branches from now on. */
    TransferId send(int source, long bytes, RecipientSet recipients) {
        resetCounts();
        return group.send(source, bytes, CHUNK, 4, recipients);
    }

    void resetCounts() {
        Arrays.fill(enteredBytes, 0);
        Arrays.fill(leftBytes, 0);
    }

    long enteredBytes(int branch) {
        return enteredBytes[branch];
    }

    long leftBytes(int branch) {
        return leftBytes[branch];
    }

    void awaitVerified(TransferId id, List<Integer> members, Duration atMost) {
        await(
                () -> members.stream()
                        .filter(index -> !hasVerified(node(index), id))
                        .map(index -> "n" + index + " lacks the file")
                        .findFirst(),
                atMost);
    }

    static boolean hasVerified(SimNode node, TransferId id) {
        return node.transfers()
                .transfer(id)
                .filter(transfer -> transfer.core().memberState() instanceof MemberState.Verified)
                .isPresent();
    }

    /** Runs until nothing is wrong. */
    void await(Supplier<Optional<String>> wrong, Duration atMost) {
        long end = simulation.nowNanos() + atMost.toNanos();
        while (wrong.get().isPresent() && simulation.nowNanos() < end) {
            simulation.runFor(Duration.ofMillis(size < 100 ? 50 : 1000));
        }
        assertThat(wrong.get()).as(rerun()).isEmpty();
    }

    String rerun() {
        return SimGroups.rerun(simulation, BranchOfficeSimulationTest.class);
    }
}
