package dev.banyan.overlay.membership;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.membership.core.ClusterPeer;
import dev.banyan.overlay.membership.core.CoreCluster;
import dev.banyan.overlay.membership.core.CoreDirectory;
import dev.banyan.overlay.membership.core.CoreGreeting;
import dev.banyan.overlay.membership.core.EdgeReset;
import dev.banyan.tree.protocol.WireVersions;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Shares a node's {@link CoreDirectory} between the {@link Membership} actor, the seed service and the admin API. Thread-safe. */
public final class CoreNodes implements CoreCluster {
    /** Hears that edge nodes were admitted or the cluster was reset. Called in order and under a lock, so it must not block. */
    @FunctionalInterface
    public interface Listener {
        /**
         * Reports a new epoch.
         *
         * @param epoch to be saved; see {@link CoreGreeting#edgeEpoch}
         * @param versions what the node speaks from now on
         */
        void changed(long epoch, WireVersions versions);
    }

    private record Reset(EdgeReset steps, CompletableFuture<List<String>> result) {}

    private final String name;
    private final CoreDirectory directory;
    private final LongSupplier nanoClock;
    private final BooleanSupplier edgeMembers;
    private final Listener listener;
    private long reportedEpoch;
    private boolean advised;
    private @Nullable Reset reset;

    /**
     * @param name of this node
     * @param edgeMembers whether one of this node's groups has an edge node as a member; must not block
     */
    public CoreNodes(
            String name,
            CoreDirectory directory,
            LongSupplier nanoClock,
            BooleanSupplier edgeMembers,
            Listener listener) {
        this.name = name;
        this.directory = directory;
        this.nanoClock = nanoClock;
        this.edgeMembers = edgeMembers;
        this.listener = listener;
        this.reportedEpoch = directory.epoch();
    }

    @Override
    public synchronized List<Core> cores() {
        return directory.cores();
    }

    @Override
    public synchronized boolean hasEdges() {
        return directory.hasEdges();
    }

    @Override
    public synchronized boolean refuses(String controlAddress) {
        return directory.refuses(controlAddress);
    }

    @Override
    public synchronized boolean hasOldNodes() {
        return directory.hasOldNodes();
    }

    @Override
    public synchronized Optional<String> edgeObstacle() {
        return directory.edgeObstacle(nanoClock.getAsLong());
    }

    @Override
    public synchronized Optional<String> admitEdge() {
        Optional<String> obstacle = directory.admitEdge(nanoClock.getAsLong());
        report();
        return obstacle;
    }

    /** The protocol versions that this node speaks now. */
    public synchronized WireVersions versions() {
        return directory.versions();
    }

    /**
     * Lets the cluster accept nodes of earlier releases again. Concurrent calls share one run.
     *
     * @return the names of the core nodes that have confirmed it; fails with an {@link OverlayException} if one sees an edge node or does not
     *     respond. Completes under this object's lock.
     */
    public synchronized CompletableFuture<List<String>> resetEdges() {
        Reset run = reset;
        if (run == null) {
            run = new Reset(
                    new EdgeReset(nanoClock.getAsLong(), directory, name, greeting()), new CompletableFuture<>());
            reset = run;
            advance();
        }
        return run.result();
    }

    private void advance() {
        Reset run = reset;
        Optional<EdgeReset.Result> result =
                run == null ? Optional.empty() : run.steps().advance(nanoClock.getAsLong());
        report();
        if (run != null && result.isPresent()) {
            reset = null;
            if (result.get() instanceof EdgeReset.Done done) {
                run.result().complete(done.nodes());
            } else if (result.get() instanceof EdgeReset.Failed failed) {
                run.result().completeExceptionally(new OverlayException(failed.reason()));
            }
        }
    }

    private void report() {
        if (directory.epoch() != reportedEpoch) {
            reportedEpoch = directory.epoch();
            listener.changed(reportedEpoch, directory.versions());
        }
    }

    // ---- for the actor

    synchronized void started() {
        directory.started();
        if (reset != null) {
            reset.result()
                    .completeExceptionally(new OverlayException(
                            "node " + name + " has lost its cluster; try again when it has rejoined"));
            reset = null;
        }
    }

    synchronized void changed(boolean isMember, List<ClusterPeer> others) {
        directory.changed(nanoClock.getAsLong(), isMember, others);
    }

    /** Returns the advice to use edge nodes, once in the life of the node. */
    synchronized Optional<String> takeAdvice(int coreNodes) {
        Optional<String> advice = advised ? Optional.empty() : CoreDirectory.advice(coreNodes);
        advised |= advice.isPresent();
        return advice;
    }

    synchronized void removed(String address) {
        directory.removed(address);
    }

    synchronized CoreGreeting greeting() {
        return directory.greeting(nanoClock.getAsLong(), edgeMembers.getAsBoolean());
    }

    synchronized void greeted(String address, CoreGreeting greeting) {
        directory.greeted(address, greeting);
        if (reset != null) {
            reset.steps().greeted(address, greeting);
        }
        advance();
    }

    synchronized void greetedByOld(String address) {
        directory.greetedByOld(nanoClock.getAsLong(), address);
    }

    /** Call at least once a second. */
    synchronized List<String> toProbe() {
        advance();
        return reset == null
                ? directory.toProbe()
                : reset.steps().awaited().stream().map(ClusterPeer::address).toList();
    }

    synchronized List<ClusterPeer> toEvict() {
        return directory.toEvict();
    }

    @Override
    public synchronized boolean awaitsResponses() {
        return directory.awaitsResponses();
    }
}
