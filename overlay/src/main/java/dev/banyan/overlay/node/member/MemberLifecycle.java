package dev.banyan.overlay.node.member;

import dev.banyan.overlay.OverlayEvent;
import dev.banyan.overlay.TopicStats;
import dev.banyan.overlay.deploy.DeploymentService;
import dev.banyan.overlay.group.GroupContext;
import dev.banyan.overlay.group.GroupHost;
import dev.banyan.overlay.group.GroupLifecycle;
import dev.banyan.overlay.topic.GroupContact;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/**
 * Applies the events of a member's lifecycle to its features: its first position in the tree, the replacement of a
 * session, and the end of its membership. Any thread.
 */
final class MemberLifecycle implements GroupLifecycle.Listener {
    private final MemberFeatures features;
    private final LongSupplier nanoClock;

    private volatile long rootSinceNanos;
    private final GroupHost firstHost;
    private volatile boolean hasMetMember;
    /**
     * The discovery of topic stores at the current parent. Joining waits for it, so that the first subscription knows
     * whether its topic is stored.
     */
    private volatile CompletionStage<Boolean> currentDiscovery = CompletableFuture.completedFuture(false);
    /**
     * The discovery of stores at the first parent. {@link #contact} is not established until it completes, so that a
     * publisher knows before its first acknowledgement whether its topic is stored.
     */
    private volatile CompletableFuture<Boolean> firstDiscovery = CompletableFuture.completedFuture(false);
    /** The topic counters of earlier sessions. */
    private volatile Optional<TopicStats> earlierStats = Optional.empty();

    /** @param features may be incomplete, because this constructor only stores it */
    MemberLifecycle(MemberFeatures features, GroupHost host) {
        this.features = features;
        this.nanoClock = host.nanoClock();
        this.rootSinceNanos = nanoClock.getAsLong();
        this.firstHost = host;
    }

    void onEvent(OverlayEvent event) {
        if (event instanceof OverlayEvent.ParentChanged moved) {
            moved.to().ifPresent(parent -> currentDiscovery = features.durableTopics.discoverStores(parent));
            if (awaitsContact()) {
                firstDiscovery = currentDiscovery.toCompletableFuture();
            }
        }
        if (event instanceof OverlayEvent.ParentChanged changed && changed.to().isEmpty()) {
            rootSinceNanos = nanoClock.getAsLong();
        } else if (event instanceof OverlayEvent.ParentChanged || event instanceof OverlayEvent.ChildAttached) {
            hasMetMember = true;
        }
    }

    /** Completes when this node has a position in the tree and knows the topic stores. */
    CompletionStage<?> joined() {
        return features.sessions.placed().thenCompose(_ -> currentDiscovery);
    }

    /** When this node last became the root or, if it never has, when it joined the group. */
    long rootSinceNanos() {
        return rootSinceNanos;
    }

    /** Whether this node has seeds, but has not had a parent or a child yet. */
    boolean awaitsContact() {
        return !hasMetMember && firstHost.seeded().getAsBoolean();
    }

    GroupContact contact() {
        if (!awaitsContact() && firstDiscovery.isDone()) {
            return GroupContact.ESTABLISHED;
        }
        if (features.sessions.hasLeft()) {
            return GroupContact.MISSED;
        }
        if (firstHost.soleCoreNode().getAsBoolean()) {
            return GroupContact.ALONE;
        }
        boolean isSearching = hasMetMember
                || firstHost.joiningCluster().getAsBoolean()
                || features.sessions.session().knownMembers().size() > 1;
        return isSearching ? GroupContact.SEARCHING : GroupContact.AWAITED;
    }

    TopicStats plusEarlierStats(TopicStats current) {
        return earlierStats.map(earlier -> TopicTotals.sum(earlier, current)).orElse(current);
    }

    @Override
    public void failed() {
        features.topics.stats().thenAccept(last -> earlierStats = Optional.of(plusEarlierStats(last)));
        features.history.ifStarted().ifPresent(started -> started.sessionFailed(GroupContext.INTERRUPTED));
    }

    @Override
    public void replaced() {
        features.applyLimitsToSession();
        features.state.tables().rejoined();
    }

    @Override
    public void clusterChanged() {
        features.memberListeners.wake();
    }

    @Override
    public void stable() {
        features.history.ifStarted().ifPresent(started -> started.endUnresumedTransfers());
    }

    @Override
    public void ended() {
        features.state.tables().close();
        stopFeatures();
    }

    void stopFeatures() {
        stopDeployments();
        var _ = features.durableTopics.stop();
        features.history.whenStarted(started -> started.close());
        features.events.close();
        features.memberListeners.close();
    }

    /** See {@link DeploymentService#stop}. */
    void stopDeployments() {
        features.services.deployments().cancelStartOnRecord(features.deployments);
        features.deployments.whenStarted(started -> started.stop());
    }
}
