package dev.banyan.tree.roster;

import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The roster of the members below one node, built from the membership records that travel up the tree. The record with
 * the higher number wins, so it does not matter whether the old or the new parent reports first.
 * <ul>
 *   <li>A member with a new parent reports its whole subtree again. The member's listed descendants count
 *       as missing until they are reported again, because some may have left, and the records of their departure may have been
 *       lost when a link closed.
 *   <li>A missing member is evicted, with its subtree, after a grace period. While a subtree is being reported again,
 *       each reported member restarts that period for the other missing members of the subtree.
 *   <li>At the root, a member whose attachment has ended is also missing, but a member that has exited or left is
 *       evicted immediately. A node other than the root removes a member and its subtree as soon as the attachment ends, because
 *       the subtree is reported again when it has a new parent.
 *   <li>A branch's record of a member is accepted only if the branch also contains the member's parent, or if it is the
 *       record of this node's own child. Any other record is either stale, because the parent has left the branch, or
 *       describes an ancestor of this node and has arrived through a cycle of parents. If such a record were accepted,
 *       no later report would remove it from the roster.
 * </ul>
 *
 * <p>Not thread-safe. Uses hash maps for speed, because one change of parent adds or removes a whole subtree. Iteration
 * is in insertion order, and so is deterministic.
 *
 * @param <C> the type of the membership records
 */
public abstract class SubtreeRoster<C extends RosterRecord<C>> {
    /** The reason why a member was removed from the roster. */
    protected enum RemovalCause {
        /** The member has exited or left, and will never return under this ID. Only at the root. */
        GONE,
        /** The member, or an ancestor, was missing for longer than the grace period. Only at the root. */
        EVICTED,
        /** The attachment of the member or an ancestor ended, or its grace period expired. Never at the root. */
        DETACHED
    }

    /** One member of the roster. {@code via} is this node's child whose branch contains the member. */
    private record Entry<C>(C memberRecord, NodeId parent, NodeId via) {}

    /** The start of a grace period. The descendants of a moved member share one instance, which restarts for all. */
    private static final class Absence {
        long sinceNanos;

        Absence(long sinceNanos) {
            this.sinceNanos = sinceNanos;
        }
    }

    private final NodeId self;
    private final int limit;
    private final long graceNanos;
    private final LinkedHashMap<NodeId, Entry<C>> entries = new LinkedHashMap<>();
    private final LinkedHashMap<NodeId, LinkedHashSet<NodeId>> childrenByParent = new LinkedHashMap<>();
    private final LinkedHashMap<NodeId, Integer> branchSizes = new LinkedHashMap<>();
    private final LinkedHashMap<NodeId, Absence> missing = new LinkedHashMap<>();
    /** The records queued for the parent, ancestors before their descendants. */
    private final LinkedHashMap<NodeId, C> reportQueue = new LinkedHashMap<>();
    /** The members whose subtrees are still to be sent for {@link #reportAll}, ahead of {@link #reportQueue}. */
    private final ArrayDeque<NodeId> subtreesToReport = new ArrayDeque<>();
    /** No grace period expires before this time. */
    private long evictionNanos = Long.MAX_VALUE;

    /**
     * Creates an empty roster.
     *
     * @param self this node
     * @param limit the maximum number of members; positive
     * @param grace how long a missing member is kept; may be zero
     */
    protected SubtreeRoster(NodeId self, int limit, Duration grace) {
        this.self = self;
        this.limit = limit;
        this.graceNanos = grace.toNanos();
    }

    /** Returns the current time, in nanoseconds, on the clock that measures the grace periods. */
    protected abstract long nowNanos();

    /** Returns the grace period of a missing member, in nanoseconds. */
    protected long graceNanos() {
        return graceNanos;
    }

    /** Whether this node is the root. */
    protected abstract boolean isRoot();

    /**
     * Called when a member's record is added or replaced, even by an equal record.
     *
     * @param before the previous record; null if the member is new to this roster
     */
    protected abstract void attached(C current, @Nullable C before);

    /**
     * Called when a member is removed from the roster.
     *
     * @param last the member's last record; for {@link RemovalCause#GONE}, the record that reported its departure
     */
    protected abstract void memberRemoved(C last, RemovalCause cause);

    /** Called when a record is rejected because the roster is full. */
    protected void refused(C memberRecord) {}

    /** Whether the member is below this node. */
    public boolean contains(NodeId node) {
        return entries.containsKey(node);
    }

    /** Returns the number of members below this node. */
    public int size() {
        return entries.size();
    }

