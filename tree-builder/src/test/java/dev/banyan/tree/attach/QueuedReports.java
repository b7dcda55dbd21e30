package dev.banyan.tree.attach;

import static dev.banyan.tree.attach.Stand.id;
import static dev.banyan.tree.attach.Stand.member;

import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

/** The rosters of the member {@code middle} and of its parent, the root. Reports between them hold two records each. */
final class QueuedReports {
    private static final int RECORDS_PER_REPORT = 2;
    private static final int MEMBERS = 12;
    private static final NodeId MIDDLE = id("middle");

    private final SplittableRandom random;
    private final AttachContext rootContext = context("root");
    private final SubtreeMembers root;
    private final SubtreeMembers middle;
    /** The actual subtree of {@code middle}. */
    private final Map<NodeId, MembershipRecord> tree = new LinkedHashMap<>();

    QueuedReports(long seed) {
        random = new SplittableRandom(seed);
        Place rootPlace = new Place(rootContext);
        rootPlace.becomeRoot();
        root = new SubtreeMembers(rootContext, rootPlace);
        AttachContext middleContext = context("middle");
        middle = new SubtreeMembers(middleContext, new Place(middleContext));
        root.apply(MIDDLE, attached("middle", 1, id("root")));
        for (int index = 0; index < MEMBERS; index++) {
            attach(attached("m" + index, 1, anyParentOutside(List.of())));
        }
    }

    private static AttachContext context(String name) {
        return new AttachContext(member(name), Stand.settings(), new SplittableRandom(1));
    }

    private static MembershipRecord attached(String name, long number, NodeId parent) {
        return new MembershipRecord(member(name), number, Optional.of(parent), false, false);
    }

    /** Moves members, sends single reports and begins full reports, in random order. */
    void moveAtRandom(int steps) {
        for (int step = 0; step < steps; step++) {
            int choice = random.nextInt(10);
            if (choice < 3) {
                move(tree.get(id("m" + random.nextInt(MEMBERS))));
            } else if (choice < 9) {
                report();
            } else {
                middle.reportAll();
            }
        }
    }

    /** Sends the remaining reports and lets the grace period end. */
    List<NodeId> missingAtTheParent() {
        while (middle.hasRecordsToReport()) {
            report();
        }
        rootContext.beginInput(rootContext.now() + root.graceNanos());
        root.tick();
        return tree.keySet().stream().filter(node -> !root.contains(node)).toList();
    }

    private void report() {
        root.apply(MIDDLE, middle.takeRecordsToReport(RECORDS_PER_REPORT));
    }

    private void move(MembershipRecord mover) {
        // The old parent's report may come first.
        if (random.nextBoolean()) {
            middle.apply(via(mover.node()), mover.asEnded());
        }
        attach(attached(mover.node().name(), mover.number() + 1, anyParentOutside(subtree(mover.node()))));
    }

    private void attach(MembershipRecord top) {
        tree.put(top.node(), top);
        middle.apply(
                via(top.node()), subtree(top.node()).stream().map(tree::get).toList());
    }

    private NodeId anyParentOutside(List<NodeId> excluded) {
        List<NodeId> candidates = new ArrayList<>(tree.keySet());
        candidates.add(MIDDLE);
        candidates.removeAll(excluded);
        return candidates.get(random.nextInt(candidates.size()));
    }

    private List<NodeId> subtree(NodeId top) {
        List<NodeId> nodes = new ArrayList<>(List.of(top));
        for (int at = 0; at < nodes.size(); at++) {
            NodeId parent = nodes.get(at);
            tree.keySet().stream().filter(node -> parentOf(node).equals(parent)).forEach(nodes::add);
        }
        return nodes;
    }

    private NodeId via(NodeId node) {
        return parentOf(node).equals(MIDDLE) ? node : via(parentOf(node));
    }

    private NodeId parentOf(NodeId node) {
        return tree.get(node).parent().orElseThrow();
    }
}
