package dev.banyan.bench.demo;

import java.time.Duration;
import java.util.List;

/** Waits until the tree is whole: before the transfer, and again after nodes were killed. */
final class Formation {
    private static final String LACKING = "not attached to the tree";

    /** The whole tree counts as formed after this time per node, if there is always somebody who finds a better parent. */
    private static final Duration CALM_TIME_PER_NODE = Duration.ofMillis(125);

    /** Each look asks every node, and they have to share few processors. */
    private static final Duration LOOK_EVERY = Duration.ofMillis(200);

    private final TreeHistory journal;
    private final Duration calm;
    private final Waits waits;

    /** @param calm the whole tree counts as formed when nobody has moved for this time */
    Formation(TreeHistory journal, Duration calm, Waits waits) {
        this.journal = journal;
        this.calm = calm;
        this.waits = waits;
    }

    /**
     * Returns when every node is under the source, the source knows them all, and hardly anybody moves any more.
     *
     * @throws DemoException naming those that have no place when the wait is given up
     */
    void awaitWholeTree(List<DemoNode> nodes) {
        Waits.Wait wait = waits.begin();
        for (List<String> missing = missing(nodes); !missing.isEmpty(); missing = missing(nodes)) {
            if (wait.over(List.<Object>of(missing, journal.changes()), LACKING, missing)) {
                throw new DemoException(wait.failure(LACKING, missing));
            }
            wait.pause(LOOK_EVERY);
        }
        Deadline settled = waits.deadline().atMost(CALM_TIME_PER_NODE.multipliedBy(nodes.size()));
        while (!settled.passed() && journal.calmFor().compareTo(calm) < 0) {
            settled.pause(LOOK_EVERY);
        }
    }

    /**
     * Waits until every survivor has a parent that lives, and its events have told so.
     *
     * @return what is wrong when the wait is given up; empty if nothing is
     */
    List<String> awaitRepair(List<DemoNode> survivors) {
        Waits.Wait wait = waits.begin();
        for (List<String> adrift = adrift(survivors); !adrift.isEmpty(); adrift = adrift(survivors)) {
            if (wait.over(List.<Object>of(adrift, journal.changes()), LACKING, adrift)) {
                return List.of(wait.failure(LACKING + " at the end of the transfer,", adrift));
            }
            wait.pause(LOOK_EVERY);
        }
        return List.of();
    }

    private List<String> missing(List<DemoNode> nodes) {
        return names(ObservedTree.of(nodes, waits.deadline()).missing());
    }

    private List<String> adrift(List<DemoNode> survivors) {
        ObservedTree tree = ObservedTree.of(survivors, waits.deadline());
        return names(survivors.stream()
                .filter(node ->
                        tree.snapshotOf(node.name()).filter(journal::agreesWith).isEmpty())
                .toList());
    }

    private static List<String> names(List<DemoNode> nodes) {
        return nodes.stream().map(DemoNode::name).toList();
    }
}
