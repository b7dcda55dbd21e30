package dev.banyan.overlay.node.member;

import dev.banyan.overlay.ClusterView;
import dev.banyan.overlay.Selector;
import dev.banyan.overlay.engine.bulk.disk.DiskPool;
import dev.banyan.overlay.engine.state.Tables;
import dev.banyan.overlay.group.Recipients;
import dev.banyan.overlay.net.security.Revocation;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tracks and stores the <em>lost</em> members, which failed without leaving, so that transfers, deployments and image
 * pushes can report them. The cluster and the member table forget a failed member after about a minute, so the node
 * polls both to record it in time. Thread-safe; only the constructor, {@link #close} and {@link #abandon} block.
 */
public final class UnreachableMembers {
    /** A revoked member is disconnected, and noticed as lost, within this time. */
    private static final Duration REVOCATION_DELAY = Duration.ofMinutes(5);

    private final MemberList members;
    private final boolean selfIsEdge;
    private final DiskPool disk;
    /** Empty without a state directory. */
    private final Optional<LostMembersFile> file;

    private final LostMembers lost;
    private final StoppedMembers stopped;
    /** Limits the queued and running writes to one, which also keeps them in order. */
    private final AtomicBoolean saving = new AtomicBoolean();

    UnreachableMembers(String group, MemberList members, Tables tables, boolean selfIsEdge, NodeServices services) {
        this.stopped = new StoppedMembers(tables, members::names, members::lastLabels);
        this.members = members;
        this.selfIsEdge = selfIsEdge;
        this.disk = services.disk();
        this.file =
                services.stateDirectory().map(directory -> new LostMembersFile(directory, group, services.mainGroup()));
        this.lost = new LostMembers(file.map(LostMembersFile::read).orElse(List.of()), members::lastLabels);
    }

    /**
     * The sorted names of the members that failed in the last 24 hours and are no longer in the group.
     *
     * @param selector omits the members whose last labels are known and do not match; empty for all
     */
    public List<String> names(String selector) {
        List<String> criteria =
                selector.isEmpty() ? List.of() : Selector.parse(selector).restrict(List.of());
        return lost.all().stream()
                .filter(member -> Recipients.maySelect(criteria, member.name(), member.labels()))
                .map(LostMember::name)
                .filter(name -> !members.names().contains(name))
                .toList();
    }

    /**
     * The sorted names of the failed members that {@code recipients} would select, according to the last labels of those members. Includes those that
     * failed since the last poll and the {@link StoppedMembers}, and omits revoked ones, which will not return.
     *
     * @param needsKnownLabels whether to omit the members whose labels are unknown, which otherwise match any label
     */
    List<String> selectedBy(
            List<String> recipients, Function<String, List<Revocation>> revocations, boolean needsKnownLabels) {
        Stream<LostMember> lostSinceLastPoll = members.hasVanished()
                ? members.vanished().stream()
                        .map(node ->
                                new LostMember(node.name(), Instant.now().toString(), members.lastLabels(node.name())))
                : Stream.empty();
        return Stream.of(lost.all().stream(), lostSinceLastPoll, stopped.refresh(Instant.now()).stream())
                .flatMap(Function.identity())
                .filter(member -> !needsKnownLabels || member.labels().isPresent())
                .filter(member -> Recipients.maySelect(recipients, member.name(), member.labels()))
                .filter(member -> !isRevoked(member, revocations.apply(member.name())))
                .map(LostMember::name)
                .distinct()
                .sorted()
                .toList();
    }

    private static boolean isRevoked(LostMember member, List<Revocation> revocations) {
        Instant earliest = Instant.parse(member.since()).minus(REVOCATION_DELAY);
        return revocations.stream()
                .anyMatch(
                        revocation -> !revocation.replaced() && revocation.at().isAfter(earliest));
    }

    /** The members that failed in the last 24 hours, sorted by name. Unlike {@link #names}, includes those that the group still lists. */
    public List<LostMember> all() {
        return lost.all();
    }

    /** Tells the other members that this node is about to stop, and may return soon. Call before it leaves. */
    public void announceStop() {
        stopped.announceOwnStop();
    }

    /** Records failed and returned core nodes. Only for a core node. */
    public void observeCluster(ClusterView cluster) {
        lost.observeCluster(Instant.now(), cluster.members(), members.names());
        save();
    }

    /** Records the failed and returned members that are not in this node's cluster. */
    public void observeTable() {
        var _ = stopped.refresh(Instant.now());
        if (!lost.isEmpty() || members.hasVanished()) {
            lost.observeTable(Instant.now(), outsideCluster(members.vanished()), outsideCluster(members.all()));
        }
        save();
    }

    /** Returns the names of the nodes outside this node's cluster: the edge nodes, or, on an edge node, all nodes. */
    private Set<String> outsideCluster(List<NodeId> nodes) {
        return nodes.stream()
                .filter(member -> selfIsEdge || member.isEdge())
                .map(NodeId::name)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** Writes the list on the disk pool if it has changed. The next observation repeats a write that is skipped or fails. */
    private void save() {
        if (file.isEmpty() || file.get().isUpToDate(lost.all()) || !saving.compareAndSet(false, true)) {
            return;
        }
        boolean accepted = disk.offer(() -> {
            try {
                file.get().write(lost.all());
            } finally {
                saving.set(false);
            }
        });
        if (!accepted) {
            saving.set(false);
        }
    }

    /** Stores the list for the last time. Call before the node closes its links, or all members would seem lost. */
    public void close() {
        file.ifPresent(stored -> {
            observeTable();
            stored.close(lost.all());
        });
    }

    /** Stops storing the list, without a last write. */
    public void abandon() {
        file.ifPresent(LostMembersFile::abandon);
    }
}
