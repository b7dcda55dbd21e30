package dev.banyan.overlay.bulk.coordinator;

import dev.banyan.overlay.bulk.plan.PlanJob;
import dev.banyan.overlay.bulk.plan.RosterMember;
import dev.banyan.overlay.bulk.transfer.AccessRate;
import dev.banyan.overlay.bulk.transfer.MemberState;
import dev.banyan.overlay.bulk.transfer.OriginFetch;
import dev.banyan.overlay.bulk.transfer.TransferEffect;
import dev.banyan.overlay.bulk.transfer.TransferHeader;
import dev.banyan.overlay.bulk.transfer.TransferId;
import dev.banyan.tree.protocol.Effects;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.List;
import java.util.Optional;

/**
 * All transfers of one group at one node, as a pure state machine: spreads announcements over the tree links, has bulk
 * links dialled between neighbours that both take part, and gathers results towards the source.
 *
 * <p>Results go to the child in whose subtree the source is, else to the parent; each announcement says whether the source
 * is at or below its sender, so the way is right as soon as the tree is, and nothing can count to infinity. The root adds
 * the members that nobody reports and those that were struck; {@link ResultEntry#supersedes} makes the order irrelevant.
 */
public final class TransferDirectory {
    /** Why a bulk link is gone. */
    public enum Closing {
        /** The peer or this node has closed or refused it, with nothing wrong. */
        ORDERLY,
        /** The peer is not there, or nothing comes from it. */
        LOST,
        /** The peer sent what breaks the rules, or chunks with wrong digests. */
        PEER_AT_FAULT
    }

    /** Something to tell a directory, kept until the thread of its group comes to it. */
    @FunctionalInterface
    public interface Call {
        /** @return what the shell must do, in order */
        List<DirectoryEffect> on(TransferDirectory directory, long nowNanos);
    }

    private final DirectorySettings settings;
    private final Effects<DirectoryEffect> effects = new Effects<>();
    private final Neighbourhood neighbourhood;
    private final TransferTable transfers;
    private final Roster roster;
    private final AccessReports access;
    private final Planning planning;
    private final Lifecycle lifecycle;
    private final Leaving leaving;
    private final Claims claims;
    private final NeighbourMessages messages;
    private long nowNanos;

    /** @param self this node as the group knows it */
    public TransferDirectory(Member self, DirectorySettings settings) {
        this.settings = settings;
        this.neighbourhood = new Neighbourhood(self.id(), effects::add);
        this.transfers = new TransferTable(neighbourhood, settings);
        this.roster = new Roster(self, settings, transfers);
        this.access = new AccessReports(neighbourhood, transfers, roster);
        this.planning = new Planning(neighbourhood, settings, roster, effects::add);
        this.lifecycle = new Lifecycle(neighbourhood, settings, transfers, roster, access, effects::add);
        this.leaving = new Leaving(transfers, settings, effects::add);
        this.claims = new Claims(neighbourhood, settings, transfers, lifecycle, planning, roster, effects::add);
        this.messages = new NeighbourMessages(neighbourhood, transfers, lifecycle, planning, access, claims);
    }

    // ---- what it is told: each returns what the shell must do, in order; times are monotonic and never decrease

    /**
     * A tree link is open.
     *
     * @param role what the peer is to this node
     */
    public List<DirectoryEffect> neighbourUp(long nowNanos, NodeId peer, LinkRole role) {
        lose(peer);
        neighbourhood.add(peer, role);
        for (Share share : transfers.all()) {
            share.announce(peer);
            planning.tell(share, peer);
            if (role == LinkRole.PARENT) {
                lifecycle.tellJoined(share, peer);
            }
        }
        if (role == LinkRole.PARENT) {
            access.tellOwn(nowNanos);
        }
        return update(nowNanos);
    }

    /** The tree link to the peer is gone. */
    public List<DirectoryEffect> neighbourDown(long nowNanos, NodeId peer) {
        lose(peer);
        return update(nowNanos);
    }

