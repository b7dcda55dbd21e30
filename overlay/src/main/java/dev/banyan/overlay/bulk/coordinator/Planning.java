package dev.banyan.overlay.bulk.coordinator;

import dev.banyan.overlay.bulk.plan.PlanJob;
import dev.banyan.overlay.bulk.plan.RosterMember;
import dev.banyan.overlay.bulk.plan.StripePlan;
import dev.banyan.overlay.bulk.transfer.StripeSet;
import dev.banyan.overlay.bulk.transfer.TransferId;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The plans of stripes at one node: the root makes them from its roster, everybody passes them on to all tree neighbours and
 * follows the newest. A plan is a hint; parts that are lost or wrong leave the one before, or none, in force.
 */
final class Planning {
    private final Neighbourhood neighbourhood;
    private final CoordinatorSettings settings;
    private final MemberTracker roster;
    private final Lifecycle lifecycle;
    private final Consumer<CoordinatorEffect> effects;

    Planning(
            Neighbourhood neighbourhood,
            CoordinatorSettings settings,
            MemberTracker roster,
            Lifecycle lifecycle,
            Consumer<CoordinatorEffect> effects) {
        this.neighbourhood = neighbourhood;
        this.settings = settings;
        this.roster = roster;
        this.lifecycle = lifecycle;
        this.effects = effects;
    }

    /** Tells neighbours what they lack of the plan. At the root: looks whether another one is needed if that is due. */
    void update(TransferRecord transfer, boolean starved, long nowNanos) {
        tellParts(transfer);
        if (!transfer.header.isPlanned() || nowNanos < transfer.schedule.nextWakeNanos()) {
            return;
        }
        SortedMap<NodeId, RosterMember> members = roster.recipientsOf(transfer);
        if (members == null) {
            return;
        }
        StripePlan known = transfer.plan;
        long epoch = known == null ? 1 : known.version().epoch() + 1;
        StripePlan.Version version = new StripePlan.Version(epoch, neighbourhood.self);
        PlanJob job = transfer.schedule.begin(members, version, transfer.limit.bitsPerSecond() > 0, starved, nowNanos);
        effects.accept(new CoordinatorEffect.MakePlan(transfer.header.id(), job));
    }

    /** What {@link #update} has begun is done. A plan counts unless another node has told a newer one, or the transfer began anew. */
    void made(TransferRecord transfer, PlanJob job) {
        if (!transfer.schedule.made(job)) {
            return;
        }
        StripePlan known = transfer.plan;
        job.plan()
                .filter(plan -> known == null || plan.version().compareTo(known.version()) > 0)
                .ifPresent(plan -> {
                    follow(transfer, plan);
                    neighbourhood.peers().forEach(peer -> tell(transfer, peer));
                });
    }

    /** When {@link #update} has something to do, or {@link TreeProtocol#NEVER}. */
    long nextWakeNanos(TransferRecord transfer, long nowNanos) {
        if (!transfer.planUntold.isEmpty()) {
            return nowNanos;
        }
        boolean plans = roster.isWhole() && transfer.header.isPlanned();
        return plans ? Math.max(nowNanos, transfer.schedule.nextWakeNanos()) : TreeProtocol.NEVER;
    }

    /** Tells a tree neighbour the plan in force, if there is one, from the next {@link #update} on. */
    void tell(TransferRecord transfer, NodeId peer) {
        if (transfer.plan != null) {
            transfer.planUntold.put(peer, 0);
        }
        if (transfer.arriving != null) {
            transfer.planMissed.add(peer);
        }
    }

    /** One part in each turn: a large plan at once would hold up the event loop. */
    private void tellParts(TransferRecord transfer) {
        StripePlan plan = transfer.plan;
        if (plan == null || transfer.planUntold.isEmpty()) {
            return;
        }
        TreeMap<Integer, TransferMessage.Plan> parts = new TreeMap<>();
        for (Map.Entry<NodeId, Integer> untold : transfer.planUntold.entrySet()) {
            TransferMessage.Plan part =
                    parts.computeIfAbsent(untold.getValue(), first -> part(transfer.header.id(), plan, first));
            neighbourhood.tell(untold.getKey(), part);
            untold.setValue(part.first() + part.seats().size());
        }
        transfer.planUntold.values().removeIf(first -> first == plan.seats().size());
    }

