package dev.banyan.bench.demo;

import dev.banyan.bench.harness.BenchException;
import java.time.Duration;
import java.util.List;

/**
 * Waits until all nodes are attached to the tree: before the transfer, and again after nodes are killed.
 *
 * @param quietPeriod the time without a parent change after which the tree counts as stable
 */
record Formation(TreeHistory history, Duration quietPeriod, Waits waits) {
    private static final String NOT_ATTACHED = "not attached to the tree";

    /** Bounds the wait for a stable tree, because moves to better parents might never stop. */
    private static final Duration SETTLE_TIMEOUT_PER_NODE = Duration.ofMillis(125);

    /** Polls are infrequent, because each one queries every node. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /**
     * Waits until every node is attached below the source and known to the source. Then waits a limited time for the
     * tree to become stable; it is no error if it does not.
     *
     * @throws BenchException naming the nodes that are not attached at the timeout
     */
    void awaitWholeTree(List<DemoNode> nodes) {
        Waits.Wait wait = waits.begin();
        for (List<String> missing = unattached(nodes); !missing.isEmpty(); missing = unattached(nodes)) {
            if (wait.timedOut(List.<Object>of(missing, history.changes()), NOT_ATTACHED, missing)) {
                throw new BenchException(wait.timeoutMessage(NOT_ATTACHED, missing));
            }
            wait.pause(POLL_INTERVAL);
        }
        Deadline settleDeadline = waits.deadline().atMost(SETTLE_TIMEOUT_PER_NODE.multipliedBy(nodes.size()));
        while (!settleDeadline.passed() && history.timeSinceLastChange().compareTo(quietPeriod) < 0) {
            settleDeadline.pause(POLL_INTERVAL);
        }
    }

    /**
     * Waits until every survivor is the root or has a living parent, and the history agrees.
     *
     * @return the failure message after a timeout; otherwise empty
     */
    List<String> awaitRepair(List<DemoNode> survivors) {
        Waits.Wait wait = waits.begin();
        for (List<String> unrepaired = unrepaired(survivors);
                !unrepaired.isEmpty();
                unrepaired = unrepaired(survivors)) {
            if (wait.timedOut(List.<Object>of(unrepaired, history.changes()), NOT_ATTACHED, unrepaired)) {
                return List.of(wait.timeoutMessage(NOT_ATTACHED + " at the end of the transfer,", unrepaired));
            }
            wait.pause(POLL_INTERVAL);
        }
        return List.of();
    }

    private List<String> unattached(List<DemoNode> nodes) {
        return names(ObservedTree.query(nodes, waits.deadline()).unattachedNodes());
    }

    private List<String> unrepaired(List<DemoNode> survivors) {
        ObservedTree tree = ObservedTree.query(survivors, waits.deadline());
        return names(survivors.stream()
                .filter(node -> tree.snapshotOf(node.name())
                        .filter(history::confirmsAttached)
                        .isEmpty())
                .toList());
    }

    private static List<String> names(List<DemoNode> nodes) {
        return nodes.stream().map(DemoNode::name).toList();
    }
}