    private void lose(NodeId peer) {
        if (!neighbourhood.remove(peer)) {
            return;
        }
        for (Share share : transfers.all()) {
            if (share.lose(peer)) {
                effects.add(new DirectoryEffect.CloseBulkLinks(share.header.id(), peer));
            }
        }
    }

    /** A message came over the tree link to the peer. */
    public List<DirectoryEffect> messageReceived(long nowNanos, NodeId peer, TransferMessage message) {
        messages.read(peer, message, nowNanos);
        return update(nowNanos);
    }

    /** A bulk link of the transfer to the peer is open, whoever dialled it. */
    public List<DirectoryEffect> bulkLinkOpened(long nowNanos, TransferId id, NodeId peer) {
        Share share = transfers.get(id);
        if (share != null) {
            share.redial(peer).ifPresent(redial -> redial.opened(nowNanos));
            planning.reached(share, peer);
        }
        return update(nowNanos);
    }

    /** A bulk link of the transfer to the peer is gone, or the dial to it failed or was refused. */
    public List<DirectoryEffect> bulkLinkClosed(long nowNanos, TransferId id, NodeId peer, Closing closing) {
        Share share = transfers.get(id);
        if (share != null) {
            share.redial(peer)
                    .ifPresent(redial -> redial.closed(
                            nowNanos,
                            settings.redialMin().toNanos(),
                            settings.redialMax().toNanos()));
            switch (closing) {
                case ORDERLY -> {}
                case LOST -> planning.lost(share, peer);
                case PEER_AT_FAULT -> planning.avoid(share, peer);
            }
        }
        return update(nowNanos);
    }

    /** This node needs no link to the peer any more, which it has dialled; what {@link TransferEffect.LinkDone} says. */
    public List<DirectoryEffect> bulkLinkDone(long nowNanos, TransferId id, NodeId peer) {
        Share share = transfers.get(id);
        if (share != null) {
            share.redial(peer).ifPresent(Redial::done);
        }
        effects.add(new DirectoryEffect.CloseBulkLinks(id, peer));
        return update(nowNanos);
    }

    /** This node cannot give the file and others want it from here; what {@link TransferEffect.LinksWanted} says. */
    public List<DirectoryEffect> bulkLinksWanted(long nowNanos, TransferId id) {
        Share share = transfers.get(id);
        if (share != null) {
            share.wantLinks();
        }
        return update(nowNanos);
    }

    /** How far this node itself is; what {@link TransferEffect.Progressed} says. */
    public List<DirectoryEffect> localState(long nowNanos, TransferId id, MemberState state) {
        Share share = transfers.get(id);
        if (share != null) {
            share.results.own(state);
            share.header.origin().ifPresent(fetch -> claims.came(fetch.key(), nowNanos));
        }
        return update(nowNanos);
    }

    /** What this node received and sent of a transfer; what {@link TransferEffect.Measured} says. */
    public List<DirectoryEffect> measured(long nowNanos, TransferId id, AccessRate rate) {
        Share share = transfers.get(id);
        if (share != null) {
            access.measured(share, rate, nowNanos);
        }
        return update(nowNanos);
    }

    /**
     * What this node may send of all files together is bounded from now on; it is not before the first call.
     *
     * @param bitsPerSecond 0 for no limit
     */
    public List<DirectoryEffect> upLimited(long nowNanos, long bitsPerSecond) {
        access.limited(bitsPerSecond, nowNanos);
        return update(nowNanos);
    }

    /** Who belongs to the group, wherever in the tree they are, this node included; nobody else does before the first call. */
    public List<DirectoryEffect> group(long nowNanos, List<NodeId> members) {
        roster.group(members);
        return update(nowNanos);
    }

    /** At the root: who came to the roster or has moved in it. The whole roster when it becomes root. */
    public List<DirectoryEffect> membersAttached(long nowNanos, List<RosterMember> members) {
        roster.attached(members);
        return update(nowNanos);
    }