    private TransferMessage.Plan part(TransferId id, StripePlan plan, int first) {
        int count = plan.seats().size();
        int end = Math.min(count, first + settings.resultsPerMessage());
        return new TransferMessage.Plan(
                id,
                plan.version().epoch(),
                plan.version().root(),
                first,
                count,
                plan.seats().subList(first, end));
    }

    /**
     * A neighbour has told a part of a plan.
     *
     * @return what is wrong with it; empty if nothing is, also when it is old
     */
    Optional<String> received(TransferRecord transfer, NodeId from, TransferMessage.Plan message) {
        Optional<String> wrong = wrong(message);
        if (wrong.isPresent()) {
            return wrong;
        }
        StripePlan.Version version = new StripePlan.Version(message.epoch(), message.root());
        StripePlan known = transfer.plan;
        if (known != null && version.compareTo(known.version()) <= 0) {
            return Optional.empty();
        }
        PlanParts parts = transfer.arriving;
        if (parts == null || version.compareTo(parts.version) > 0) {
            parts = new PlanParts(version, message.seatCount());
            transfer.arriving = parts;
        }
        if (!version.equals(parts.version) || !parts.take(message.first(), message.seatCount(), message.seats())) {
            return Optional.empty();
        }
        neighbourhood.passOn(message, from);
        if (parts.isComplete()) {
            transfer.arriving = null;
            transfer.planMissed.remove(from);
            transfer.planMissed.forEach(peer -> transfer.planUntold.put(peer, 0));
            transfer.planMissed.clear();
            follow(transfer, parts.plan());
        }
        return Optional.empty();
    }

    private Optional<String> wrong(TransferMessage.Plan message) {
        int count = message.seatCount();
        if (count < 1 || count > settings.membersMax()) {
            return Optional.of("it has " + count + " members; the valid range is 1.." + settings.membersMax()
                    + " (banyan.bulk.max-members)");
        }
        if (message.epoch() < 1) {
            return Optional.of("it has epoch " + message.epoch());
        }
        if (message.first() < 0 || message.seats().isEmpty() || message.seats().size() > count - message.first()) {
            return Optional.of("it has " + count + " members, but a part lists "
                    + message.seats().size() + " starting at index " + message.first());
        }
        int stripes = message.seats().get(0).parents().size();
        if (stripes < 1 || stripes > StripeSet.COUNT_MAX) {
            return Optional.of("it has " + stripes + " stripes; the valid range is 1.." + StripeSet.COUNT_MAX);
        }
        for (StripePlan.Seat seat : message.seats()) {
            boolean fits = seat.parents().size() == stripes
                    && seat.parents().stream().allMatch(parent -> parent >= StripePlan.NO_PARENT && parent < count);
            if (!fits) {
                return Optional.of("it assigns " + seat.node() + " the parents " + seat.parents() + " in " + stripes
                        + " stripes over " + count + " members");
            }
        }
        return Optional.empty();
    }

    /** A bulk link has opened: who was lost may be found again. */
    void reached(TransferRecord transfer, NodeId peer) {
        if (transfer.lostUpstreams.remove(peer)) {
            aimAnew(transfer);
        }
    }

    /** A peer cannot be reached: if it was to bring a stripe, or to take one from this source, somebody else is. */
    void lost(TransferRecord transfer, NodeId peer) {
        boolean planned = transfer.isSource
                ? transfer.plannedParents.containsKey(peer)
                : transfer.upstreams.contains(Optional.of(peer));
        if (planned && transfer.lostUpstreams.add(peer)) {
            aimAnew(transfer);
        }
    }

    /** A peer sent what was wrong: as {@link #lost}, but for good. */
    void avoid(TransferRecord transfer, NodeId peer) {
        if (transfer.avoidedUpstreams.add(peer)) {
            aimAnew(transfer);
        }
    }

