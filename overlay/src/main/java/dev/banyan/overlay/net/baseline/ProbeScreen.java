package dev.banyan.overlay.net.baseline;

import dev.banyan.overlay.base.BoundedMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Holds back the discovery probes and responses from another core node until a test has shown whether it runs a release before 0.3.0
 * ({@link Baseline#isOlderCoreNode}), and caches the result by control address. Not thread-safe. Time is monotonic.
 *
 * @param <M> a held probe or response, or the handler that will process it
 */
public final class ProbeScreen<M> {
    /** How long a result is valid. Short, because a node of another release may take over the address. */
    static final Duration VALID_FOR = Duration.ofSeconds(15);

    /** The limit on nodes under test at once. Messages of further nodes are dropped, and repeated by their senders. */
    static final int TESTS_MAX = 128;

    static final int HELD_PER_NODE_MAX = 4;

    private static final int RESULTS_MAX = 4096;

    private record Result(boolean isOlderRelease, long nanos) {}

    private final Map<String, List<M>> held = new LinkedHashMap<>();

    /** Earliest first. */
    private final Map<String, Result> results = new BoundedMap<>(RESULTS_MAX);

    /**
     * Whether a recent test found 0.3.0 or later. An older node must not learn of the cluster: it would try to join.
     */
    public boolean passedRecentTest(long nowNanos, String address) {
        return hasResult(nowNanos, address, false);
    }

    /** Whether a recent test found an older node, which need not be probed. A probe from it causes a new test, to detect an upgrade at once. */
    public boolean failedRecentTest(long nowNanos, String address) {
        return hasResult(nowNanos, address, true);
    }

    private boolean hasResult(long nowNanos, String address, boolean isOlderRelease) {
        Result result = results.get(address);
        return result != null
                && result.isOlderRelease() == isOlderRelease
                && nowNanos - result.nanos() < VALID_FOR.toNanos();
    }

    /** Holds a message until {@link #completeTest}, and returns whether the caller must start the test. */
    public boolean hold(String address, M message) {
        if (held.size() == TESTS_MAX && !held.containsKey(address)) {
            return false;
        }
        List<M> messages = held.computeIfAbsent(address, _ -> new ArrayList<>());
        if (messages.size() == HELD_PER_NODE_MAX) {
            messages.removeFirst();
        }
        messages.add(message);
        return messages.size() == 1;
    }

    /** Records the result of a test, and returns the node's held messages in the order of their arrival. */
    public List<M> completeTest(long nowNanos, String address, boolean isOlderRelease) {
        results.remove(address);
        results.put(address, new Result(isOlderRelease, nowNanos));
        List<M> messages = held.remove(address);
        return messages == null ? List.of() : messages;
    }
}