    /** At the root: who was struck from the roster, and why. */
    public List<DirectoryEffect> membersDetached(long nowNanos, List<TreeEvent.MemberDetached> members) {
        roster.detached(members);
        return update(nowNanos);
    }

    /** This node is no longer the root: its roster says nothing any more. */
    public List<DirectoryEffect> rootLost(long nowNanos) {
        roster.lose();
        return update(nowNanos);
    }

    /**
     * This node is to send the file; it must be the header's source. Answered by Start or Refused.
     *
     * @param limitBitsPerSecond bound of what each member sends of it from the first byte; 0 for no limit
     * @param content all of it, if it is small enough to go out with its announcement
     */
    public List<DirectoryEffect> send(
            long nowNanos, TransferHeader header, long limitBitsPerSecond, Optional<InlineContent> content) {
        lifecycle.send(header, limitBitsPerSecond, content, nowNanos);
        return update(nowNanos);
    }

    /**
     * A client of this node wants content from outside the group. This node takes it from the group, or is asked to fetch it by
     * {@link DirectoryEffect.FetchOrigin}.
     *
     * @param key names the content, as in {@link OriginFetch}
     * @param mayFetch whether this node may be asked to fetch it
     */
    public List<DirectoryEffect> want(long nowNanos, String key, boolean mayFetch) {
        claims.want(key, mayFetch, nowNanos);
        return update(nowNanos);
    }

    /** As {@link #want}, of content that this node brings to other members too if it fetches it. */
    public List<DirectoryEffect> preload(long nowNanos, String key) {
        claims.preload(key, nowNanos);
        return update(nowNanos);
    }

    /** The content is here whole, or nobody here waits for it any more. */
    public List<DirectoryEffect> unwant(long nowNanos, String key) {
        claims.forget(key);
        return update(nowNanos);
    }

    /** This node keeps the content that another member begins to fetch; what {@link DirectoryEffect.LookInStore} asks. */
    public List<DirectoryEffect> keeps(long nowNanos, String key) {
        claims.kept(new TransferMessage.ContentKept(key, neighbourhood.self), null, nowNanos);
        return update(nowNanos);
    }

    /** The content is not kept here any more. */
    public List<DirectoryEffect> release(long nowNanos, String key) {
        Share share = transfers.fetched(key);
        if (share != null) {
            lifecycle.release(share);
        }
        return update(nowNanos);
    }

    /** The fetch that this node was asked for has brought something, or waits for its first byte. */
    public List<DirectoryEffect> fetching(long nowNanos, String key) {
        claims.came(key, nowNanos);
        return update(nowNanos);
    }

    /** The fetch that this node was asked for has brought all of the content, or the node has kept it. */
    public List<DirectoryEffect> fetched(long nowNanos, String key) {
        claims.fetched(key, nowNanos);
        Share share = transfers.fetched(key);
        if (share != null) {
            share.results.grown(nowNanos);
        }
        return update(nowNanos);
    }

    /** This node's download is about to fail because its content is not what the key says. Members learn that when the transfer ends. */
    public List<DirectoryEffect> wrongContent(long nowNanos, TransferId id) {
        Share share = transfers.get(id);
        if (share != null && share.isSource) {
            share.endCause = Optional.of(EndCause.WRONG_CONTENT);
        }
        return update(nowNanos);
    }

    /** The source of a stream has all of it; what {@link TransferEffect.StreamEnds} says. */
    public List<DirectoryEffect> streamEnded(long nowNanos, TransferId id) {
        Share share = transfers.get(id);
        if (share != null) {
            share.results.grown(nowNanos);
        }
        return update(nowNanos);
    }

    /**
     * The source bounds what each member sends of its transfer. Answered by Limited or Refused.
     *
     * @param bitsPerSecond 0 for no limit
     */
    public List<DirectoryEffect> limit(long nowNanos, TransferId id, long bitsPerSecond) {
        Share share = transfers.get(id);
        if (share == null || !share.isSource) {
            lifecycle.refuse(id, "only its source can limit it, and only while it runs");
        } else if (bitsPerSecond != share.limit.bitsPerSecond()) {
            lifecycle.limit(share, share.limit.next(bitsPerSecond), null);
        }
        return update(nowNanos);
    }

