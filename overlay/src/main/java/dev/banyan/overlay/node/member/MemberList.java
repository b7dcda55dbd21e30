package dev.banyan.overlay.node.member;

import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.engine.state.Tables;
import dev.banyan.overlay.engine.state.core.Value;
import dev.banyan.overlay.group.LabelText;
import dev.banyan.overlay.group.core.MemberEntry;
import dev.banyan.overlay.group.core.SiteSettings;
import dev.banyan.tree.protocol.Connectivity;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The members of a group: the live entries of the replicated member table and, on a core node, the nodes of its Pekko cluster. Neither source is complete.
 * The entry of a new member takes time to arrive, and the cluster omits a node as soon as any other node fails to reach it, even if the tree still reaches it.
 * The list is rebuilt when it is read after a change. Thread-safe.
 */
final class MemberList {
    private record Snapshot(
            long revision, List<NodeId> cluster, List<NodeId> members, Set<String> names, List<NodeId> vanished) {}

    private final Tables tables;
    private final LongSupplier revision;
    private final Supplier<List<NodeId>> cluster;
    private volatile @Nullable Snapshot snapshot;

    /** @param cluster the core nodes of the group according to the cluster, or this node alone if it is an edge node */
    MemberList(Tables tables, Supplier<List<NodeId>> cluster) {
        this.tables = tables;
        this.revision = tables.revisionOf(MemberEntry.TABLE);
        this.cluster = cluster;
    }

    /** The members, including this node, sorted by name. */
    List<NodeId> all() {
        return current().members();
    }

    /** The names of {@link #all}, in the same order. */
    Set<String> names() {
        return current().names();
    }

    /**
     * The members that failed or were cut off in the last {@code banyan.state.grace}, sorted by name. Excludes those
     * that left gracefully.
     */
    List<NodeId> vanished() {
        return current().vanished();
    }

    /** Whether any member has {@link #vanished}. Does not build the list, which is costly in a large group. */
    boolean hasVanished() {
        AtomicBoolean found = new AtomicBoolean();
        tables.forEach(MemberEntry.TABLE, (_, alive) -> {
            if (!alive) {
                found.set(true);
            }
        });
        return found.get();
    }

    /** Each member's Banyan version, by name. Omits a member whose newest incarnation has no table entry. */
    Map<String, String> versions() {
        Map<NodeId, String> versionsById = new HashMap<>();
        tables.forEach(
                MemberEntry.TABLE,
                (entry, _) -> entry.value()
                        .flatMap(value -> MemberEntry.decode(entry.owner(), value))
                        .ifPresent(member -> versionsById.put(member.id(), member.buildVersion())));
        Map<String, String> versions = new HashMap<>();
        // all() is sorted, so the newest incarnation wins if the cluster lists two with the same name.
        all().forEach(member -> versions.compute(member.name(), (_, _) -> versionsById.get(member)));
        return versions;
    }

    /** The labels of a member that is in the group or has {@link #vanished}; empty if they have not arrived. */
    Optional<Map<String, String>> lastLabels(String member) {
        return tables.reservedTable(SiteSettings.TABLE, TopicCodec.text())
                .get(member)
                .map(entry -> LabelText.decode(entry.value()));
    }

    /** The link address of the given incarnation of a member, according to the member table. */
    Optional<String> linkAddressOf(NodeId member) {
        return entryOf(member).map(MemberEntry::linkAddress);
    }

    /** How the given incarnation of a member is connected; {@link Connectivity#DIRECT} if its entry does not say. */
    Connectivity connectivityOf(NodeId member) {
        return entryOf(member).map(MemberEntry::connectivity).orElse(Connectivity.DIRECT);
    }

    private Optional<MemberEntry> entryOf(NodeId member) {
        return tables.reservedTable(MemberEntry.TABLE, TopicCodec.bytes())
                .get(member.name())
                .flatMap(entry -> MemberEntry.decode(member.name(), new Value(entry.value())))
                .filter(entry -> entry.id().equals(member));
    }

    private Snapshot current() {
        // Read the revision before the table, so that a concurrent change causes another rebuild.
        long currentRevision = revision.getAsLong();
        List<NodeId> clusterMembers = cluster.get();
        Snapshot last = snapshot;
        if (last == null
                || last.revision() != currentRevision
                || !last.cluster().equals(clusterMembers)) {
            last = build(currentRevision, clusterMembers);
            snapshot = last;
        }
        return last;
    }

    private Snapshot build(long currentRevision, List<NodeId> clusterMembers) {
        boolean selfIsEdge = clusterMembers.stream().anyMatch(NodeId::isEdge);
        Map<String, NodeId> tableMembers = new TreeMap<>();
        List<NodeId> vanished = new ArrayList<>();
        tables.forEach(
                MemberEntry.TABLE,
                (entry, alive) -> MemberEntry.idOf(entry).ifPresent(member -> {
                    if (alive) {
                        tableMembers.put(member.name(), member);
                    } else {
                        vanished.add(member);
                    }
                }));
        List<NodeId> members = new ArrayList<>();
        for (NodeId member : clusterMembers) {
            // The cluster keeps listing a core node for a while after it has been restarted as an edge node.
            NodeId sameName = tableMembers.get(member.name());
            if (selfIsEdge || sameName == null || !sameName.isEdge() || sameName.incarnation() < member.incarnation()) {
                tableMembers.remove(member.name());
                members.add(member);
            }
        }
        members.addAll(tableMembers.values());
        Collections.sort(members);
        Set<String> names = new LinkedHashSet<>();
        members.forEach(member -> names.add(member.name()));
        return new Snapshot(
                currentRevision,
                clusterMembers,
                List.copyOf(members),
                Collections.unmodifiableSet(names),
                List.copyOf(vanished));
    }
}