    /** Returns the number of members in a child's branch, including the child; 1 if none is listed yet. */
    public int size(NodeId child) {
        return branchSizes.getOrDefault(child, 1);
    }

    /** Returns a member's current record. */
    public Optional<C> memberRecord(NodeId node) {
        return Optional.ofNullable(entries.get(node)).map(Entry::memberRecord);
    }

    /** Returns a member's parent; null if the member is not in the roster. */
    public @Nullable NodeId parentOf(NodeId node) {
        Entry<C> entry = entries.get(node);
        return entry == null ? null : entry.parent();
    }

    /** Returns the child whose branch contains a member; null if the member is not in the roster. */
    public @Nullable NodeId via(NodeId node) {
        Entry<C> entry = entries.get(node);
        return entry == null ? null : entry.via();
    }

    /** Returns the records of all members, in insertion order. */
    public List<C> memberRecords() {
        return entries.values().stream().map(Entry::memberRecord).toList();
    }

    /** Whether any member may have lost its path to this node, and has not been evicted yet. */
    public boolean isAnybodyMissing() {
        return !missing.isEmpty();
    }

    /** Counts the missing members and those below them, in time proportional to the result. */
    public int missingCount() {
        LinkedHashSet<NodeId> counted = new LinkedHashSet<>();
        Deque<NodeId> toVisit = new ArrayDeque<>(missing.keySet());
        while (!toVisit.isEmpty()) {
            NodeId node = toVisit.remove();
            if (counted.add(node)) {
                toVisit.addAll(childrenOf(node));
            }
        }
        return counted.size();
    }

    /** Returns the members that are marked as missing. Their descendants are implicitly missing too. */
    protected Collection<NodeId> missing() {
        return missing.keySet();
    }

    /** Whether the member or one of its ancestors is missing. */
    protected boolean isMissing(NodeId node) {
        Entry<C> at = entries.get(node);
        for (int steps = 0; at != null && steps <= entries.size(); steps++) {
            if (missing.containsKey(at.memberRecord().node())) {
                return true;
            }
            at = entries.get(at.parent());
        }
        return false;
    }

    /** Returns a member's descendants breadth first. Tolerates cycles, which records of different ages can form. */
    protected Collection<NodeId> descendants(NodeId top) {
        Collection<NodeId> children = childrenOf(top);
        if (children.isEmpty()) {
            return children;
        }
        LinkedHashSet<NodeId> below = new LinkedHashSet<>();
        Deque<NodeId> toVisit = new ArrayDeque<>(children);
        while (!toVisit.isEmpty()) {
            NodeId node = toVisit.poll();
            if (!node.equals(top) && below.add(node)) {
                toVisit.addAll(childrenOf(node));
            }
        }
        return below;
    }

    private Collection<NodeId> childrenOf(NodeId parent) {
        LinkedHashSet<NodeId> children = childrenByParent.get(parent);
        return children == null ? List.of() : children;
    }

    /**
     * Applies the membership records of one report.
     *
     * @param via the child that sent the report
     */
    public void apply(NodeId via, List<C> memberRecords) {
        boolean isAnyNew = false;
        LinkedHashMap<NodeId, List<C>> byReportedParent = new LinkedHashMap<>();
        for (C memberRecord : memberRecords) {
            isAnyNew |= !isUnchanged(via, memberRecord);
            memberRecord
                    .parent()
                    .ifPresent(parent -> byReportedParent
                            .computeIfAbsent(parent, _ -> new ArrayList<>())
                            .add(memberRecord));
        }
        memberRecords.forEach(this::markDescendantsMissingIfMoved);
        for (C memberRecord : memberRecords) {
            if (memberRecord.parent().isEmpty()) {
                applyEnd(via, memberRecord);
            }
        }
        Deque<NodeId> acceptedParents = new ArrayDeque<>();
        acceptedParents.add(self);
        byReportedParent.keySet().stream()
                .filter(parent -> isInBranchAndNotMissing(via, parent))
                .forEach(acceptedParents::add);
        while (!acceptedParents.isEmpty()) {
            List<C> below = byReportedParent.remove(acceptedParents.poll());
            for (C memberRecord : below == null ? List.<C>of() : below) {
                // If any record of the report is new, forward all of them, including unchanged ones. The new record of
                // a member makes each ancestor mark that member's descendants as missing. The ancestor needs the
                // unchanged records of those descendants to clear the marks.
                if (applyAttachment(via, memberRecord, isAnyNew)) {
                    acceptedParents.add(memberRecord.node());
                }
            }
        }
    }

