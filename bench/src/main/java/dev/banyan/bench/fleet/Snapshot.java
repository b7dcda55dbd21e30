package dev.banyan.bench.fleet;

import dev.banyan.bench.harness.NodeHandle;
import dev.banyan.server.cli.text.Format;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The state of the fleet at one moment: a sample of each running node, by name. Nodes that are still starting are absent. */
record Snapshot(Map<String, NodeSample> nodes) {
    private static final int NAMES_SHOWN = 5;

    static Snapshot of(Collection<NodeSample> samples) {
        return new Snapshot(samples.stream().collect(Collectors.toMap(NodeSample::name, sample -> sample)));
    }

    NodeHandle.Position position(String node) {
        NodeSample sample = nodes.get(node);
        return sample == null ? NodeHandle.Position.UNKNOWN : sample.position();
    }

    /** Returns the number of attached nodes under each root, among the given nodes. */
    Map<String, Long> treeSizes(Collection<String> among) {
        return among.stream()
                .map(this::position)
                .filter(NodeHandle.Position::attached)
                .collect(Collectors.groupingBy(NodeHandle.Position::root, TreeMap::new, Collectors.counting()));
    }

    /**
     * Checks that the given nodes form one tree: all are attached, they agree on one of them as the root, and the
     * root's roster (its list of descendants) has exactly the other nodes. If only its size is known, that is compared.
     *
     * @return a description of the unmet condition; empty if the nodes form one tree
     */
    Optional<String> oneTreeProblem(List<String> members) {
        Map<String, Long> trees = treeSizes(members);
        List<String> detached =
                members.stream().filter(node -> !position(node).attached()).toList();
        if (!detached.isEmpty() || trees.size() != 1) {
            List<String> roots = trees.entrySet().stream()
                    .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                    .map(tree -> tree.getKey() + " (" + tree.getValue() + ")")
                    .toList();
            return Optional.of(members.stream().filter(nodes::containsKey).count() + " started, "
                    + (members.size() - detached.size()) + " of " + members.size() + " attached"
                    + namesClause("roots", roots) + namesClause("not attached", detached));
        }
        String root = trees.keySet().iterator().next();
        if (!members.contains(root)) {
            return Optional.of("all still follow the former root " + root);
        }
        List<String> roster = position(root).roster();
        List<String> others = without(members, List.of(root));
        String difference = roster == null ? "" : difference(others, roster);
        return difference.isEmpty() && position(root).descendants() == others.size()
                ? Optional.empty()
                : Optional.of("all attached, but the roster of " + root + " has "
                        + position(root).descendants() + " of " + others.size() + " members" + difference);
    }

    /** Describes how a list of names differs from the expected one; empty if they have the same names. */
    static String difference(List<String> expected, List<String> actual) {
        return namesClause("missing", without(expected, actual)) + namesClause("unexpected", without(actual, expected));
    }

    static List<String> without(List<String> names, Collection<String> others) {
        Set<String> excluded = new HashSet<>(others);
        return names.stream().filter(name -> !excluded.contains(name)).toList();
    }

    /** Describes how many of {@code total} nodes have reached a goal, and lists the lagging nodes; empty if none lags. */
    static Optional<String> describeShortfall(
            int total, String reachedPhrase, String laggingLabel, List<String> lagging) {
        return lagging.isEmpty()
                ? Optional.empty()
                : Optional.of((total - lagging.size()) + " of " + total + " " + reachedPhrase
                        + namesClause(laggingLabel, lagging));
    }

    /** Formats the first few names as a clause to append to a message; empty if there are none. */
    static String namesClause(String label, List<String> names) {
        if (names.isEmpty()) {
            return "";
        }
        return "; " + label + ": " + Format.names(names, NAMES_SHOWN);
    }
}
