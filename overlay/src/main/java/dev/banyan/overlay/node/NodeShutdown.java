package dev.banyan.overlay.node;

import dev.banyan.overlay.OverlayException;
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
    /** The maximum wait for pending disk work. Files that are still open afterwards stay locked for later nodes in the same process. */
    static final Duration ABANDON_TIMEOUT = Duration.ofSeconds(10);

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
    private final Components node;
    private final AtomicBoolean begun = new AtomicBoolean();
    private final AtomicBoolean usesLibraryThreads = new AtomicBoolean(true);
    private final CompletableFuture<Done> finished = new CompletableFuture<>();
    private final CompletionStage<Done> ended = Callbacks.onCallbackThread(finished);

    NodeShutdown(NodeSettings settings, Components node) {
        this.settings = settings;
        this.node = node;
        LibraryThreads.nodeStarting();
    }

    boolean hasBegun() {
        return begun.get();
    }

    /** Completes on a callback thread when the node has stopped. */
    CompletionStage<Done> ended() {
        return ended;
    }

    /**
     * Leaves the groups and the cluster. If another thread is stopping the node, waits for that thread.
     *
     * @param why the failure that {@link #ended} reports; null if the application closes the node
     */
    void close(@Nullable OverlayException why) {
        if (!begun.compareAndSet(false, true)) {
            CompletableFuture<?> otherClose = finished.handle((done, _) -> done);
            await(
                    "finish stopping",
                    otherClose,
                    settings.group().longestLeave().plus(settings.closeTimeout().multipliedBy(3)));
        } else {
            try {
                leave(why);
            } finally {
                releaseSharedThreads();
            }
        }
        LibraryThreads.awaitEnd();
    }

    private void leave(@Nullable OverlayException why) {
        node.groups().forEach(group -> group.unreachableMembers().close());
        node.control().beginStop();
        stopDeployments();
        // Close the hooks before leaving the groups, so that the senders of the files can still be notified.
        node.services().transfers().whenStarted(started -> started.hooks().close());
        CompletableFuture<?> listeners = CompletableFuture.allOf(
                node.groups().stream().map(GroupMember::finishListeners).toArray(CompletableFuture<?>[]::new));
        await(
                "leave its groups",
                CompletableFuture.allOf(node.groups().stream()
                        .map(group -> group.lifecycle().stop().toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new)),
                settings.group().longestLeave().plus(settings.closeTimeout()));
        // Transfers that are still running keep their partial files for the next start.
        abandonTransfers();
        node.groups().forEach(group -> group.lifecycle().abandon());
        await("let its topic listeners handle the received messages", listeners, settings.closeTimeout());
        node.mail().stop();
        node.links().close();
        await("leave the cluster", node.control().leave(), settings.closeTimeout());
        stopThreads();
        if (why == null) {
            finished.complete(Done.getInstance());
        } else {
            finished.completeExceptionally(why);
        }
    }

    /** Stops without notifying other nodes. */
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
     * of {@link #close} also waits for the threads to end. It is called again in case the shutdown throws.
     */
    private void releaseSharedThreads() {
        if (usesLibraryThreads.getAndSet(false)) {
            LibraryThreads.nodeStopped();
        }
    }

    private void stopAbruptly() {
        node.groups().forEach(GroupMember::stopAbruptly);
        node.groups().forEach(group -> group.unreachableMembers().abandon());
        node.control().beginStop();
        stopDeployments();
        node.services().transfers().whenStarted(started -> started.hooks().abandon());
        node.mail().stop();
        node.links().resetSockets();
        abandonTransfers();
        node.groups().forEach(group -> group.lifecycle().abandon());
        node.links().abort();
        stopThreads();
        finished.complete(Done.getInstance());
    }

    private void abandonTransfers() {
        node.services()
                .transfers()
                .ifStarted()
                .ifPresent(started -> await(
                        "release the resources of its transfers",
                        started.factory().abandonAll(),
                        ABANDON_TIMEOUT));
    }

    /** Must precede stopping the hooks, so that an interrupted hook does not count as failed. */
    private void stopDeployments() {
        node.groups().forEach(GroupMember::stopDeployments);
        node.groups().forEach(GroupMember::awaitDeploymentsStopped);
    }

    private void stopThreads() {
        node.groups()
                .forEach(group ->
                        await("close its durable topics", group.durableTopics().stop(), ABANDON_TIMEOUT));
        node.clock().stop();
        node.timer().shutdownNow();
        await("finish the maintenance of its certificate", node.trust().stopMaintenance(), ABANDON_TIMEOUT);
        node.trust().stop();
        node.services().fetch().whenStarted(started -> started.close());
        node.services().disk().close();
        node.control().terminate(settings.closeTimeout());
        node.state().ifPresent(StateDirectory::close);
        releaseSharedThreads();
    }

    private void await(String what, CompletableFuture<?> future, Duration timeout) {
        try {
            future.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            LOG.warn(
                    "node {} could not {} within {}; stopping anyway",
                    settings.name(),
                    what,
                    Durations.format(timeout));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            LOG.warn("node {} could not {}: {}", settings.name(), what, String.valueOf(e.getCause()));
        }
    }
}
