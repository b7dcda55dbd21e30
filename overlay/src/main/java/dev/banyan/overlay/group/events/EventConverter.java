package dev.banyan.overlay.group.events;

import dev.banyan.overlay.OverlayEvent;
import dev.banyan.overlay.PlaceReason;
import dev.banyan.overlay.engine.live.core.LiveEffect;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/** Converts the events of the tree and of streams to those of the API, which have names instead of IDs. */
public final class EventConverter {
    private static final Set<TreeEvent.Cause> REPAIR_CAUSES =
            EnumSet.of(TreeEvent.Cause.PARENT_LOST, TreeEvent.Cause.BEACON_LOST, TreeEvent.Cause.CYCLE);

    private EventConverter() {}

    /** Returns empty for an effect that is not an event for operators. */
    public static Optional<OverlayEvent> of(LiveEffect effect, NodeId self, Instant at) {
        return switch (effect) {
            case LiveEffect.NeighbourDemoted e -> Optional.of(demoted(at, e.neighbour(), e.stream(), e.stalledNanos()));
            case LiveEffect.SubscriberDemoted e -> Optional.of(demoted(at, self, e.stream(), e.stalledNanos()));
            case LiveEffect.BlockedByReceiver e ->
                Optional.of(new OverlayEvent.ReceiverBlocks(
                        at,
                        e.receiver().name(),
                        e.stream().topic(),
                        e.stream().publisher().name(),
                        Duration.ofNanos(e.stalledNanos())));
            case LiveEffect.DisconnectSubscription e ->
                Optional.of(new OverlayEvent.SubscriberCut(
                        at, e.stream().topic(), e.stream().publisher().name()));
            case LiveEffect.DemotedByNeighbour e ->
                Optional.of(new OverlayEvent.DemotedHere(
                        at,
                        e.neighbour().name(),
                        e.stream().topic(),
                        e.stream().publisher().name()));
            case LiveEffect.LimitReached e -> Optional.of(new OverlayEvent.LiveRefused(at, e.what(), e.setting()));
            default -> Optional.empty();
        };
    }

    private static OverlayEvent demoted(Instant at, NodeId receiver, StreamId stream, long stalledNanos) {
        return new OverlayEvent.ReceiverDemoted(
                at, receiver.name(), stream.topic(), stream.publisher().name(), Duration.ofNanos(stalledNanos));
    }

    private static PlaceReason reason(dev.banyan.tree.protocol.PlaceReason reason) {
        return new PlaceReason(
                reason.basis().name(),
                reason.other().map(NodeId::name),
                Duration.ofNanos(reason.costNanos()),
                reason.turnedDown().stream()
                        .map(rejected -> new PlaceReason.Option(
                                rejected.node().name(),
                                rejected.verdict().name(),
                                Duration.ofNanos(rejected.rttNanos()),
                                Duration.ofNanos(rejected.delayNanos()),
                                Duration.ofNanos(rejected.costNanos())))
                        .toList());
    }

    /** Returns empty for an internal event. */
    public static Optional<OverlayEvent> of(TreeEvent event, Instant at) {
        return switch (event) {
            case TreeEvent.ParentChanged e ->
                Optional.of(new OverlayEvent.ParentChanged(
                        at,
                        e.from().map(NodeId::name),
                        e.to().map(NodeId::name),
                        e.cause().name(),
                        REPAIR_CAUSES.contains(e.cause()),
                        Duration.ofNanos(e.rttNanos()),
                        Duration.ofNanos(e.delayToRootNanos()),
                        Duration.ofNanos(e.detachedNanos()),
                        e.reason().map(EventConverter::reason)));
            case TreeEvent.Orphaned e ->
                Optional.of(new OverlayEvent.Orphaned(
                        at, e.lostParent().name(), e.cause().name(), e.detail()));
            case TreeEvent.ChildAttached e ->
                Optional.of(new OverlayEvent.ChildAttached(at, e.child().name()));
            case TreeEvent.ChildDetached e ->
                Optional.of(new OverlayEvent.ChildDetached(at, e.child().name(), e.reason()));
            case TreeEvent.ChildSuspected e ->
                Optional.of(new OverlayEvent.ChildSuspected(at, e.child().name(), e.suspected()));
            case TreeEvent.RootChanged e ->
                Optional.of(new OverlayEvent.RootChanged(at, e.root().name()));
            case TreeEvent.MemberAttached e ->
                Optional.of(new OverlayEvent.MemberAttached(
                        at, e.member().id().name(), e.parent().name()));
            case TreeEvent.MemberDetached e ->
                Optional.of(new OverlayEvent.MemberDetached(at, e.member().name(), e.reason()));
            case TreeEvent.ForeignBuilder e ->
                Optional.of(
                        new OverlayEvent.TreeImpaired(
                                at,
                                e.peer().name(),
                                "banyan.tree.protocol is " + e.own() + " on this node and " + e.theirs() + " on "
                                        + e.peer().name()
                                        + ", so they cannot exchange proximity information; use the same protocol on all members"));
            case TreeEvent.GroupOutgrewBuilder e ->
                Optional.of(
                        new OverlayEvent.TreeImpaired(
                                at,
                                e.refused().name(),
                                e.refused().name() + " exceeds the limit of " + e.limit()
                                        + " members of the tree protocol; raise banyan.tree.narada.member-limit or"
                                        + " banyan.tree.planned.member-limit, whichever is in use, or set banyan.tree.protocol = nice"));
            case TreeEvent.SearchStalled e ->
                Optional.of(new OverlayEvent.TreeImpaired(at, e.node().name(), stalledSearchAdvice(e)));
            case TreeEvent.FoundUnreachable e ->
                Optional.of(
                        new OverlayEvent.TreeImpaired(
                                at,
                                e.node().name(),
                                "other members cannot connect to " + e.node().name() + " at "
                                        + e.node().displayAddress()
                                        + ", so it takes no children and gives way as the root until it restarts; open that port, correct"
                                        + " banyan.link.advertised-host, or set banyan.link.inbound = off if the node can only dial out"));
            default -> Optional.empty();
        };
    }

    private static String stalledSearchAdvice(TreeEvent.SearchStalled stalled) {
        String prefix = stalled.node().name() + " has no parent and continues to search: ";
        if (stalled.fullMembers() == 0) {
            return prefix
                    + "no member of the tree responds; check that a member which accepts connections is running, and that"
                    + " this node can reach its link port";
        }
        String full = "the members that responded (" + stalled.fullMembers() + ") have no free slot";
        return stalled.node().isDialable()
                ? prefix + full
                        + ", and their children do not respond; open the link ports of those children, or raise banyan.tree.attach.outbound-slots (nat-slots if this node is behind NAT) on the members that responded"
                : prefix + full
                        + " for nodes with banyan.link.inbound = off; raise banyan.tree.attach.outbound-slots on the"
                        + " members that accept connections, or add such members";
    }
}
