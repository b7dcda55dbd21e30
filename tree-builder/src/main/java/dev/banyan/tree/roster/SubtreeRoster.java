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
 * The members below one node, from membership records that travel up in reports. Every node knows its subtree, the root knows the tree. The larger
 * number wins, so it does not matter whether the old or the new parent reports first.
 *
 * <ul>
 *   <li>A member under a new parent reports its whole subtree anew. Whoever was below it before and is not named again is missing: the word
 *       that it left may have been lost with a link.
 *   <li>A missing member is kept for the grace, then struck. The grace of those who are to be named again counts from the last that was.
 *   <li>At the root a member that lost its way there is missing too; a dead process and a member that left are struck at once. Elsewhere a
 *       detached subtree is forgotten at once, since its new line will report it.
 *   <li>A line is believed only about members whose parent it reports as well. The word of a line that the parent has left is late, and in a
 *       cycle of parents a child speaks of those above it; nobody would ever take either back.
 * </ul>
 *
 * <p>Not thread-safe. Hashed, since whole subtrees come and go with a move; in the order in which they came, which is the same in every run.
 *
 * @param <C> the membership records of these reports
 */
public abstract class SubtreeRoster<C extends RosterRecord<C>> {
    /** Why a member is here no longer. */
    protected enum Loss {
        /** At the root: it will not come back in this life. */
        GONE,
        /** At the root: it was missing for longer than the grace. */
        STRUCK,
        /** It is no longer below this node, as far as that is known. */
        DETACHED
    }

    private record Entry<C>(C memberRecord, NodeId parent, NodeId via) {}

    /** Members that are missing for the same reason. */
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
    private final LinkedHashMap<NodeId, LinkedHashSet<NodeId>> byParent = new LinkedHashMap<>();
    private final LinkedHashMap<NodeId, Integer> sizeVia = new LinkedHashMap<>();
    private final LinkedHashMap<NodeId, Absence> missing = new LinkedHashMap<>();
    /** For the parent, those above before those below them. */
    private final LinkedHashMap<NodeId, C> news = new LinkedHashMap<>();
    /** Members that a new parent has yet to hear of, with all below them, before the news. */
    private final ArrayDeque<NodeId> untold = new ArrayDeque<>();
    /** Nobody is overdue before. */
    private long strikeNanos = Long.MAX_VALUE;

    /**
     * @param self this node
     * @param limit most members; positive
     * @param grace how long a missing member is kept; positive
     */
    protected SubtreeRoster(NodeId self, int limit, Duration grace) {
        this.self = self;
        this.limit = limit;
        this.graceNanos = grace.toNanos();
    }

    /** The time of the input at hand. */
    protected abstract long nowNanos();

    /** How long a missing member is kept, in nanoseconds. */
    protected long graceNanos() {
        return graceNanos;
    }

    /** Whether this node is the root. */
    protected abstract boolean isRoot();

    /**
     * A member has come, or has moved.
     *
     * @param before what was known of it; null if it is new here
     */
    protected abstract void attached(C now, @Nullable C before);

    /**
     * Called when a member is removed from the roster.
     *
     * @param last what was known of the member; if it is gone, the word of that
     */
    protected abstract void forgotten(C last, Loss loss);

    /** There is no room for a member. */
    protected abstract void refused(C memberRecord);

    /** Whether the member is below this node. */
    public boolean contains(NodeId node) {
        return entries.containsKey(node);
    }

    /** Members below this node. */
    public int size() {
        return entries.size();
    }

    /** Members that a child reports, itself included. */
    public int size(NodeId child) {
        return sizeVia.getOrDefault(child, 1);
    }

    /** What is known of a member. */
    public Optional<C> memberRecord(NodeId node) {
        return Optional.ofNullable(entries.get(node)).map(Entry::memberRecord);
    }

    /** The parent of a member; null for others. */
    public @Nullable NodeId parentOf(NodeId node) {
        Entry<C> entry = entries.get(node);
        return entry == null ? null : entry.parent();
    }

    /** The child that reports a member; null for others. */
    public @Nullable NodeId via(NodeId node) {
        Entry<C> entry = entries.get(node);
        return entry == null ? null : entry.via();
    }

    /** What is known of all members, in the order in which they came. */
    public List<C> memberRecords() {
        List<C> all = new ArrayList<>(entries.size());
        entries.values().forEach(entry -> all.add(entry.memberRecord()));
        return all;
    }

    /** Somebody has no way here, as far as is known, and may come back. */
    public boolean isAnybodyMissing() {
        return !missing.isEmpty();
    }

    /** Counts the missing members and those below them, in time proportional to the result. */
    public int missingCount() {
        LinkedHashSet<NodeId> counted = new LinkedHashSet<>();
        Deque<NodeId> open = new ArrayDeque<>(missing.keySet());
        while (!open.isEmpty()) {
            NodeId node = open.remove();
            if (counted.add(node)) {
                open.addAll(childrenOf(node));
            }
        }
        return counted.size();
    }

