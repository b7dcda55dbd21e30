package dev.banyan.overlay.group.core;

import dev.banyan.overlay.engine.state.core.Entry;
import dev.banyan.tree.attach.Attachment;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Derives a node's contacts from the cluster's list, the seeds' introductions and the member table.
 *
 * <ul>
 *   <li>Until an edge node is known, the contacts are the cluster's list. Nodes of version 0.3.0 expect its order.
 *   <li>From then on, they are a {@link ContactSample} of the table and the cluster's list.
 *   <li>A node without a position in the tree adds the introduced members. Since they may be dead, it drops them once
 *   it is attached and the table supplies contacts.
 *   <li>The root appends members outside its tree, and polls them to find other roots.
 * </ul>
 */
final class Contacts {
    /** Changes of the table within this time cause one update. */
    static final long DEBOUNCE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** The maximum number of introduced members that a root polls. */
    static final int POLLED_INTRODUCTIONS_MAX = 16;

    /** New core nodes count as recent until the cluster's list has been unchanged for this long. */
    static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final NodeId self;
    private final Attachment attachment;
    private final MemberTable table;
    private final Introductions introductions;

    private @Nullable List<NodeId> clusterMembers;
    /** The cluster's list before its recent changes. */
    private List<NodeId> establishedMembers = List.of();

    private long recentUntilNanos = Long.MIN_VALUE;
    private boolean edgeKnown;
    private boolean seedAnswered;
    private boolean selfIsRoot;
    private List<NodeId> members = List.of();
    /** The last result of {@link #update}: {@link #members}, followed by the members that the root polls. */
    private List<NodeId> published = List.of();

    private long updateDueNanos = TreeProtocol.NEVER;

    Contacts(NodeId self, Attachment attachment, MemberTable table) {
        this.self = self;
        this.attachment = attachment;
        this.table = table;
        this.introductions = new Introductions(self);
        this.edgeKnown = self.isEdge();
    }

    void clusterChanged(List<NodeId> oldestFirst, long nowNanos) {
        if (oldestFirst.equals(clusterMembers)) {
            return;
        }
        if (nowNanos >= recentUntilNanos) {
            establishedMembers = clusterList();
        }
        recentUntilNanos = nowNanos + RECENT_NANOS;
        clusterMembers = List.copyOf(oldestFirst);
    }

    boolean isInClusterList(NodeId member) {
        return clusterList().contains(member);
    }

    /** The other core nodes that have recently appeared in the cluster's list, or are in that list but unknown to the tree. */
    List<NodeId> recentOrUnknownMembers(long nowNanos, Predicate<NodeId> isUnknown) {
        boolean hasRecent = nowNanos < recentUntilNanos;
        Set<NodeId> earlier = new TreeSet<>(hasRecent ? establishedMembers : List.of());
        return clusterList().stream()
                .filter(member -> !member.name().equals(self.name()))
                .filter(member -> (hasRecent && !earlier.contains(member)) || isUnknown.test(member))
                .toList();
    }

    void introduced(List<NodeId> introducedMembers, long nowNanos) {
        seedAnswered = true;
        edgeKnown |= introducedMembers.stream().anyMatch(NodeId::isEdge);
        introductions.add(introducedMembers, nowNanos);
    }

    void entryChanged(Entry entry, boolean alive, long nowNanos) {
        if (!entry.owner().equals(self.name())) {
            tableChanged(table.entryChanged(entry, alive, nowNanos), nowNanos);
        }
    }

    void entryForgotten(Entry entry, long nowNanos) {
        tableChanged(table.entryForgotten(entry), nowNanos);
    }

    private void tableChanged(boolean sampleChanged, long nowNanos) {
        boolean firstEdge = !edgeKnown && table.hasSeenEdge();
        edgeKnown |= firstEdge;
        if (sampleChanged || firstEdge || selfIsRoot) {
            updateSoon(nowNanos);
        }
    }

    void selfChanged(Member ownMember, long nowNanos) {
        if (table.selfChanged(ownMember)) {
            updateSoon(nowNanos);
        }
    }

