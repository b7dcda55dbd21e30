package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Lets the root of the group's tree wait for <em>missing</em> members, which belong to the group but have not attached
 * to the tree yet. A transfer does not count as complete until they attach or a time limit passes.
 */
final class JoiningMembers {
    /**
     * The longest time that a new root waits for missing members. Members that were disconnected by the loss of the old
     * root usually reattach within a third of a second.
     */
    private static final Duration NEW_ROOT_WAIT = Duration.ofSeconds(2);

    /**
     * The longest time that a transfer which lists its recipients by name waits for them. A recipient that has just
     * attached to its parent may not be known to the root yet.
     */
    private static final Duration NAMED_RECIPIENTS_WAIT = Duration.ofSeconds(2);

    private final long timeoutNanos;
    /** The deadline until which each transfer with named recipients waits for them to attach. */
    private final TreeMap<TransferId, Long> namedUntilNanos = new TreeMap<>();
    /** For each transfer that found this node alone in its tree, the time until which it waits for other members. */
    private final TreeMap<TransferId, Long> aloneUntilNanos = new TreeMap<>();

    private List<NodeId> groupMembers = List.of();
    private long newRootWaitUntilNanos;
    /** The missing member that the last scan found. No new scan is needed while it is still missing. */
    private @Nullable NodeId knownMissing;

    /**
     * The member that exited last. {@link #isMajority} ignores it, so that the survivor in a group of two members
     * counts as a majority.
     */
    private @Nullable NodeId lastExited;

    private boolean isTransferInNewRootWait;

    JoiningMembers(Duration timeout) {
        this.timeoutNanos = timeout.toNanos();
    }

    /** Sets the members that the membership service lists, which may include dead ones. */
    void setGroupMembers(List<NodeId> members) {
        groupMembers = members;
        knownMissing = null;
    }

    /** Starts the wait of a node that has just become the root. */
    void becameRoot(long nowNanos) {
        newRootWaitUntilNanos = nowNanos + Math.min(timeoutNanos, NEW_ROOT_WAIT.toNanos());
    }

    /** Starts the wait for the recipients of a new transfer that lists its recipients by name. */
    void startWaitForNamedRecipients(TransferId id, long nowNanos) {
        namedUntilNanos.put(id, nowNanos + Math.min(timeoutNanos, NAMED_RECIPIENTS_WAIT.toNanos()));
    }

    /** Returns whether a transfer still waits for one of the named members to attach. */
    boolean awaitsNamedRecipients(TransferId id, Collection<String> names, Set<NodeId> attached, long nowNanos) {
        boolean awaited = nowNanos < namedUntilNanos.getOrDefault(id, Long.MIN_VALUE)
                && !attached.stream()
                        .map(NodeId::name)
                        .collect(Collectors.toCollection(TreeSet::new))
                        .containsAll(names);
        if (!awaited) {
            namedUntilNanos.remove(id);
        }
        return awaited;
    }

    /**
     * Whether a transfer must wait for members that have not attached yet. If this root is alone in its tree although
     * the group has other members, each transfer waits for at most {@code banyan.bulk.lost-patience}. Otherwise
     * transfers wait only until the deadline that {@link #becameRoot} has set.
     *
     * @param attached members in the tree of this root
     */
    boolean awaitsMissingMembers(TransferId id, Set<NodeId> attached, long nowNanos) {
        if (attached.size() == 1 && groupMembers.size() > 1) {
            return nowNanos < aloneUntilNanos.computeIfAbsent(id, _ -> nowNanos + timeoutNanos);
        }
        aloneUntilNanos.remove(id);
        boolean awaited = nowNanos < newRootWaitUntilNanos && isAnyMissing(attached);
        isTransferInNewRootWait |= awaited;
        return awaited;
    }

    /** Records that a member has left or that its process has exited. The membership service may list it for another minute. */
    void exited(NodeId member) {
        lastExited = member;
    }

    /** Reverts {@link #exited} for a member that has reconnected, as after a reset that was mistaken for an exit. */
    void connected(NodeId member) {
        if (member.equals(lastExited)) {
            lastExited = null;
        }
    }

    /**
     * Returns whether the root's tree contains a majority of the group, or no member is outside the tree. Two kinds of
     * member do not count as outside: the member that exited last, and entries for the root itself from before a
     * restart.
     */
    boolean isMajority(NodeId root, Set<NodeId> attached) {
        long inside = groupMembers.stream().filter(attached::contains).count();
        long outside = groupMembers.stream()
                .filter(member -> !attached.contains(member) && !member.equals(lastExited))
                .filter(member -> !member.name().equals(root.name()))
                .count();
        return outside == 0 || inside > outside;
    }

    private boolean isAnyMissing(Set<NodeId> attached) {
        if (knownMissing == null || attached.contains(knownMissing)) {
            knownMissing = null;
            for (NodeId member : groupMembers) {
                if (!attached.contains(member)) {
                    knownMissing = member;
                    break;
                }
            }
        }
        return knownMissing != null;
    }

    long nextWakeNanos() {
        long next = isTransferInNewRootWait ? newRootWaitUntilNanos : TreeProtocol.NEVER;
        for (long until : aloneUntilNanos.values()) {
            next = Math.min(next, until);
        }
        for (long until : namedUntilNanos.values()) {
            next = Math.min(next, until);
        }
        return next;
    }

    /** Discards the expired waits. Call after all transfers have been checked. */
    void discardExpired(long nowNanos) {
        isTransferInNewRootWait &= nowNanos < newRootWaitUntilNanos;
        aloneUntilNanos.values().removeIf(until -> until <= nowNanos);
        namedUntilNanos.values().removeIf(until -> until <= nowNanos);
    }

    /** Discards all waits, because this node is no longer the root. */
    void clear() {
        aloneUntilNanos.clear();
        namedUntilNanos.clear();
        isTransferInNewRootWait = false;
    }
}
