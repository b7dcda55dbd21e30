package dev.banyan.tree.attach;

import dev.banyan.tree.attach.AttachMessage.Refusal;
import dev.banyan.tree.attach.Children.Child;
import dev.banyan.tree.attach.ParentSearch.Goal;
import dev.banyan.tree.protocol.Effect;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import dev.banyan.tree.protocol.TreeEvent.Cause;
import java.util.List;
import java.util.Optional;

/** Dispatches peer messages to the components of an {@link Attachment}, and ignores those that violate the protocol. */
final class PeerMessageHandler {
    /** A longer ancestor path is treated as a cycle. Far above the expected depth of log(N). */
    private static final int PATH_LIMIT = 128;

    private static final int FAILOVER_ASSIGNMENTS_MAX = 1024;

    private final AttachParts parts;
    private final AttachContext context;
    private boolean timersUnchanged;

    PeerMessageHandler(AttachParts parts) {
        this.parts = parts;
        this.context = parts.context;
    }

    /** Handles one message. Returns true if no timer needs to be recomputed, which happens only for probes and their replies. */
    boolean handle(NodeId from, AttachMessage message) {
        timersUnchanged = false;
        if (context.id().isEdge() && !from.isEdge() && parts.place.isRoot() && !parts.roster.contains(from)) {
            parts.reachability.heardOfOtherTree(from, from);
        }
        boolean hadNoEffects = context.hasNoEffects();
        // A switch tests its cases in order, so the most frequent come first.
        switch (message) {
            case AttachMessage.ProbeRequest request -> onProbeRequest(from, request);
            case AttachMessage.ProbeReply reply -> onProbeReply(from, reply);
            case AttachMessage.RootHeartbeat heartbeat -> onRootHeartbeat(from, heartbeat);
            case AttachMessage.Report report -> onReport(from, report);
            case AttachMessage.AttachRequest request -> onAttachRequest(from, request);
            case AttachMessage.AttachAccepted accepted ->
                parts.search.onAccepted(from, accepted).ifPresent(parts.changes::attachedTo);
            case AttachMessage.AttachRedirected redirected -> parts.search.onRedirected(from, redirected);
            case AttachMessage.AttachRefused refused -> onAttachRefused(from, refused);
            case AttachMessage.AttachCancelled cancelled -> parts.children.cancel(from, cancelled.reservation());
            case AttachMessage.RootProbe probe -> onRootProbe(from, probe);
            case AttachMessage.RootReply reply -> parts.claims.heardOfRoot(reply.root(), from);
            case AttachMessage.Abdicated _ -> parts.claims.rootAbdicated(from);
            case AttachMessage.AncestorPath path -> onAncestorPath(from, path);
            case AttachMessage.Adrift adrift -> onAdrift(from, adrift);
            case AttachMessage.FailoverPlan plan -> onFailoverPlan(from, plan);
            case AttachMessage.MoveRequested request -> onMoveRequested(from, request);
            case AttachMessage.VacateRequested request -> onVacateRequested(from, request);
            case AttachMessage.Leaving _ -> onLeaving(from);
            case AttachMessage.Detached detached -> onDetached(from, detached);
            case AttachMessage.Pace pace -> onPace(from, pace);
            case AttachMessage.ReportAgain request -> onReportAgain(from, request);
            case AttachMessage.Active active -> onActive(from, active);
        }
        return timersUnchanged && hadNoEffects;
    }

    private void onProbeRequest(NodeId from, AttachMessage.ProbeRequest message) {
        context.send(from, parts.admission.replyToProbe(from, message));
        timersUnchanged = true;
    }

    private void onProbeReply(NodeId from, AttachMessage.ProbeReply message) {
        if (parts.linkSurvey.onReply(from, message)) {
            return;
        }
        long searchWakeNanos = parts.search.nextWakeNanos();
        long treeSwitchWakeNanos = parts.treeSwitch.nextWakeNanos();
        parts.claims.probeAnswered(from);
        parts.probes.onReply(from, message).ifPresent(peer -> {
            message.localPeers().ifPresent(parts.search::onLocalPeers);
            parts.search.onProbeAnswered(peer);
        });
        message.position().root().ifPresent(r -> parts.claims.heardOfRoot(r, from));
        // Comparing two timers suffices: a call above that changes any other timer also emits an effect.
        timersUnchanged = context.hasNoEffects()
                && parts.search.nextWakeNanos() == searchWakeNanos
                && parts.treeSwitch.nextWakeNanos() == treeSwitchWakeNanos;
    }

    private void onAttachRequest(NodeId from, AttachMessage.AttachRequest message) {
        if (isValid(from, message)) {
            parts.admission.respond(from, message);
        }
    }

    static boolean isValid(NodeId from, AttachMessage.AttachRequest request) {
        return request.subtreeSize() >= 1
                && request.rttNanos() >= 0
                && request.child().id().equals(from);
    }

    private void onAttachRefused(NodeId from, AttachMessage.AttachRefused message) {
        if (message.refusal() == Refusal.BETTER_ROOT) {
            message.position().root().ifPresent(r -> parts.claims.heardOfRoot(r, from));
        }
        boolean isHandoverTimeout = parts.search.isHandoverTimeout(from, message);
        parts.search.onRefused(from, message);
        if (isHandoverTimeout) {
            parts.reachability.handoverTimedOut();
        }
    }

