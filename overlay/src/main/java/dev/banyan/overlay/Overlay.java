package dev.banyan.overlay;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.Done;

/**
 * A running node. It has its own ActorSystem and threads, even when it is embedded in an application that uses Pekko.
 * Thread-safe.
 *
 * <p>Every stage returned by a node, its groups or its transfers completes on a dedicated callback thread. Dependent
 * actions may block, and may close the node.
 */
public interface Overlay extends AutoCloseable {
    /**
     * Starts a node. This method returns when the node is listening; the node joins its cluster in the background.
     *
     * @throws com.typesafe.config.ConfigException if a setting is missing, unknown or invalid; the message names the
     *     file, key and value
     * @throws OverlayException if the node cannot start, for example because a port is in use or a directory is not
     *     writable
     */
    @SuppressWarnings("unchecked") // a class literal has no type arguments
    static Overlay start(OverlaySettings settings) {
        Function<OverlaySettings, Overlay> provider;
        try {
            // By name, because this package must not depend on the implementation.
            provider = Class.forName("dev.banyan.overlay.node.OverlayNodeProvider")
                    .asSubclass(Function.class)
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException e) {
            throw new OverlayException("cannot load the node; put the whole banyan-overlay jar on the class path", e);
        }
        return provider.apply(settings);
    }

    /** Returns the node's name, which is unique in its cluster. */
    String name();

    /** Returns the control channel's {@code host:port}, usable as a seed; on an edge node, {@link #dataAddress}. */
    String controlAddress();

    /** Returns the {@code host:port} at which the node accepts links; {@code outbound} if it only dials out. */
    String dataAddress();

    /** Returns the node's current bandwidth limits. */
    NodeLimits limits();

    /**
     * Changes the node's bandwidth limits, including for running transfers. The change lasts until the node stops; the next start uses
     * the configured limits again.
     *
     * <p>The new upload limit is reported to the members that plan transfers. A link that is paused because it exceeded
     * the previous download limit first completes that pause, which lasts at most 15 s.
     *
     * @see NodeLimits#withUp
     */
    void limits(NodeLimits limits);

    /** Returns the rate at which transfers may enter and leave this node's site, in bits per second; 0 for no limit. */
    long crossSiteLimit();

    /**
     * Limits the rate at which transfers enter this node's site, and the rate at which they leave it, including for running transfers.
     * The nodes of the site share the rate, so set the same value on all of them. The change lasts until the node stops. The
     * {@link #limits()} apply as well.
     *
     * @param bitsPerSecond 0 for no limit; the initial value is {@code banyan.bulk.cross-site-limit}
     * @throws IllegalArgumentException if the rate is negative or above 1 Tbit/s
     */
    void crossSiteLimit(long bitsPerSecond);

    /**
     * Returns the node's current metrics, with the same names and meanings as in {@code GET /metrics} of a standalone
     * node. Metrics of a group have the label {@code group}. {@link OverlayMetrics} exports them to Micrometer.
     *
     * @return the metrics; only the uptime while the node is in no group
     */
    CompletionStage<List<Metric>> metrics();

    /**
     * Traces the transfers that start on this node from now on, in all its groups. If the source traces a transfer,
     * every member that has a tracer adds its part to the same trace.
     *
     * @see OpenTelemetryTracer
     */
    void trace(TransferTracer tracer);

    /** Returns this node's current view of the cluster. */
    CompletionStage<ClusterView> cluster();

    /**
     * Returns a stage that completes when this node has stopped. It fails with an {@link OverlayException} if the node
     * had to stop itself, for example because another node has the same name.
     */
    CompletionStage<Done> ended();

    /**
     * Joins a group. Further calls with the same name return the same group until it is left.
     *
     * @param group 1 to 64 letters, digits, '_' or '-', starting with a letter or digit
     * @return a stage that completes when this node has a parent in the group's tree or is the root. A node that
     *     discovers no other member within {@code banyan.membership.settle} becomes the root of its own tree, so
     *     completion does not imply that other members exist; see {@link Group#awaitMembers}
     * @throws OverlayException if the name is invalid, or the node has stopped
     */
    CompletionStage<Group> join(String group);

    /**
     * Joins a group and blocks until this node has a position in its tree; see {@link #join(String)}. After a timeout the node keeps trying.
     *
     * @throws OverlayException on timeout, if the name is invalid, or if the node has stopped; see {@link Await#result}
     */
    default Group join(String group, Duration timeout) {
        return Await.call(
                "Overlay.join",
                timeout,
                () -> join(group),
                () -> "node " + name() + " has not joined group " + group
                        + "; check that its seeds are running, and see Overlay.cluster()");
    }

    /**
     * Leaves all groups and the cluster gracefully, then stops the node. The node reports its completed transfers to
     * their sources, lets its children move to other parents, and flushes its links.
     *
     * <p>Partial files remain on disk. A node with the same name and receive directory resumes them, as it would after
     * a crash.
     *
     * <p>This method waits for each step of leaving only up to that step's timeout. A second call waits for the first
     * one.
     *
     * <p>Closing the last node also waits for the library's threads to end, except for the calling thread and for threads that stay
     * blocked, such as in a listener.
     */
    @Override
    void close();

    /**
     * Stops this node as if its process had died: it resets its sockets, stops its actors and notifies no other node.
     * Use it to test failure handling.
     *
     * <p>This method blocks until the node has stopped. Do not call it on a thread of an ActorSystem, which may be
     * needed for the shutdown.
     */
    void crash();
}
