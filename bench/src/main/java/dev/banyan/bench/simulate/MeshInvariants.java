package dev.banyan.bench.simulate;

import dev.banyan.tree.narada.MeshView;
import dev.banyan.tree.narada.NaradaSettings;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayDeque;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks the invariants of Narada's mesh (Chu et al. 2000) after the simulated faults: it is connected, links are
 * symmetric, no member exceeds the maximum degree, and none has a link to a dead member. A violation counts only if
 * every check finds it.
 */
final class MeshInvariants {
    private final NaradaSettings settings;
    private final TreeMap<NodeId, MeshView> views = new TreeMap<>();
    private final TreeSet<String> violations = new TreeSet<>();
    private final PersistentViolations persistent = new PersistentViolations();

    MeshInvariants(NaradaSettings settings) {
        this.settings = settings;
    }

    /**
     * Checks the living members, and returns the violations that every check so far has found. A group above {@code
     * banyan.tree.narada.member-limit} is exempt, because it has members outside the mesh by design.
     */
    List<String> check(List<MeshView> viewsOfLiving) {
        views.clear();
        viewsOfLiving.forEach(view -> views.put(view.self(), view));
        violations.clear();
        if (views.size() <= settings.memberLimit()) {
            views.values().forEach(this::checkLinks);
            checkConnected();
        }
        return persistent.intersect(violations);
    }

    private void checkLinks(MeshView view) {
        if (view.neighbours().size() > NaradaSettings.MAX_DEGREE) {
            violations.add(view.self() + " has more than " + NaradaSettings.MAX_DEGREE + " links");
        }
        for (NodeId neighbour : view.neighbours()) {
            MeshView other = views.get(neighbour);
            if (other == null) {
                violations.add(view.self() + " has a link to the dead member " + neighbour);
            } else if (!other.neighbours().contains(view.self())) {
                violations.add(view.self() + " lists " + neighbour + " as a neighbour, but not vice versa");
            }
        }
    }

    private void checkConnected() {
        if (views.isEmpty()) {
            return;
        }
        TreeSet<NodeId> reached = new TreeSet<>(List.of(views.firstKey()));
        ArrayDeque<MeshView> queue = new ArrayDeque<>(List.of(views.firstEntry().getValue()));
        while (!queue.isEmpty()) {
            for (NodeId neighbour : queue.remove().neighbours()) {
                MeshView view = views.get(neighbour);
                if (view != null && reached.add(neighbour)) {
                    queue.add(view);
                }
            }
        }
        views.keySet().stream()
                .filter(node -> !reached.contains(node))
                .forEach(node -> violations.add("no path from " + views.firstKey() + " to " + node));
    }
}