    /** The missing; those below them are missing with them. */
    protected Collection<NodeId> missing() {
        return missing.keySet();
    }

    /** Whether the member, or one above it, is missing. */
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

    /** All below a member, nearer ones first; facts of different times may form a cycle. */
    protected Collection<NodeId> below(NodeId top) {
        Collection<NodeId> children = childrenOf(top);
        if (children.isEmpty()) {
            return children;
        }
        LinkedHashSet<NodeId> below = new LinkedHashSet<>();
        Deque<NodeId> open = new ArrayDeque<>(children);
        while (!open.isEmpty()) {
            NodeId node = open.poll();
            if (!node.equals(top) && below.add(node)) {
                open.addAll(childrenOf(node));
            }
        }
        return below;
    }

    private Collection<NodeId> childrenOf(NodeId parent) {
        LinkedHashSet<NodeId> children = byParent.get(parent);
        return children == null ? List.of() : children;
    }

    /**
     * Applies the membership records of one report.
     *
     * @param via the child that sent it
     */
    public void apply(NodeId via, List<C> memberRecords) {
        boolean isNews = false;
        LinkedHashMap<NodeId, List<C>> byTold = new LinkedHashMap<>();
        for (C memberRecord : memberRecords) {
            isNews |= !isKnown(via, memberRecord);
            memberRecord
                    .parent()
                    .ifPresent(parent -> byTold.computeIfAbsent(parent, p -> new ArrayList<>())
                            .add(memberRecord));
        }
        memberRecords.forEach(this::missSubtree);
        for (C memberRecord : memberRecords) {
            if (memberRecord.parent().isEmpty()) {
                ended(via, memberRecord);
            }
        }
        Deque<NodeId> onTheLine = new ArrayDeque<>();
        onTheLine.add(self);
        byTold.keySet().stream().filter(parent -> isOnLine(via, parent)).forEach(onTheLine::add);
        while (!onTheLine.isEmpty()) {
            List<C> below = byTold.remove(onTheLine.poll());
            for (C memberRecord : below == null ? List.<C>of() : below) {
                // With one that is news all are passed on: somebody above may miss the others because of it.
                if (attach(via, memberRecord, isNews)) {
                    onTheLine.add(memberRecord.node());
                }
            }
        }
    }

    private boolean isOnLine(NodeId via, NodeId node) {
        Entry<C> known = entries.get(node);
        return known != null && known.via().equals(via) && !missing.containsKey(node);
    }

    private boolean isKnown(NodeId via, C memberRecord) {
        Entry<C> known = entries.get(memberRecord.node());
        return known != null && known.memberRecord().equals(memberRecord) && isOnLine(via, memberRecord.node());
    }

    private void missSubtree(C memberRecord) {
        NodeId node = memberRecord.node();
        Entry<C> known = entries.get(node);
        boolean isNews =
                known == null || memberRecord.number() > known.memberRecord().number();
        if (!node.equals(self) && memberRecord.parent().isPresent() && isNews) {
            Absence absence = new Absence(nowNanos());
            below(node).forEach(member -> miss(member, absence));
        }
    }

    private void miss(NodeId node, Absence absence) {
        missing.putIfAbsent(node, absence);
        strikeNanos = Math.min(strikeNanos, absence.sinceNanos + graceNanos());
    }

    /** Of a link that another line reports since, only that line knows the end. */
    private void ended(NodeId via, C memberRecord) {
        NodeId node = memberRecord.node();
        Entry<C> known = entries.get(node);
        if (known == null) {
            if (!isRoot() && !node.equals(self)) {
                // It was forgotten with a subtree that was cut off; the root may count it still.
                tell(memberRecord);
            }
            return;
        }
        long number = known.memberRecord().number();
        boolean isOfThisLine = known.via().equals(via) || missing.containsKey(node);
        if (memberRecord.number() < number || (memberRecord.number() == number && !isOfThisLine)) {
            return;
        }
        if (!isRoot()) {
            forgetSubtree(node, Loss.DETACHED);
            tell(memberRecord);
        } else if (memberRecord.gone()) {
            List.copyOf(childrenOf(node)).forEach(child -> miss(child, new Absence(nowNanos())));
            forget(known, memberRecord, Loss.GONE);
        } else {
            miss(node, new Absence(nowNanos()));
        }
    }

