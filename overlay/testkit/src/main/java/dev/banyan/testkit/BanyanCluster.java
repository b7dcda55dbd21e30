package dev.banyan.testkit;

import dev.banyan.overlay.Group;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.node.FaultInjector;
import dev.banyan.overlay.node.OverlayNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A JUnit 5 extension that runs connected nodes in the test's JVM, and can kill, freeze and partition them. The nodes listen on free
 * loopback ports, have temporary directories, and are members of one group when the test starts. Thread-safe.
 *
 * <pre>
 * &#64;RegisterExtension
 * final BanyanCluster cluster = BanyanCluster.of("a", "b", "c");
 * </pre>
 *
 * <p>In an instance field, the extension starts new nodes for each test. In a static field, or with {@code Lifecycle.PER_CLASS}, all tests
 * of the class share the nodes and their faults. Methods that look up a node by name throw {@link
 * IllegalArgumentException} if there is no such node, and {@link IllegalStateException} if the cluster is not running.
 */
public final class BanyanCluster
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback, AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    private final List<String> initialNames;
    private final Set<String> edgeNames = new LinkedHashSet<>();
    private final Map<String, TestNode> nodes = new LinkedHashMap<>();
    private BiFunction<String, OverlaySettings, OverlaySettings> customizer = (_, settings) -> settings;
    private String groupName = "main";
    private Duration timeout = Duration.ofMinutes(1);

    private FaultInjector faults = new FaultInjector();
    private Set<String> partitionSide = Set.of();

    /** Null while the cluster is not running. */
    private @Nullable Path directory;

    /** The ID of the test or class whose end stops the nodes. */
    private @Nullable String ownerContextId;

    private BanyanCluster(List<String> names) {
        if (names.isEmpty() || Set.copyOf(names).size() < names.size()) {
            throw new IllegalArgumentException(
                    "a cluster needs at least one node, and distinct names, but got " + names);
        }
        this.initialNames = names;
    }

    /**
     * Returns a cluster of core nodes with these names. The first one starts first, and is the root of the group's tree.
     *
     * @throws IllegalArgumentException if there is no name, or one is repeated
     */
    public static BanyanCluster of(String... names) {
        return new BanyanCluster(List.of(names));
    }

    /**
     * Returns a cluster of core nodes named {@code node-1} to {@code node-N}.
     *
     * @throws IllegalArgumentException if the count is less than 1
     */
    public static BanyanCluster of(int count) {
        if (count < 1) {
            throw new IllegalArgumentException("the number of nodes must be at least 1, was " + count);
        }
        return new BanyanCluster(
                IntStream.rangeClosed(1, count).mapToObj(i -> "node-" + i).toList());
    }

    /**
     * Adds edge nodes, which start after the core nodes.
     *
     * @return this cluster
     * @throws IllegalArgumentException if a core node has one of the names
     */
    public synchronized BanyanCluster withEdgeNodes(String... names) {
        requireStopped();
        for (String name : names) {
            if (initialNames.contains(name)) {
                throw new IllegalArgumentException(
                        "'" + name + "' is already a core node; give the edge node another name");
            }
            edgeNames.add(name);
        }
        return this;
    }

    /**
     * Sets the group that the nodes join; {@code main} by default.
     *
     * @return this cluster
     */
    public synchronized BanyanCluster withGroup(String name) {
        requireStopped();
        groupName = name;
        return this;
    }

    /**
     * Changes the settings of the nodes, after the changes of earlier calls.
     *
     * @param change receives a node's name and its settings, each time that the node starts
     * @return this cluster
     */
    public synchronized BanyanCluster withSettings(BiFunction<String, OverlaySettings, OverlaySettings> change) {
        requireStopped();
        BiFunction<String, OverlaySettings, OverlaySettings> earlier = customizer;
        customizer = (name, settings) -> change.apply(name, earlier.apply(name, settings));
        return this;
    }

    /**
     * Sets how long {@link #awaitConvergence} waits, also when {@code start} calls it; one minute by default.
     *
     * @return this cluster
     * @throws IllegalArgumentException unless the timeout is positive
     */
    public synchronized BanyanCluster withTimeout(Duration timeout) {
        if (!timeout.isPositive()) {
            throw new IllegalArgumentException("the timeout must be positive, was " + timeout);
        }
        this.timeout = timeout;
        return this;
    }

    /**
     * Starts the nodes, and waits until each node lists all nodes as members. JUnit calls this for a registered extension; otherwise call it yourself,
     * and {@link #close} afterwards. If the start fails, no node is left running.
     *
     * @return this cluster
     */
    public synchronized BanyanCluster start() {
        requireStopped();
        directory = TemporaryDirectory.create();
        boolean started = false;
        try {
            initialNames.forEach(this::launch);
            edgeNames.forEach(this::launch);
            awaitConvergence();
            started = true;
            return this;
        } finally {
            if (!started) {
                close();
            }
        }
    }

    /**
     * Starts a new core node, or restarts a node that was killed or closed, and waits for {@linkplain #awaitConvergence convergence}. A
     * restarted node keeps its role and its directories, and gets new ports.
     *
     * @throws IllegalStateException if the node is running, or can reach no core node
     */
    public synchronized void start(String name) {
        requireRunning();
        TestNode former = nodes.get(name);
        if (former != null && former.isRunning()) {
            throw new IllegalStateException("node " + name + " is running; kill or close it first");
        }
        if (seedsFor(name).isEmpty()) {
            throw new IllegalStateException(
                    "node " + name + " cannot join, because it can reach no core node; keep one running and reachable");
        }
        launch(name);
        awaitConvergence();
    }

    private void launch(String name) {
        List<Overlay> seeds = seedsFor(name);
        OverlaySettings settings = TestNode.settings(name, requireRunning().resolve(name));
        if (edgeNames.contains(name)) {
            settings = settings.withEdgeSeeds(
                    seeds.stream().map(Overlay::dataAddress).toList());
        } else {
            settings = settings.withSeeds(
                    seeds.stream().map(Overlay::controlAddress).toList());
        }
        OverlayNode overlay = faults.start(customizer.apply(name, settings));
        try {
            if (!overlay.name().equals(name)) {
                throw new IllegalArgumentException("withSettings renamed node " + name + " to " + overlay.name()
                        + "; set names in BanyanCluster.of");
            }
            nodes.put(name, new TestNode(overlay, groupName));
        } catch (RuntimeException e) {
            faults.kill(overlay);
            throw e;
        }
    }

    private List<Overlay> seedsFor(String name) {
        return reachableFrom(name)
                .filter(TestNode::isCore)
                .<Overlay>map(TestNode::overlay)
                .toList();
    }

    private Stream<TestNode> reachableFrom(String name) {
        return nodes.values().stream()
                .filter(other ->
                        other.isResponsive() && partitionSide.contains(other.name()) == partitionSide.contains(name));
    }

    /** Returns the names of the nodes in the order of their first start, including those that have stopped. */
    public synchronized List<String> names() {
        requireRunning();
        return List.copyOf(nodes.keySet());
    }

    /** Returns a node. Close it to test a graceful leave. */
    public synchronized Overlay node(String name) {
        return find(name).overlay();
    }

    /** Returns the {@link Group} through which the named node takes part in the cluster's group. */
    public synchronized Group group(String name) {
        return find(name)
                .group()
                .orElseThrow(() -> new IllegalStateException("node " + name + " has not joined group " + groupName));
    }

    /** Returns the temporary directory in which a node stores received files, unless its settings or the test choose another. */
    public synchronized Path receiveDirectory(String name) {
        return TestNode.receiveDirectory(requireRunning().resolve(find(name).name()));
    }

    /** Stops a node as SIGKILL would: its sockets are reset, and it notifies no other node. Does nothing if it has stopped. */
    public synchronized void kill(String name) {
        find(name).kill(faults);
    }

    /**
     * Suspends a node as SIGSTOP would: its sockets stay open, but it neither reads nor sends, and its timers stop. Calls on the node may
     * block until {@link #thaw}.
     *
     * @throws IllegalStateException if the node has stopped, or runs with {@code banyan.light}
     */
    public synchronized void freeze(String name) {
        TestNode node = find(name);
        if (!node.isRunning()) {
            throw new IllegalStateException("cannot freeze node " + name + ", because it has stopped");
        }
        node.freeze();
    }

    /** Resumes a frozen node. Does nothing if it is not frozen. */
    public synchronized void thaw(String name) {
        find(name).thaw();
    }

    /**
     * Cuts the network between these nodes and all others, in both directions and without closing any connection. Replaces an earlier
     * partition.
     *
     * @throws IllegalArgumentException if one side would be empty
     */
    public synchronized void partition(String... names) {
        Set<String> side = Set.copyOf(List.of(names));
        side.forEach(this::find);
        if (side.isEmpty() || side.size() == names().size()) {
            throw new IllegalArgumentException(
                    "a partition needs nodes on both sides; name some but not all of " + names());
        }
        partitionSide = side;
        faults.partition((one, other) -> side.contains(one) != side.contains(other));
    }

    /** Ends the partition, if there is one. */
    public synchronized void heal() {
        requireRunning();
        partitionSide = Set.of();
        faults.heal();
    }

    /**
     * Waits until the group has adapted to all faults: every running node that is not frozen lists as members exactly
     * the nodes that it can reach, and each such core node sees exactly the reachable core nodes in its cluster. Other
     * methods of this object block meanwhile.
     *
     * @throws AssertionError after the {@linkplain #withTimeout timeout}, or if the thread is interrupted; the message states what the nodes
     *     list
     */
    public synchronized void awaitConvergence() {
        requireRunning();
        long startNanos = System.nanoTime();
        for (List<String> mismatches = viewMismatches(); !mismatches.isEmpty(); mismatches = viewMismatches()) {
            Duration waited = Duration.ofNanos(System.nanoTime() - startNanos);
            if (waited.compareTo(timeout) > 0 || Thread.currentThread().isInterrupted()) {
                throw new AssertionError("group " + groupName + " has not converged after " + waited.toMillis()
                        + " ms: " + String.join("; ", mismatches));
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    private List<String> viewMismatches() {
        List<String> mismatches = new ArrayList<>();
        for (TestNode node : nodes.values()) {
            if (node.isResponsive()) {
                Set<String> expected =
                        reachableFrom(node.name()).map(TestNode::name).collect(Collectors.toCollection(TreeSet::new));
                Set<String> listed = node.members();
                if (!listed.equals(expected)) {
                    mismatches.add(node.name() + " lists " + listed + " instead of " + expected);
                } else if (node.isCore()) {
                    expected.removeAll(edgeNames);
                    Set<String> cores = node.clusterMembers();
                    if (!cores.equals(expected)) {
                        mismatches.add(node.name() + " reaches the core nodes " + cores + " instead of " + expected);
                    }
                }
            }
        }
        return mismatches;
    }

    /** Kills all nodes and deletes their directories. Does nothing if the cluster is not running. */
    @Override
    public synchronized void close() {
        Path used = directory;
        if (used == null) {
            return;
        }
        try {
            // Kill the nodes in parallel, on new threads, because a test's timeout may have interrupted the current
            // thread.
            Executor threads = task -> new Thread(task, "banyan-testkit-kill").start();
            CompletableFuture.allOf(nodes.values().stream()
                            .map(node -> CompletableFuture.runAsync(() -> node.kill(faults), threads))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
            TemporaryDirectory.delete(used);
        } finally {
            nodes.clear();
            faults = new FaultInjector();
            partitionSide = Set.of();
            directory = null;
            ownerContextId = null;
        }
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        startFor(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        startFor(context);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        closeFor(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        closeFor(context);
    }

    private synchronized void startFor(ExtensionContext context) {
        if (ownerContextId == null) {
            if (directory == null) {
                start();
            }
            ownerContextId = context.getUniqueId();
        }
    }

    private synchronized void closeFor(ExtensionContext context) {
        if (context.getUniqueId().equals(ownerContextId)) {
            close();
        }
    }

    private TestNode find(String name) {
        requireRunning();
        TestNode node = nodes.get(name);
        if (node == null) {
            throw new IllegalArgumentException("there is no node '" + name + "'; the nodes are " + nodes.keySet());
        }
        return node;
    }

    private Path requireRunning() {
        if (directory == null) {
            throw new IllegalStateException(
                    "the cluster is not running; annotate its field with @RegisterExtension (a static field for use in @BeforeAll), or call start()");
        }
        return directory;
    }

    private void requireStopped() {
        if (directory != null) {
            throw new IllegalStateException("the cluster is already running; configure and start it only once");
        }
    }
}