    /** This node has the file after all, by the plan that it has passed on until now. */
    void taken(TransferRecord transfer) {
        if (transfer.plan != null) {
            follow(transfer, transfer.plan);
        }
    }

    private void aimAnew(TransferRecord transfer) {
        StripePlan plan = transfer.plan;
        if (plan == null) {
            return;
        }
        List<Optional<NodeId>> before = transfer.upstreams;
        aim(transfer, plan);
        if (!transfer.upstreams.equals(before)) {
            effects.accept(new CoordinatorEffect.Planned(transfer.header.id(), transfer.upstreams));
        }
    }

    private void follow(TransferRecord transfer, StripePlan plan) {
        transfer.plan = plan;
        transfer.planUntold.replaceAll((peer, first) -> 0);
        transfer.lostUpstreams.removeIf(lost -> plan.seatOf(lost).isEmpty());
        if (!transfer.takesPart
                && !transfer.released
                && plan.seatOf(neighbourhood.self).isPresent()) {
            lifecycle.relay(transfer);
        }
        aim(transfer, plan);
        if (!transfer.upstreams.isEmpty()) {
            effects.accept(new CoordinatorEffect.Planned(transfer.header.id(), transfer.upstreams));
        }
    }

    /** Links that are wanted are dialled from now on, others that were wanted before are closed. */
    private void aim(TransferRecord transfer, StripePlan plan) {
        List<NodeId> before = List.copyOf(transfer.plannedParents.keySet());
        transfer.plannedParents.clear();
        if (!transfer.takesPart) {
            return;
        }
        if (!transfer.isSource) {
            aimAtParents(transfer, plan);
        } else if (!neighbourhood.self.isDialable()) {
            plan.childrenOf(neighbourhood.self, transfer.lostUpstreams)
                    .forEach(child -> transfer.plannedParents.put(child.node(), child.dataAddress()));
        }
        for (NodeId peer : before) {
            if (transfer.forget(peer)) {
                effects.accept(new CoordinatorEffect.CloseBulkLinks(transfer.header.id(), peer));
            }
        }
    }

    private void aimAtParents(TransferRecord transfer, StripePlan plan) {
        Optional<Integer> seat = plan.seatOf(neighbourhood.self);
        TreeSet<NodeId> without = new TreeSet<>(transfer.lostUpstreams);
        without.addAll(transfer.avoidedUpstreams);
        transfer.upstreams = seat.map(own -> plan.parentsOf(own, without))
                .orElseGet(() -> plan.parentsOf(neighbourhood.self, without));
        seat.ifPresent(own -> {
            for (int parent : plan.seats().get(own).parents()) {
                if (parent != StripePlan.NO_PARENT && isDialledFrom(plan, own, parent)) {
                    // Who sent what was wrong may still take from this node what it is to take.
                    boolean avoided = transfer.avoidedUpstreams.contains(
                            plan.seats().get(parent).node());
                    if (!avoided || plan.isParent(own, parent)) {
                        dial(transfer, plan, parent);
                    }
                }
            }
        });
        for (Optional<NodeId> upstream : transfer.upstreams) {
            upstream.flatMap(plan::seatOf)
                    .filter(backup -> seat.map(own -> !plan.isParent(backup, own) && !plan.isParent(own, backup))
                            .orElse(true))
                    .ifPresent(backup -> dial(transfer, plan, backup));
        }
    }

    private static void dial(TransferRecord transfer, StripePlan plan, int seat) {
        StripePlan.Seat of = plan.seats().get(seat);
        if (of.node().isDialable()) {
            transfer.plannedParents.put(of.node(), of.dataAddress());
        }
    }

    /** The child dials; of two that are each other's parents, in different stripes, the one that comes first. */
    private static boolean isDialledFrom(StripePlan plan, int seat, int parent) {
        boolean mutual = plan.isParent(seat, parent);
        return !mutual
                || plan.seats()
                                .get(seat)
                                .node()
                                .compareTo(plan.seats().get(parent).node())
                        < 0;
    }
}
