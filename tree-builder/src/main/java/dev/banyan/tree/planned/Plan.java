package dev.banyan.tree.planned;

import dev.banyan.tree.forest.Forest;
import dev.banyan.tree.forest.ForestRoster;
import dev.banyan.tree.latency.Vivaldi;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Computes the tree of the {@link Planned} builder for the members of a {@link PlanRoster}, as a {@link Forest} of a single tree, with
 * delays predicted from their coordinates. An incremental plan is preferred, unless the root has changed or a plan from scratch saves
 * more than {@link #FRESH_PLAN_GAIN}.
 */
final class Plan {
    /** The fraction of the mean delay that a plan from scratch must save to replace an incremental plan. */
    private static final double FRESH_PLAN_GAIN = 0.1;

    /** The index of the forest's only tree; {@link Forest} calls its trees stripes. */
    private static final int STRIPE = 0;

    private final PlannedSettings settings;
    private final PredictedDelays predictions;
    /**
     * The indices of the members in the forest. The update that removes a member does not reuse its index; only a later
     * update may. Otherwise, incremental planning would mistake a new member for the departed one.
     */
    private TreeMap<NodeId, Integer> indices = new TreeMap<>();

    private final TreeMap<Integer, NodeId> nodesByIndex = new TreeMap<>();
    private final TreeMap<Integer, List<Integer>> children = new TreeMap<>();
    private @Nullable Forest forest;

    Plan(PlannedSettings settings) {
        this.settings = settings;
        this.predictions = new PredictedDelays(Vivaldi.DIMENSIONS);
    }

    /** Replans for the given members. Returns how many were left out; see {@link #membersThatFit}. */
    int update(PlanRoster roster) {
        Optional<PlanRoster.Entry> root = roster.highestRanked();
        if (root.isEmpty()) {
            forest = null;
            indices.clear();
            return 0;
        }
        List<PlanRoster.Entry> fitting = membersThatFit(root.get(), roster);
        assignIndices(fitting);
        TreeMap<Integer, Integer> fanOuts = new TreeMap<>();
        for (PlanRoster.Entry entry : fitting) {
            int index = index(entry.id);
            predictions.put(index, entry.coordinate);
            fanOuts.put(index, entry.member.slots());
        }
        forest = computeForest(new ForestRoster(index(root.get().id), fanOuts));
        indexChildren(forest);
        return roster.entries().size() - fitting.size();
    }

    /** Returns the member's place; {@link Place#NONE} for the root and for members that are not in the plan. */
    Place placeOf(NodeId node) {
        Integer index = indices.get(node);
        Forest planned = forest;
        if (index == null || planned == null) {
            return Place.NONE;
        }
        int parent = planned.parent(STRIPE, index);
        if (parent == Forest.NONE) {
            return Place.NONE;
        }
        LinkedHashSet<Integer> alternatives = new LinkedHashSet<>();
        alternatives.add(planned.parent(STRIPE, parent));
        alternatives.add(planned.backup(STRIPE, index));
        children.getOrDefault(parent, List.of()).stream()
                .filter(sibling -> sibling.intValue() != index)
                .sorted(Comparator.<Integer>comparingLong(sibling -> predictions.oneWayNanos(index, sibling))
                        .thenComparing(Comparator.naturalOrder()))
                .forEach(alternatives::add);
        alternatives.remove(Forest.NONE);
        alternatives.remove(parent);
        return new Place(
                Optional.of(nodeAt(parent)),
                alternatives.stream()
                        .limit(PlannedSettings.ALTERNATIVE_LIMIT)
                        .map(this::nodeAt)
                        .toList());
    }

    /**
     * Returns the members that fit in the tree. If the sum of all fan-outs is too small for all members, the
     * lowest-ranked members with fan-out 0 are left out. A root with fan-out 0 is returned alone.
     */
    private static List<PlanRoster.Entry> membersThatFit(PlanRoster.Entry root, PlanRoster roster) {
        if (root.member.slots() == 0) {
            return List.of(root);
        }
        long totalFanOut = 0;
        for (PlanRoster.Entry entry : roster.entries()) {
            totalFanOut += entry.member.slots();
        }
        List<PlanRoster.Entry> bestFirst = new ArrayList<>(roster.entries());
        bestFirst.sort(Comparator.<PlanRoster.Entry, Boolean>comparing(entry -> entry.member.slots() == 0)
                .thenComparing(entry -> entry.member.rank()));
        int fits = (int) Math.min(bestFirst.size(), totalFanOut + 1);
        return bestFirst.subList(0, fits);
    }

    private void assignIndices(List<PlanRoster.Entry> fitting) {
        TreeMap<NodeId, Integer> next = new TreeMap<>();
        List<NodeId> newcomers = new ArrayList<>();
        for (PlanRoster.Entry entry : fitting) {
            Integer previousIndex = indices.get(entry.id);
            if (previousIndex == null) {
                newcomers.add(entry.id);
            } else {
                next.put(entry.id, previousIndex);
            }
        }
        int free = 0;
        for (NodeId newcomer : newcomers) {
            while (nodesByIndex.containsKey(free)) {
                free++;
            }
            next.put(newcomer, free++);
        }
        indices = next;
        nodesByIndex.clear();
        indices.forEach((node, index) -> nodesByIndex.put(index, node));
    }

    private Forest computeForest(ForestRoster members) {
        Forest fresh = Forest.plan(predictions, members, settings.forestSettings());
        if (forest == null || forest.roster().source() != members.source()) {
            return fresh;
        }
        Forest incremental = forest.replan(predictions, members, settings.forestSettings());
        double bound = (1 - FRESH_PLAN_GAIN) * incremental.meanDelayNanos(STRIPE);
        return fresh.meanDelayNanos(STRIPE) < bound ? fresh : incremental;
    }

    private void indexChildren(Forest planned) {
        children.clear();
        for (int member : planned.roster().members()) {
            int parent = planned.parent(STRIPE, member);
            if (parent != Forest.NONE) {
                children.computeIfAbsent(parent, _ -> new ArrayList<>()).add(member);
            }
        }
    }

    private int index(NodeId node) {
        Integer index = indices.get(node);
        if (index == null) {
            throw new IllegalStateException("not a member of the plan: " + node);
        }
        return index;
    }

    private NodeId nodeAt(int index) {
        NodeId node = nodesByIndex.get(index);
        if (node == null) {
            throw new IllegalStateException("no member of the plan has index " + index);
        }
        return node;
    }
}
