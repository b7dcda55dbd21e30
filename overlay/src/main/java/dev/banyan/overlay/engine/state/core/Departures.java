package dev.banyan.overlay.engine.state.core;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Handles {@link Presence}s, the announcements that the owner of state entries has departed or returned. The root
 * issues them, except that any member may call {@link #announceVoid}. Every member applies them. A member that is
 * wrongly announced as departed rewrites its entries if they become void; see also {@link #refuteIfDue}.
 */
final class Departures {
    /** If less than this remains of a grace period on the root, other members may have forgotten the entries already. */
    private static final long GRACE_MARGIN_MILLIS = 5_000;

    /** How long an owner waits for the root to retract its wrongly announced departure; see {@link #refuteIfDue}. */
    private static final long REFUTE_AFTER_NANOS = 10_000_000_000L;

    private final String self;
    private final long tieBreaker;
    private final long graceMillis;
    private final boolean hasCertificates;
    private final Replica replica;
    private final OwnEntries own;
    private final Reconciler reconciler;
    private final DepartureDetector detector;
    private long refuteAtNanos = TreeProtocol.NEVER;

    Departures(
            NodeId self,
            long graceMillis,
            boolean hasCertificates,
            Replica replica,
            OwnEntries own,
            Reconciler reconciler,
            DepartureDetector detector) {
        this.self = self.name();
        this.tieBreaker = Digest.mix(self.digest());
        this.graceMillis = graceMillis;
        this.hasCertificates = hasCertificates;
        this.replica = replica;
        this.own = own;
        this.reconciler = reconciler;
        this.detector = detector;
    }

    void becameRoot(long nowNanos, List<NodeId> members) {
        detector.becameRoot(members, nowNanos);
        replica.entries.forEachByBucket(entry -> startDepartureTimerIfOwnerMissing(nowNanos, entry));
        members.forEach(member -> retractDeparture(nowNanos, member.name()));
    }

    void attached(long nowNanos, List<NodeId> members) {
        members.forEach(member -> detector.attached(member, nowNanos));
        members.forEach(member -> retractDeparture(nowNanos, member.name()));
    }

    void detached(long nowNanos, NodeId member) {
        detector.detached(member);
        replica.entries.ofOwner(member.name()).forEach(entry -> startDepartureTimerIfOwnerMissing(nowNanos, entry));
    }

    private void startDepartureTimerIfOwnerMissing(long nowNanos, Entry entry) {
        if (replica.isAlive(entry)) {
            detector.startTimerIfMissing(entry.owner(), nowNanos);
        }
    }

    /**
     * Announces the return of a departed owner that is in the roster. If other members may have forgotten its entries,
     * the announcement voids them, so that the owner rewrites them.
     */
    private void retractDeparture(long nowNanos, String owner) {
        Presence known = replica.presences.getWithRemainingGrace(owner, nowNanos);
        if (known != null && known.gone() && detector.isMember(owner)) {
            boolean isVoid = known.isVoid() || known.graceMillis() < GRACE_MARGIN_MILLIS;
            announce(nowNanos, owner, false, 0, known.life(), isVoid);
        }
    }

    /** Announces the departure of the given entry's owner, and at once voids its entries up to that entry's life. */
    void announceVoid(long nowNanos, Entry last) {
        announce(nowNanos, last.owner(), true, 0, last.life(), true);
    }

    private void announce(
            long nowNanos, String owner, boolean gone, long remainingGraceMillis, long upToLife, boolean isVoid) {
        long stamp = replica.presences.nextStamp();
        Presence presence = new Presence(owner, stamp, tieBreaker, gone, remainingGraceMillis, upToLife, isVoid);
        apply(nowNanos, hasCertificates ? presence.canonical(stamp) : presence, null);
    }

    /** @param from the neighbour that already has the presence, if any */
    void apply(long nowNanos, Presence presence, @Nullable Neighbour from) {
        Presence before = replica.presences.get(presence.owner());
        if (before != null && presence.revives(before)) {
            reconciler.scheduleComparison(nowNanos);
        }
        replica.store(nowNanos, presence, from);
        List<Entry> remaining = replica.entries.ofOwner(presence.owner());
        boolean isOwn = presence.owner().equals(self);
        if (isOwn && own.areVoidedBy(presence)) {
            own.rewriteAbove(nowNanos, presence);
        }
        if (isOwn && hasCertificates && presence.gone()) {
            refuteAtNanos = Math.min(refuteAtNanos, nowNanos + REFUTE_AFTER_NANOS);
        }
        if (presence.gone()) {
            retractDeparture(nowNanos, presence.owner());
        }
        // The root of another partition may have announced that the owner is a member, although the owner is not in
        // this root's tree.
        remaining.forEach(entry -> startDepartureTimerIfOwnerMissing(nowNanos, entry));
    }

    /**
     * Rewrites this node's entries if the root has not retracted the announcement of this node's departure in time.
     * Announcements are not signed, so this one may be forged.
     */
    void refuteIfDue(long nowNanos) {
        if (nowNanos >= refuteAtNanos) {
            refuteAtNanos = TreeProtocol.NEVER;
            Presence presence = replica.presences.get(self);
            if (presence != null && !replica.entries.ofOwner(self).stream().allMatch(replica::isAlive)) {
                own.rewriteAbove(nowNanos, presence);
            }
        }
    }

    void announceDueDepartures(long nowNanos) {
        for (String owner : detector.takeDeparted(nowNanos)) {
            long highestLife = replica.entries.ofOwner(owner).stream()
                    .mapToLong(Entry::life)
                    .max()
                    .orElse(0);
            announce(nowNanos, owner, true, graceMillis, highestLife, false);
        }
    }

    long nextWakeNanos() {
        return Math.min(refuteAtNanos, detector.nextWakeNanos());
    }
}