    private boolean isInBranchAndNotMissing(NodeId via, NodeId node) {
        Entry<C> known = entries.get(node);
        return known != null && known.via().equals(via) && !missing.containsKey(node);
    }

    private boolean isUnchanged(NodeId via, C memberRecord) {
        Entry<C> known = entries.get(memberRecord.node());
        return known != null
                && known.memberRecord().equals(memberRecord)
                && isInBranchAndNotMissing(via, memberRecord.node());
    }

    private void markDescendantsMissingIfMoved(C memberRecord) {
        NodeId node = memberRecord.node();
        Entry<C> known = entries.get(node);
        boolean isNew =
                known == null || memberRecord.number() > known.memberRecord().number();
        if (!node.equals(self) && memberRecord.parent().isPresent() && isNew) {
            Absence absence = new Absence(nowNanos());
            descendants(node).forEach(member -> markMissing(member, absence));
        }
    }

    private void markMissing(NodeId node, Absence absence) {
        missing.putIfAbsent(node, absence);
        evictionNanos = Math.min(evictionNanos, absence.sinceNanos + graceNanos());
    }

    /**
     * Applies a record that ends an attachment. If a different branch has since reported the same attachment, because
     * an ancestor of the member has moved there, the record from the old branch is ignored unless the member is
     * missing.
     */
    private void applyEnd(NodeId via, C memberRecord) {
        NodeId node = memberRecord.node();
        Entry<C> known = entries.get(node);
        if (known == null) {
            if (!isRoot() && !node.equals(self)) {
                // This node has already removed the member together with a detached subtree. Forward the record anyway,
                // because the root may still list the member.
                enqueue(memberRecord);
            }
            return;
        }
        long number = known.memberRecord().number();
        boolean isOfThisBranch = known.via().equals(via) || missing.containsKey(node);
        if (memberRecord.number() < number || (memberRecord.number() == number && !isOfThisBranch)) {
            return;
        }
        if (!isRoot()) {
            removeSubtree(node, RemovalCause.DETACHED);
            enqueue(memberRecord);
        } else if (memberRecord.gone()) {
            List.copyOf(childrenOf(node)).forEach(child -> markMissing(child, new Absence(nowNanos())));
            removeMember(known, memberRecord, RemovalCause.GONE);
        } else {
            markMissing(node, new Absence(nowNanos()));
        }
    }

    /** Applies a record that begins an attachment, and returns whether it was accepted. {@code forward} also queues it for the parent. */
    private boolean applyAttachment(NodeId via, C memberRecord, boolean forward) {
        NodeId node = memberRecord.node();
        NodeId parent = memberRecord.parent().orElseThrow();
        // This node is never listed, and only the reporting child itself can have this node as its parent.
        if (node.equals(self) || (parent.equals(self) && !node.equals(via))) {
            return false;
        }
        Entry<C> known = entries.get(node);
        if (known != null && memberRecord.number() < known.memberRecord().number()) {
            return false;
        }
        if (known == null && entries.size() >= limit) {
            refused(memberRecord);
            return false;
        }
        put(new Entry<>(memberRecord, parent, via), known);
        Absence absence = missing.remove(node);
        if (absence != null) {
            absence.sinceNanos = nowNanos();
        }
        if (absence != null || known == null) {
            // Move any queued record of this member to the end of the queue, behind the record that reports the move of
            // its ancestor. In the opposite order, the parent would apply the move last and mark this member as
            // missing.
            moveToEndOfQueue(node);
        }
        if (forward) {
            enqueue(memberRecord);
        }
        attached(memberRecord, known == null ? null : known.memberRecord());
        return true;
    }

    private void put(Entry<C> entry, @Nullable Entry<C> known) {
        NodeId node = entry.memberRecord().node();
        entries.put(node, entry);
        if (known == null || !known.parent().equals(entry.parent())) {
            if (known != null) {
                unlinkFromParent(known);
            }
            childrenByParent
                    .computeIfAbsent(entry.parent(), _ -> new LinkedHashSet<>())
                    .add(node);
        }
        if (known != null) {
            addToBranchSize(known.via(), -1);
        }
        addToBranchSize(entry.via(), 1);
    }

    private void unlinkFromParent(Entry<C> entry) {
        LinkedHashSet<NodeId> siblings = childrenByParent.get(entry.parent());
        if (siblings != null && siblings.remove(entry.memberRecord().node()) && siblings.isEmpty()) {
            childrenByParent.remove(entry.parent());
        }
    }

    private void addToBranchSize(NodeId via, int change) {
        branchSizes.merge(via, change, (before, more) -> before + more == 0 ? null : before + more);
    }