    private void onRootProbe(NodeId from, AttachMessage.RootProbe message) {
        Member knownRoot = parts.place.root();
        if (knownRoot != null && parts.place.isAttached() && !knownRoot.id().equals(context.id())) {
            context.send(from, new AttachMessage.RootReply(knownRoot));
        }
        parts.claims.heardOfRoot(message.root(), from);
        if (parts.place.isRoot()
                && context.self.rank().isBetterThan(message.root().rank())) {
            parts.rootDuty.askForRoot(from);
        }
    }

    private void onRootHeartbeat(NodeId from, AttachMessage.RootHeartbeat message) {
        boolean wasAttached = parts.place.isAttached();
        if (parts.place.hasParent(from) && parts.place.recordBeacon(message)) {
            if (parts.search.hasCause(Cause.BEACON_LOST) && !parts.search.isMoving() && parts.place.isAttached()) {
                parts.changes.parentRecovered("the root heartbeat has resumed");
            }
            parts.idle.forwardHeartbeat(
                    new AttachMessage.RootHeartbeat(message.number(), parts.place.delayNanos(), message.heldNanos()),
                    !wasAttached);
        }
    }

    private void onAncestorPath(NodeId from, AttachMessage.AncestorPath message) {
        if (!parts.place.hasParent(from)) {
            return;
        }
        if (message.path().contains(context.id()) || message.path().size() > PATH_LIMIT) {
            context.addEffect(new Effect.CloseLink(from, "cycle"));
            parts.place.loseParent();
            parts.changes.orphaned(from, Cause.CYCLE, "cycle: this node is an ancestor of its parent", false);
            return;
        }
        Optional<NodeId> previousRoot = Optional.ofNullable(parts.place.root()).map(Member::id);
        parts.place.setAncestorPath(message);
        if (!previousRoot.equals(Optional.of(message.root().id()))) {
            context.publish(new TreeEvent.RootChanged(message.root().id()));
        }
        parts.rootDuty.passOnAncestorPath();
        if (context.self.rank().isBetterThan(message.root().rank())) {
            parts.claims.heardOfRoot(message.root(), from);
        }
    }

    private void onAdrift(NodeId from, AttachMessage.Adrift message) {
        if (parts.place.hasParent(from) && message.searchingNanos() >= 0) {
            parts.place.recordAncestorSearch(message.searchingNanos());
            Member root = parts.place.root();
            boolean rootLost = root != null && root.id().equals(message.lost());
            parts.changes.forwardAdrift(message, rootLost);
            if (rootLost) {
                parts.claims.rootLost(message.gone());
            }
        }
    }

    private void onReport(NodeId from, AttachMessage.Report message) {
        Child child = parts.children.get(from);
        if (child == null) {
            return;
        }
        child.coordinate = message.coordinate();
        child.reportedSize = Math.max(0, message.subtreeSize().orElse(0));
        child.freeSlots = Math.max(0, Math.min(message.freeSlots(), child.member.slots()));
        for (MembershipRecord memberRecord : message.memberRecords()) {
            if (memberRecord.member().id().equals(from)) {
                child.attachNumber = Math.max(child.attachNumber, memberRecord.attachNumber());
                child.member =
                        memberRecord.member().site().map(child.member::withSite).orElse(child.member);
                child.member = memberRecord
                        .member()
                        .connectivity()
                        .map(child.member::withConnectivity)
                        .orElse(child.member);
            }
        }
        parts.roster.apply(from, message.memberRecords());
        parts.failover.refresh();
    }

    private void onFailoverPlan(NodeId from, AttachMessage.FailoverPlan message) {
        if (parts.place.hasParent(from) && message.assignments().size() <= FAILOVER_ASSIGNMENTS_MAX) {
            parts.failover.setParentPlan(message.assignments());
        }
    }

    private void onMoveRequested(NodeId from, AttachMessage.MoveRequested message) {
        if (mayMoveAtRequestOf(from) && !parts.roster.contains(message.target())) {
            parts.search.begin(Goal.preferredOnly(Cause.DISPLACED, Urgency.ORPHAN), List.of(message.target()));
        }
    }

    private void onVacateRequested(NodeId from, AttachMessage.VacateRequested message) {
        if (mayMoveAtRequestOf(from)) {
            parts.improvement.promised(message.promised());
            parts.search.begin(Goal.once(Cause.EXCHANGED, Urgency.ORPHAN), List.of());
        }
    }

    private boolean mayMoveAtRequestOf(NodeId node) {
        return parts.place.hasParent(node) && !parts.search.isPersistent() && !parts.departure.isLeaving();
    }

    private void onLeaving(NodeId from) {
        if (parts.place.hasParent(from) && !parts.departure.isLeaving()) {
            parts.changes.parentLeaves();
        }
    }

    private void onDetached(NodeId from, AttachMessage.Detached message) {
        boolean left = message.leaving();
        parts.changes.removeChild(from, left ? "left the group" : "moved to another parent", left, left);
    }

    private void onPace(NodeId from, AttachMessage.Pace message) {
        if (parts.place.hasParent(from)) {
            parts.idle.paceAnnounced(message);
        }
    }

    private void onReportAgain(NodeId from, AttachMessage.ReportAgain message) {
        if (!parts.place.hasParent(from)) {
            return;
        }
        if (message.knownSize() <= parts.roster.sizeWithSelf()) {
            parts.reports.reportAll();
        } else if (!parts.search.isActive()) {
            // The parent counts too many members. After a new attach number, the ancestors expect a report of the whole
            // subtree, and evict the members that this report omits.
            parts.place.advanceAttachNumber();
        }
    }

    private void onActive(NodeId from, AttachMessage.Active message) {
        Child child = parts.children.get(from);
        if (child != null) {
            parts.idle.childReportedActivity(child, message);
        }
    }
}
