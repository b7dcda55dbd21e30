package dev.banyan.overlay.group.membership;

import dev.banyan.overlay.group.membership.core.ClusterPeer;
import dev.banyan.overlay.group.membership.core.CoreCluster;
import dev.banyan.overlay.group.membership.core.CoreDirectory;
import dev.banyan.overlay.group.membership.core.CoreGreeting;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/** Shares a node's {@link CoreDirectory} between the {@link Membership} actor and the seed service. Thread-safe. */
public final class CoreNodes implements CoreCluster {
    private final CoreDirectory directory;
    private final LongConsumer listener;
    private long reportedEpoch;
    private boolean advised;

    /** @param listener receives each new {@link CoreGreeting#edgeEpoch}, in order and under a lock, so it must not block */
    public CoreNodes(CoreDirectory directory, LongConsumer listener) {
        this.directory = directory;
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
    public synchronized Optional<String> edgeObstacle() {
        return directory.edgeObstacle();
    }

    @Override
    public synchronized Optional<String> admitEdge() {
        Optional<String> obstacle = directory.admitEdge();
        report();
        return obstacle;
    }

    private void report() {
        if (directory.epoch() != reportedEpoch) {
            reportedEpoch = directory.epoch();
            listener.accept(reportedEpoch);
        }
    }

    // ---- called by the Membership actor

    synchronized void started() {
        directory.started();
    }

    synchronized void changed(boolean isMember, List<ClusterPeer> others) {
        directory.changed(isMember, others);
    }

    /** Returns the advice to use edge nodes, only the first time that it applies. */
    synchronized Optional<String> takeAdvice(int coreNodes) {
        Optional<String> advice = advised ? Optional.empty() : CoreDirectory.advice(coreNodes);
        advised |= advice.isPresent();
        return advice;
    }

    synchronized void removed(String address) {
        directory.removed(address);
    }

    synchronized CoreGreeting greeting() {
        return directory.greeting();
    }

    synchronized void greeted(String address, CoreGreeting greeting) {
        directory.greeted(address, greeting);
        report();
    }

    synchronized List<String> toProbe() {
        return directory.toProbe();
    }

    @Override
    public synchronized boolean awaitsResponses() {
        return directory.awaitsResponses();
    }
}