    /** The source ends its transfer for the whole group. Answered by End or Refused. */
    public List<DirectoryEffect> end(long nowNanos, TransferId id, String reason) {
        Share share = transfers.get(id);
        if (share == null || !share.isSource) {
            lifecycle.refuse(id, "only its source can end it, and only while it runs");
        } else {
            lifecycle.end(new TransferMessage.Ended(id, reason, false), null);
        }
        return update(nowNanos);
    }

    /** The job of {@link DirectoryEffect.MakePlan} has run. */
    public List<DirectoryEffect> planMade(long nowNanos, TransferId id, PlanJob job) {
        Share share = transfers.get(id);
        if (share != null) {
            planning.made(share, job);
        }
        return update(nowNanos);
    }

    /** This node is about to leave the group. Answered by MayLeave. */
    public List<DirectoryEffect> leave(long nowNanos) {
        leaving.begin(nowNanos);
        return update(nowNanos);
    }

    /** The moment of {@link #nextWakeNanos} has come (or an earlier one). */
    public List<DirectoryEffect> tick(long nowNanos) {
        return update(nowNanos);
    }

    // ---- what follows from it

    private List<DirectoryEffect> update(long nowNanos) {
        this.nowNanos = nowNanos;
        roster.tick(nowNanos);
        claims.update(nowNanos);
        for (Share share : List.copyOf(transfers.all())) {
            update(share);
        }
        lifecycle.makeRoom();
        leaving.update(nowNanos);
        transfers.takeChanged().forEach(id -> effects.add(new DirectoryEffect.ResultsChanged(id)));
        return effects.take();
    }

    private void update(Share share) {
        share.results.expire(nowNanos);
        if (leaving.hasBegun()) {
            share.results.leave();
        }
        List<NodeId> silent = share.results.takeSilent(nowNanos);
        if (!silent.isEmpty()) {
            lifecycle.missed(share, silent);
        }
        share.endWhenKept(nowNanos);
        Optional<TransferMessage.Ended> lastWord = share.overdue(nowNanos);
        if (lastWord.isPresent()) {
            lifecycle.end(lastWord.get(), null);
            return;
        }
        share.announceChange();
        share.announceAgain(nowNanos);
        planning.update(share, nowNanos);
        share.dial(
                nowNanos,
                (peer, address) -> effects.add(new DirectoryEffect.OpenBulkLink(share.header.id(), peer, address)));
        share.tellResults(nowNanos);
        share.answerFarewells(nowNanos);
        if (share.results.takeRefusal()) {
            effects.add(new DirectoryEffect.Refused(
                    share.header.id(),
                    "results of more than " + settings.membersMax() + " members (banyan.bulk.max-members)"));
        }
    }

    /** When the directory wants a Tick at the latest, or {@link TreeProtocol#NEVER}. */
    public long nextWakeNanos() {
        long wake = Math.min(roster.nextWakeNanos(), leaving.nextWakeNanos());
        wake = Math.min(wake, claims.nextWakeNanos(nowNanos));
        for (Share share : transfers.all()) {
            wake = Math.min(wake, share.nextWakeNanos(nowNanos));
            wake = Math.min(wake, planning.nextWakeNanos(share, nowNanos));
        }
        return wake;
    }

    /** A number for a fetch of the content that is higher than all that this node knows. */
    public long nextGrant(String key) {
        return claims.lastGrant(key) + 1;
    }

    /** What this node, as its source, knows of a transfer; empty for transfers of others and unknown ones. */
    public Optional<TransferOutcome> outcome(TransferId id) {
        return transfers.outcome(id);
    }

    /** Whether a file is on its way through this node: it lacks some of it, or is its source and does not know what became of it at all. */
    public boolean isUnderWay() {
        for (Share share : transfers.all()) {
            if (share.results.isUnderWay()) {
                return true;
            }
        }
        return false;
    }
}