    /** @return whether the member is now known to be where the membership record says, by that line */
    private boolean attach(NodeId via, C memberRecord, boolean passOn) {
        NodeId node = memberRecord.node();
        NodeId parent = memberRecord.parent().orElseThrow();
        // Who is a child of this node is said by nobody else.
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
            // A queued record would reach the parent before the move that makes the parent expect it.
            requeue(node);
        }
        if (passOn) {
            tell(memberRecord);
        }
        attached(memberRecord, known == null ? null : known.memberRecord());
        return true;
    }

    private void put(Entry<C> now, @Nullable Entry<C> known) {
        NodeId node = now.memberRecord().node();
        entries.put(node, now);
        if (known == null || !known.parent().equals(now.parent())) {
            if (known != null) {
                leaveParent(known);
            }
            byParent.computeIfAbsent(now.parent(), p -> new LinkedHashSet<>()).add(node);
        }
        if (known != null) {
            count(known.via(), -1);
        }
        count(now.via(), 1);
    }

    private void leaveParent(Entry<C> entry) {
        LinkedHashSet<NodeId> siblings = byParent.get(entry.parent());
        if (siblings != null && siblings.remove(entry.memberRecord().node()) && siblings.isEmpty()) {
            byParent.remove(entry.parent());
        }
    }

    private void count(NodeId via, int change) {
        sizeVia.merge(via, change, (before, more) -> before + more == 0 ? null : before + more);
    }

    /** Strikes who has been missing for longer than the grace. */
    public void strikeOverdue() {
        if (nowNanos() < strikeNanos) {
            return;
        }
        List<NodeId> overdue = new ArrayList<>();
        strikeNanos = Long.MAX_VALUE;
        missing.forEach((node, absence) -> {
            long due = absence.sinceNanos + graceNanos();
            if (nowNanos() >= due) {
                overdue.add(node);
            } else {
                strikeNanos = Math.min(strikeNanos, due);
            }
        });
        for (NodeId node : overdue) {
            Entry<C> known = entries.get(node);
            if (known != null) {
                forgetSubtree(node, isRoot() ? Loss.STRUCK : Loss.DETACHED);
                if (!isRoot()) {
                    tell(known.memberRecord().ended());
                }
            }
        }
    }

    /** When {@link #strikeOverdue} may have something to do; {@link Long#MAX_VALUE}: never. */
    public long nextStrikeNanos() {
        return missing.isEmpty() ? Long.MAX_VALUE : strikeNanos;
    }

    private void forgetSubtree(NodeId top, Loss loss) {
        List<NodeId> all = new ArrayList<>(below(top));
        all.add(top);
        for (NodeId node : all) {
            Entry<C> entry = entries.get(node);
            if (entry != null) {
                forget(entry, entry.memberRecord(), loss);
                unsay(node);
            }
        }
    }

    /** Who is above must not go on counting a member where it was before a move of which nothing was said. */
    private void unsay(NodeId node) {
        C unsaid = news.remove(node);
        if (unsaid != null && unsaid.number() > 1) {
            news.put(node, unsaid.ended());
        }
    }

    private void forget(Entry<C> entry, C last, Loss loss) {
        NodeId node = last.node();
        entries.remove(node);
        leaveParent(entry);
        count(entry.via(), -1);
        missing.remove(node);
        forgotten(last, loss);
    }

    // ---- for the parent

    private void requeue(NodeId node) {
        C unsaid = news.remove(node);
        if (unsaid != null) {
            news.put(node, unsaid);
        }
    }

    private void tell(C memberRecord) {
        NodeId node = memberRecord.node();
        C unsaid = news.get(node);
        if (unsaid != null && unsaid.number() > memberRecord.number()) {
            return;
        }
        if (unsaid != null && unsaid.number() < memberRecord.number()) {
            // Behind its new parent.
            news.remove(node);
        }
        news.put(node, memberRecord);
    }

    /**
     * Everything is news to a new parent; so is what ended while there was none, since the root still counts those. Who is missing will be
     * reported by its new line.
     */
    public void reportAllAnew() {
        news.values().removeIf(memberRecord -> memberRecord.parent().isPresent());
        untold.clear();
        untold.addAll(childrenOf(self));
    }

    /** Whether there is something to tell the parent. */
    public boolean hasNews() {
        return !news.isEmpty() || !untold.isEmpty();
    }

    /** There is nobody to tell. */
    public void dropNews() {
        news.clear();
        untold.clear();
    }

    /** Takes at most that many membership records out for a report; those above come before those below them. */
    public List<C> takeNews(int most) {
        List<C> taken = new ArrayList<>(Math.min(most, news.size() + untold.size()));
        while (taken.size() < most && !untold.isEmpty()) {
            NodeId node = untold.remove();
            Entry<C> entry = entries.get(node);
            if (entry != null && !missing.containsKey(node)) {
                // Its news stays queued: it may have to follow a move that this full report has missed.
                taken.add(entry.memberRecord());
                untold.addAll(childrenOf(node));
            }
        }
        Iterator<C> waiting = news.values().iterator();
        while (taken.size() < most && waiting.hasNext()) {
            taken.add(waiting.next());
            waiting.remove();
        }
        return taken;
    }
}