    /** Evicts the members that have been missing for longer than the grace period, with their subtrees. */
    public void evictOverdue() {
        if (nowNanos() < evictionNanos) {
            return;
        }
        List<NodeId> overdue = new ArrayList<>();
        evictionNanos = Long.MAX_VALUE;
        missing.forEach((node, absence) -> {
            long due = absence.sinceNanos + graceNanos();
            if (nowNanos() >= due) {
                overdue.add(node);
            } else {
                evictionNanos = Math.min(evictionNanos, due);
            }
        });
        for (NodeId node : overdue) {
            Entry<C> known = entries.get(node);
            if (known != null) {
                removeSubtree(node, isRoot() ? RemovalCause.EVICTED : RemovalCause.DETACHED);
                if (!isRoot()) {
                    enqueue(known.memberRecord().asEnded());
                }
            }
        }
    }

    /** Returns the earliest time at which {@link #evictOverdue} may evict a member, or {@link Long#MAX_VALUE}. */
    public long nextEvictionNanos() {
        return missing.isEmpty() ? Long.MAX_VALUE : evictionNanos;
    }

    private void removeSubtree(NodeId top, RemovalCause cause) {
        List<NodeId> all = new ArrayList<>(descendants(top));
        all.add(top);
        for (NodeId node : all) {
            Entry<C> entry = entries.get(node);
            if (entry != null) {
                removeMember(entry, entry.memberRecord(), cause);
                withdrawQueuedRecord(node);
            }
        }
    }

    /**
     * Withdraws the queued record of a removed member. If that record reported a change of parent, it is replaced by
     * one that ends the attachment, so that ancestors do not keep the member at its previous position.
     */
    private void withdrawQueuedRecord(NodeId node) {
        C queued = reportQueue.remove(node);
        if (queued != null && queued.number() > 1) {
            reportQueue.put(node, queued.asEnded());
        }
    }

    private void removeMember(Entry<C> entry, C last, RemovalCause cause) {
        NodeId node = last.node();
        entries.remove(node);
        unlinkFromParent(entry);
        addToBranchSize(entry.via(), -1);
        missing.remove(node);
        memberRemoved(last, cause);
    }

    // ---- Reports to the parent

    private void moveToEndOfQueue(NodeId node) {
        C queued = reportQueue.remove(node);
        if (queued != null) {
            reportQueue.put(node, queued);
        }
    }

    private void enqueue(C memberRecord) {
        NodeId node = memberRecord.node();
        C queued = reportQueue.get(node);
        if (queued != null && queued.number() > memberRecord.number()) {
            return;
        }
        if (queued != null && queued.number() < memberRecord.number()) {
            // Move the record to the end of the queue, behind the record of its new parent.
            reportQueue.remove(node);
        }
        reportQueue.put(node, memberRecord);
    }

    /**
     * Schedules a report of the whole subtree, for example for a new parent. Queued records of ended attachments are
     * kept, because the root still lists those members. Missing members are omitted, because they will be reported
     * through their new parents.
     */
    public void reportAll() {
        reportQueue.values().removeIf(memberRecord -> memberRecord.parent().isPresent());
        subtreesToReport.clear();
        subtreesToReport.addAll(childrenOf(self));
    }

    /** Whether any records are waiting to be reported to the parent. */
    public boolean hasRecordsToReport() {
        return !reportQueue.isEmpty() || !subtreesToReport.isEmpty();
    }

    /** Discards the records that are waiting to be reported, for a node that has no parent to report to. */
    public void dropRecordsToReport() {
        reportQueue.clear();
        subtreesToReport.clear();
    }

    /** Dequeues at most {@code maxRecords} membership records for a report, ancestors before their descendants. */
    public List<C> takeRecordsToReport(int maxRecords) {
        List<C> taken = new ArrayList<>(Math.min(maxRecords, reportQueue.size() + subtreesToReport.size()));
        while (taken.size() < maxRecords && !subtreesToReport.isEmpty()) {
            NodeId node = subtreesToReport.remove();
            Entry<C> entry = entries.get(node);
            if (entry != null && !missing.containsKey(node)) {
                // If this member also has a record in the report queue, that record stays there and is sent again. The
                // queue may hold an earlier record of an ancestor's move, which makes the parent mark this member as
                // missing. The repeated record then clears the mark.
                taken.add(entry.memberRecord());
                subtreesToReport.addAll(childrenOf(node));
            }
        }
        Iterator<C> waiting = reportQueue.values().iterator();
        while (taken.size() < maxRecords && waiting.hasNext()) {
            taken.add(waiting.next());
            waiting.remove();
        }
        return taken;
    }
}
