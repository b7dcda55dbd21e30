package dev.banyan.tree.attach;

import dev.banyan.tree.attach.Children.Child;
import dev.banyan.tree.attach.ParentSearch.Goal;
import dev.banyan.tree.attach.ParentSearch.NewParent;
import dev.banyan.tree.protocol.Effect;
import dev.banyan.tree.protocol.Input;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.PlaceReason;
import dev.banyan.tree.protocol.TreeEvent;
import dev.banyan.tree.protocol.TreeEvent.Cause;
import dev.banyan.tree.protocol.TreeMessage;
import dev.banyan.tree.site.SiteMessage;
import java.util.List;
import java.util.Optional;

/** Dispatches each {@link Input} of an {@link Attachment} to the component that handles it. */
final class InputDispatcher {
    private final AttachParts parts;
    private final AttachContext context;
    private final PeerMessageHandler messages;
    private boolean started;
    private boolean timersUnchanged;

    InputDispatcher(AttachParts parts) {
        this.parts = parts;
        this.context = parts.context;
        this.messages = new PeerMessageHandler(parts);
    }

    void handle(Input input) {
        timersUnchanged = false;
        // A switch tests its cases in order, so the most frequent come first.
        switch (input) {
            case Input.Received received -> received(received);
            case Input.Tick _, Input.IdleChanged _ -> {}
            case Input.RttMeasured measured -> rttMeasured(measured);
            case Input.ContactsChanged changed -> contactsChanged(changed);
            case Input.CandidatesOffered offered -> parts.table.recordCandidates(offered.nearestFirst());
            case Input.LinkOffered offered -> linkOffered(offered);
            case Input.LinkOpened opened -> linkOpened(opened);
            case Input.LinkClosed closed -> linkClosed(closed);
            case Input.LinkSuspected suspected -> linkSuspected(suspected);
            case Input.LinkRecovered recovered -> linkRecovered(recovered);
            case Input.MovesHeld moves -> {
                parts.improvement.setMovesSuspended(moves.held());
                parts.sites.setPaused(moves.held());
            }
            case Input.LeaveRequested _ -> leaveRequested();
            case Input.Starved(boolean starved) -> parts.idle.setStarved(starved);
            case Input.Activity activity -> parts.idle.recordLocalActivity(activity);
            case Input.SiteLabelled labelled -> parts.sites.labelChanged(labelled.site());
            case Input.Introduced introduced -> parts.treeSwitch.probeIntroducedMembers(introduced.members());
            case Input.NatTested tested -> parts.reachability.natTested(tested.publicAddress());
        }
    }

    /** Whether the last input is known to have left all timers unchanged, so that they need not be recomputed. */
    boolean timersUnchanged() {
        return timersUnchanged;
    }

    /** Whether the first list of contacts has arrived, which starts the state machine. */
    boolean isStarted() {
        return started;
    }

    private void contactsChanged(Input.ContactsChanged input) {
        parts.rootDuty.contacts(input.oldestFirst());
        if (!started) {
            started = true;
            boolean oldest = input.oldestFirst().isEmpty()
                    || input.oldestFirst().getFirst().equals(context.id());
            if (oldest && context.id().isDialable()) {
                parts.changes.becomeRoot(Cause.JOINED, PlaceReason.Basis.FOUNDED, Optional.empty());
            } else {
                parts.search.begin(Goal.persistent(Cause.JOINED, Urgency.JOIN), List.of());
            }
        }
    }

    private void received(Input.Received input) {
        if (started && input.message() instanceof AttachMessage message) {
            timersUnchanged = messages.handle(input.from(), message);
        } else if (started && input.message() instanceof SiteMessage message) {
            parts.sites.received(input.from(), message);
        }
    }

    private void linkOffered(Input.LinkOffered input) {
        NodeId peer = input.peer();
        boolean leaving = parts.departure.isLeaving();
        if (leaving || parts.place.pathContains(peer)) {
            context.addEffect(
                    new Effect.RefuseLink(peer, leaving ? "leaving" : "the requester is an ancestor of this node"));
            return;
        }
        if (input.request().isPresent()) {
            answerHandshakeRequest(peer, input.request().get());
            return;
        }
        Optional<Children.Reservation> redeemed = parts.children.redeem(peer, input.reservation());
        if (redeemed.isEmpty()) {
            context.addEffect(new Effect.RefuseLink(peer, "unknown reservation " + input.reservation() + "; retry"));
            return;
        }
        context.addEffect(new Effect.AcceptLink(peer));
        childAttached(peer, redeemed.get());
    }

