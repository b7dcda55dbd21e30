package dev.banyan.sim;

import dev.banyan.overlay.group.core.GroupCore;
import dev.banyan.overlay.group.membership.core.CoreCluster;
import dev.banyan.overlay.group.seed.core.RememberedNetwork;
import dev.banyan.overlay.group.seed.core.SeedAddress;
import dev.banyan.overlay.group.seed.core.SeedCore;
import dev.banyan.overlay.group.seed.core.SeedMessage;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import dev.banyan.tree.sim.SimEffect;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Runs a simulated node's {@link SeedCore}, the protocol by which edge nodes join through core nodes. Its messages are
 * simulated as datagrams, so a request to a node that is down or unreachable gets no response.
 */
final class SimSeeds implements SeedCore.Actions {
    /**
     * The configuration and the persistent state of a node.
     *
     * @param cores the indices of the core nodes, which are the seeds of every edge node
     * @param remembered the state that the node saved before its last restart
     * @param remember saves the state for the node's next start
     */
    record Setup(
            List<Integer> cores,
            RememberedNetwork remembered,
            Consumer<RememberedNetwork> remember,
            SimReachability reachability,
            boolean metered) {}

    /** A cluster that always admits edge nodes. A real core node admits them only after it has joined the cluster. */
    private record OpenCluster(List<Core> cores) implements CoreCluster {
        @Override
        public boolean hasEdges() {
            return true;
        }

        @Override
        public Optional<String> edgeRefusalReason() {
            return Optional.empty();
        }

        @Override
        public Optional<String> admitEdge() {
            return Optional.empty();
        }
    }

    private static final String GROUP = "simulated";

    private final SimShell shell;
    private final Setup setup;
    private final GroupCore group;
    private final SeedCore seedCore;

    /** Cached, because the simulator reads the wake-up time after every event. */
    private long wakeNanos = Long.MAX_VALUE;

    SimSeeds(SimShell shell, Setup setup, RandomGenerator random, GroupCore group) {
        this.shell = shell;
        this.setup = setup;
        this.group = group;
        List<CoreCluster.Core> cores = setup.cores().stream()
                .map(index -> new CoreCluster.Core(SimNames.name(index), index.toString(), SimNames.linkAddress(index)))
                .toList();
        boolean edge = shell.id.isEdge();
        this.seedCore = new SeedCore(
                new SeedCore.Start(
                        shell.id.isDialable() ? SimNames.linkAddress(shell.index) : NodeId.OUTBOUND,
                        edge ? cores.stream().map(CoreCluster.Core::linkAddress).toList() : List.of(),
                        false,
                        setup.remembered(),
                        edge ? Optional.empty() : Optional.of(new OpenCluster(cores)),
                        setup.metered()),
                random,
                this);
    }

    void start() {
        if (!seedCore.publicAddress().isEmpty()) {
            publicAddressChanged(seedCore.publicAddress());
        }
        callCore(() -> seedCore.joined(shell.now(), GROUP, shell.id));
    }

    void treeChanged(TreeEvent event) {
        callCore(() -> seedCore.treeChanged(shell.now(), GROUP, event));
    }

    void contactsChanged(List<NodeId> contacts) {
        callCore(() -> seedCore.contactsChanged(shell.now(), GROUP, contacts));
    }

    void received(SimWire.Seed envelope) {
        int from = SimNames.index(envelope.from());
        SeedCore.Endpoints endpoints = new SeedCore.Endpoints(
                Integer.toString(shell.index),
                setup.reachability().natAddress(from, shell.index).orElse(Integer.toString(from)));
        callCore(() -> seedCore.received(shell.now(), envelope.from(), endpoints, envelope.message()));
    }

    void received(SimWire.DialBack dialBack) {
        callCore(() -> seedCore.dialledBack(shell.now(), dialBack.from()));
    }

    void tick() {
        if (wakeNanos <= shell.now()) {
            callCore(() -> seedCore.tick(shell.now()));
        }
    }

    private void callCore(Runnable input) {
        input.run();
        wakeNanos = seedCore.nextWakeNanos();
    }

    long nextWakeNanos() {
        return wakeNanos;
    }

    @Override
    public void ask(SeedAddress seed, SeedMessage message) {
        send(SimNames.indexAt(seed.address()), message);
    }

    @Override
    public void respond(NodeId to, SeedMessage message) {
        send(SimNames.index(to), message);
    }

    private void send(int index, SeedMessage message) {
        SimWire.Seed envelope = new SimWire.Seed(shell.id, message);
        shell.addEffect(new SimEffect.SendDatagram(index, envelope, envelope.bytes()));
    }

    @Override
    public void introduced(String groupName, List<NodeId> members) {
        shell.after(0, () -> group.introduced(shell.now(), members));
    }

    @Override
    public void dialBack(NodeId node) {
        shell.addEffect(new SimEffect.SendDatagram(
                SimNames.index(node), new SimWire.DialBack(shell.id), SimWire.DialBack.BYTES));
    }

    @Override
    public void publicAddressChanged(String publicAddress) {
        shell.after(0, () -> group.natTested(shell.now(), publicAddress));
    }

    @Override
    public void remember(RememberedNetwork network) {
        setup.remember().accept(network);
    }

    @Override
    public void logInfo(String message) {}

    /** Ignores the warning. Tests observe directly whether the node joins the tree. */
    @Override
    public void warn(String message) {}
}
