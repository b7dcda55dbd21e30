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
    private final LongConsumer epochListener;
    private long reportedEpoch;
    private boolean sizeAdviceGiven;

    /** @param epochListener receives each new {@link CoreGreeting#edgeEpoch}, in order and under a lock, so it must not block */
    public CoreNodes(CoreDirectory directory, LongConsumer epochListener) {
        this.directory = directory;
        this.epochListener = epochListener;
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
    public synchronized boolean isOutdatedMember(String controlAddress) {
        return directory.isOutdatedMember(controlAddress);
    }

    @Override
    public synchronized Optional<String> edgeRefusalReason() {
        return directory.edgeRefusalReason();
    }

    @Override
    public synchronized Optional<String> admitEdge() {
        Optional<String> refusalReason = directory.admitEdge();
        notifyIfEpochChanged();
        return refusalReason;
    }

    private void notifyIfEpochChanged() {
        if (directory.epoch() != reportedEpoch) {
            reportedEpoch = directory.epoch();
            epochListener.accept(reportedEpoch);
        }
    }

    // ---- called by the Membership actor

    synchronized void systemStarted() {
        directory.systemStarted();
    }

    synchronized void clusterChanged(boolean isMember, List<ClusterPeer> others) {
        directory.clusterChanged(isMember, others);
    }

    /** Returns the advice to use edge nodes if the cluster has many core nodes. The advice is given only once. */
    synchronized Optional<String> takeSizeAdvice(int coreNodes) {
        Optional<String> advice = sizeAdviceGiven ? Optional.empty() : CoreDirectory.sizeAdvice(coreNodes);
        sizeAdviceGiven |= advice.isPresent();
        return advice;
    }

    synchronized void memberRemoved(String address) {
        directory.memberRemoved(address);
    }

    synchronized CoreGreeting greeting() {
        return directory.greeting();
    }

    synchronized void greetingReceived(String address, CoreGreeting greeting) {
        directory.greetingReceived(address, greeting);
        notifyIfEpochChanged();
    }

    synchronized List<String> membersToProbe() {
        return directory.membersToProbe();
    }

    @Override
    public synchronized boolean awaitsResponses() {
        return directory.awaitsResponses();
    }
}
