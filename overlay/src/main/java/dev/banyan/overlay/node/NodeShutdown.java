package dev.banyan.overlay.node;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.base.threads.Futures;
import dev.banyan.overlay.base.threads.LibraryThreads;
import dev.banyan.overlay.group.Callbacks;
import dev.banyan.overlay.group.mail.MailService;
import dev.banyan.overlay.net.link.LinkService;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.overlay.node.control.ControlPlane;
import dev.banyan.overlay.node.control.StateDirectory;
import dev.banyan.overlay.node.member.GroupMember;
import dev.banyan.overlay.node.member.NodeServices;
import dev.banyan.overlay.node.time.NodeClock;
import dev.banyan.tree.config.Durations;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops the components of a node once, in order. Thread-safe. The stop methods block, so event loops must not call them. */
final class NodeShutdown {
    /**
     * The maximum wait for each cleanup step that may involve disk work. Files left open stay locked against later
     * nodes in this process.
     */
    static final Duration DISK_WORK_TIMEOUT = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(OverlayNode.class);

    /** @param groups a live view of the node's groups */
    record Components(
            ControlPlane control,
            Collection<GroupMember> groups,
            NodeServices services,
            MailService mail,
            LinkService links,
            NodeClock clock,
            ScheduledExecutorService timer,
            NodeTrust trust,
            Optional<StateDirectory> state) {}

    private final NodeSettings settings;
    private final Components components;
    private final AtomicBoolean begun = new AtomicBoolean();
    private final AtomicBoolean usesSharedThreads = new AtomicBoolean(true);
    private final CompletableFuture<Done> finished = new CompletableFuture<>();
    private final CompletionStage<Done> finishedOnCallbackThread = Callbacks.onCallbackThread(finished);

    NodeShutdown(NodeSettings settings, Components components) {
        this.settings = settings;
        this.components = components;
        LibraryThreads.nodeStarting();
    }

    boolean hasBegun() {
        return begun.get();
    }

    /** Completes on a callback thread when the node has stopped. */
    CompletionStage<Done> ended() {
        return finishedOnCallbackThread;
    }

    /**
     * Leaves the groups and the cluster, and stops the node. If another thread is stopping it, waits for that thread.
     *
     * @param failure the failure that {@link #ended} reports; null if the application closes the node
     */
    void close(@Nullable OverlayException failure) {
        if (!begun.compareAndSet(false, true)) {
            CompletableFuture<?> otherClose = finished.handle((done, _) -> done);
            await(
                    "finish stopping",
                    otherClose,
                    settings.group().longestLeave().plus(settings.closeTimeout().multipliedBy(3)));
        } else {
            try {
                stopGracefully(failure);
            } finally {
                releaseSharedThreads();
            }
        }
        LibraryThreads.awaitEnd();
    }

    private void stopGracefully(@Nullable OverlayException failure) {
        components.groups().forEach(group -> group.unreachableMembers().close());
        components.control().beginStop();
        stopDeployments();
        // Close the hooks before leaving the groups, so that the senders of the files can still be notified.
        components.services().transfers().whenStarted(started -> started.hooks().close());
        CompletableFuture<?> listeners = CompletableFuture.allOf(
                components.groups().stream().map(GroupMember::finishListeners).toArray(CompletableFuture<?>[]::new));
        await(
                "leave its groups",
                CompletableFuture.allOf(components.groups().stream()
                        .map(group -> group.lifecycle().stop().toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new)),
                settings.group().longestLeave().plus(settings.closeTimeout()));
        // Transfers that are still running keep their partial files for the next start.
        abandonTransfers();
        components.groups().forEach(group -> group.lifecycle().abandon());
        await("let its topic listeners handle the received messages", listeners, settings.closeTimeout());
        components.mail().stop();
        components.links().close();
        await("leave the cluster", components.control().leave(), settings.closeTimeout());
        stopRemainingComponents();
        Futures.complete(finished, Done.getInstance(), failure);
    }

    /** Stops without notifying other nodes. Returns at once if a stop has already begun. */
    void crash() {
        if (!begun.compareAndSet(false, true)) {
            return;
        }
        try {
            stopAbruptly();
        } finally {
            releaseSharedThreads();
        }
        LibraryThreads.awaitEnd();
    }

    /**
     * Ends this node's use of the shared threads; idempotent. Runs before {@link #finished} completes, so that a second caller
     * of {@link #close} also waits for the threads to end. A {@code finally} block calls it again, in case the shutdown
     * has thrown before that point.
     */
    private void releaseSharedThreads() {
        if (usesSharedThreads.getAndSet(false)) {
            LibraryThreads.nodeStopped();
        }
    }

    private void stopAbruptly() {
        components.groups().forEach(GroupMember::stopAbruptly);
        components.groups().forEach(group -> group.unreachableMembers().abandon());
        components.control().beginStop();
        stopDeployments();
        components.services().transfers().whenStarted(started -> started.hooks().abandon());
        components.mail().stop();
        components.links().resetSockets();
        abandonTransfers();
        components.groups().forEach(group -> group.lifecycle().abandon());
        components.links().abort();
        stopRemainingComponents();
        finished.complete(Done.getInstance());
    }

    private void abandonTransfers() {
        components
                .services()
                .transfers()
                .ifStarted()
                .ifPresent(started -> await(
                        "release the resources of its transfers",
                        started.factory().abandonAll(),
                        DISK_WORK_TIMEOUT));
    }

    /** Must precede stopping the hooks, so that an interrupted hook does not count as failed. */
    private void stopDeployments() {
        components.groups().forEach(GroupMember::stopDeployments);
        components.groups().forEach(GroupMember::awaitDeploymentsStopped);
    }

    private void stopRemainingComponents() {
        components
                .groups()
                .forEach(group ->
                        await("close its durable topics", group.durableTopics().stop(), DISK_WORK_TIMEOUT));
        components.clock().stop();
        components.timer().shutdownNow();
        await("finish the maintenance of its certificate", components.trust().stopMaintenance(), DISK_WORK_TIMEOUT);
        components.trust().stop();
        components.services().fetch().whenStarted(started -> started.close());
        components.services().disk().close();
        components.control().terminate(settings.closeTimeout());
        components.state().ifPresent(StateDirectory::close);
        releaseSharedThreads();
    }

    private void await(String action, CompletableFuture<?> future, Duration timeout) {
        try {
            future.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            LOG.warn(
                    "node {} could not {} within {}; stopping anyway",
                    settings.name(),
                    action,
                    Durations.format(timeout));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            LOG.warn("node {} could not {}: {}", settings.name(), action, String.valueOf(e.getCause()));
        }
    }
}