    /**
     * Accepts an attach request from a link handshake if a slot is free now. Otherwise refuses the link; the peer then
     * repeats the request by mail to learn the reason.
     */
    private void answerHandshakeRequest(NodeId peer, TreeMessage handshakeRequest) {
        Optional<Children.Reservation> granted = handshakeRequest instanceof AttachMessage.AttachRequest request
                        && PeerMessageHandler.isValid(peer, request)
                ? parts.admission.reserveForHandshake(peer, request)
                : Optional.empty();
        if (granted.isEmpty()) {
            context.addEffect(new Effect.RefuseLink(peer, "no child slot is free at the moment; retry"));
            return;
        }
        long sequence = ((AttachMessage.AttachRequest) handshakeRequest).sequence();
        long number = granted.get().number();
        Children.Reservation redeemed = parts.children.redeem(peer, number).orElseThrow();
        context.addEffect(new Effect.AcceptLink(peer));
        context.sendOnLink(
                peer,
                new AttachMessage.AttachAccepted(
                        sequence, number, context.self.dataAddress(), parts.admission.position(redeemed.member())));
        childAttached(peer, redeemed);
    }

    private void childAttached(NodeId peer, Children.Reservation reservation) {
        context.publish(new TreeEvent.ChildAttached(peer));
        parts.roster.apply(
                peer,
                new MembershipRecord(
                        reservation.member(), reservation.attachNumber(), Optional.of(context.id()), false, false));
        parts.idle.announceToNewChild(peer);
        parts.rootDuty.greetChild(peer);
        parts.sites.sendSiteToNewChild(peer);
        parts.linkSurvey.markStale();
        parts.failover.refresh();
        parts.failover.sendPlanTo(peer);
        Child displaced = reservation.displaces().map(parts.children::get).orElse(null);
        if (displaced != null) {
            parts.improvement.askToMove(displaced, peer);
        }
    }

    private void linkOpened(Input.LinkOpened input) {
        if (parts.search.tryAwaitAnswerOnLink(input.peer())) {
            return;
        }
        Optional<NewParent> found = parts.search.onLinkOpened(input.peer());
        if (found.isEmpty()) {
            context.addEffect(new Effect.CloseLink(input.peer(), "no longer needed"));
        } else {
            parts.changes.attachedTo(found.get());
        }
    }

    private void linkClosed(Input.LinkClosed input) {
        NodeId peer = input.peer();
        if (input.processGone()) {
            parts.table.forget(peer);
        }
        boolean dialFailed = parts.search.isDialling(peer);
        if (input.processGone() || dialFailed) {
            parts.search.onLinkFailed(peer);
        } else {
            parts.search.onLinkClosed(peer);
        }
        if (parts.place.hasParent(peer)) {
            parts.place.loseParent();
            boolean reconnects = !input.processGone() && parts.reconnect.tryBegin(peer);
            boolean rootLost = !reconnects && parts.place.hasRoot(peer);
            parts.changes.orphaned(peer, Cause.PARENT_LOST, input.cause(), input.processGone());
            if (rootLost) {
                parts.claims.rootLost(input.processGone());
            }
        } else {
            parts.changes.removeChild(peer, input.cause(), input.processGone(), false);
        }
    }

    private void linkSuspected(Input.LinkSuspected input) {
        if (parts.place.hasParent(input.peer()) && !parts.search.isPersistent()) {
            parts.changes.orphaned(input.peer(), Cause.PARENT_LOST, "the link is unresponsive", false);
            if (parts.place.isIdle() && parts.place.hasRoot(input.peer())) {
                // A successor must now probe the root. The heartbeat timeout normally triggers that, but an idle link
                // becomes suspect before that timeout.
                parts.claims.rootLost(false);
            }
        }
        setChildSuspected(input.peer(), true);
    }

    private void linkRecovered(Input.LinkRecovered input) {
        if (parts.place.hasParent(input.peer()) && parts.search.isPersistent() && !parts.search.isMoving()) {
            parts.changes.parentRecovered("the link to the parent has recovered");
        }
        setChildSuspected(input.peer(), false);
    }

    /**
     * Marks a child as unresponsive or recovered. It remains a child until its link closes or one of its own children
     * asks for its slot. Streams and transfers decide for themselves how long to wait for the child.
     */
    private void setChildSuspected(NodeId peer, boolean suspected) {
        Child child = parts.children.get(peer);
        if (child != null) {
            child.isSuspected = suspected;
            context.publish(new TreeEvent.ChildSuspected(peer, suspected));
        }
    }

    private void rttMeasured(Input.RttMeasured input) {
        if (input.rttNanos() <= 0) {
            return;
        }
        Child child = parts.children.get(input.peer());
        if (child != null) {
            child.rttNanos = input.rttNanos();
            child.minRttNanos = Math.min(child.minRttNanos, input.rttNanos());
            parts.linkSurvey.markStale();
        } else if (parts.place.hasParent(input.peer())) {
            parts.place.setParentRtt(input.rttNanos());
        }
    }

    private void leaveRequested() {
        parts.departure.begin();
        if (!started) {
            parts.departure.end();
        }
    }
}