    void rootChanged(boolean isRoot, long nowNanos) {
        selfIsRoot = isRoot;
        updateSoon(nowNanos);
    }

    void parentChanged(long nowNanos) {
        if (!introductions.isEmpty()) {
            updateSoon(nowNanos);
        }
    }

    private void updateSoon(long nowNanos) {
        if (edgeKnown) {
            updateDueNanos = Math.min(updateDueNanos, nowNanos + DEBOUNCE_NANOS);
        }
    }

    /** Returns the time at which {@link #update} is due. */
    long nextWakeNanos() {
        return selfIsRoot && edgeKnown
                ? Math.min(
                        updateDueNanos,
                        Math.min(
                                introductions.nextExpiryNanos(),
                                table.vanished().nextExpiryNanos()))
                : updateDueNanos;
    }

    /** Returns the new contacts if they have changed. They are never empty, because with no contacts this node would start a new tree. */
    Optional<List<NodeId>> update(long nowNanos) {
        updateDueNanos = TreeProtocol.NEVER;
        List<NodeId> derived = edgeKnown ? sampleContacts() : clusterList();
        Set<NodeId> all = new LinkedHashSet<>(derived);
        if (selfIsRoot && edgeKnown) {
            appendOutsiders(all, nowNanos);
        }
        List<NodeId> next = List.copyOf(all);
        if (derived.isEmpty() || (clusterMembers == null && !seedAnswered)) {
            return Optional.empty();
        }
        members = List.copyOf(derived);
        if (next.equals(published)) {
            return Optional.empty();
        }
        published = next;
        return Optional.of(next);
    }

    private List<NodeId> clusterList() {
        return clusterMembers == null ? List.of() : clusterMembers;
    }

    private List<NodeId> sampleContacts() {
        ContactSample sample = new ContactSample(self);
        table.sampledMembers().forEach(sample::offer);
        List<NodeId> natContacts = table.natContacts();
        if (!selfIsRoot && attachment.isAttached() && !(sample.members().isEmpty() && natContacts.isEmpty())) {
            introductions.clear();
        }
        // Skip core nodes that the table marks as departed: the root notices a failure long before the cluster does,
        // and edge nodes follow the root.
        clusterList().stream().filter(member -> !table.hasDeparted(member)).forEach(sample::offer);
        TreeSet<NodeId> all = new TreeSet<>(ContactSample.BY_AGE);
        all.addAll(sample.contacts());
        all.addAll(natContacts);
        if (!selfIsRoot && !introductions.isEmpty()) {
            // The introduced members get a separate sample, so that dead members in the table cannot displace them.
            ContactSample introduced = new ContactSample(self);
            introductions.latestFirst().forEach(introduced::offer);
            all.addAll(introduced.contacts());
        }
        return List.copyOf(all);
    }

    private void appendOutsiders(Set<NodeId> contacts, long nowNanos) {
        introductions.prune(nowNanos, attachment::hasInSubtree);
        introductions.latestFirst().stream().limit(POLLED_INTRODUCTIONS_MAX).forEach(contacts::add);
        contacts.addAll(table.vanished().members(nowNanos));
    }

    /** The contacts without those that only the root polls. */
    List<NodeId> members() {
        return members;
    }

    /** The number of members that this node knows, of either role and including itself. */
    int groupSize() {
        return Math.max(clusterList().size(), table.size());
    }

    /** The members that a root expects in its tree, including itself. On a root with edge nodes, this reads the whole table. */
    List<NodeId> expectedMembers() {
        if (!edgeKnown || !selfIsRoot) {
            return clusterList();
        }
        Set<NodeId> expected = new LinkedHashSet<>(clusterList());
        expected.add(self);
        expected.addAll(table.others());
        if (expected.size() == 1) {
            // Otherwise a root that has met nobody yet would expect only itself, and report a transfer as complete.
            expected.addAll(introductions.latestFirst());
        }
        return List.copyOf(expected);
    }
}
