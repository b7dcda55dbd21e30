package dev.banyan.tree.attach;

import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Chooses which peers a {@link ParentSearch} probes, and which it excludes. */
final class SearchPeers {
    /** The number of random contacts probed in a look, which is a voluntary search for a better parent. */
    private static final int LOOK_CONTACTS = 6;

    /** The number of random contacts that {@link #outboundCandidates} returns for comparison with the parent. */
    private static final int OUTBOUND_CONTACTS = 2;

    /** The number of random contacts that a node probes while it is short of CPU time. */
    private static final int STARVED_CONTACTS = 2;

    private final AttachParts parts;
    private final AttachContext context;

    SearchPeers(AttachParts parts) {
        this.parts = parts;
        this.context = parts.context;
    }

    /** Returns the peers to probe when this node joins or needs a new parent, best first. */
    List<NodeId> peersToProbe() {
        if (context.starved) {
            return peersWhileStarved();
        }
        int parallelProbes = AttachSettings.PARALLEL_PROBES_MAX;
        LinkedHashSet<NodeId> candidates = new LinkedHashSet<>();
        parts.improvement.promised().ifPresent(candidates::add);
        candidates.addAll(parts.table.nearest(Math.max(1, parallelProbes - 2)));
        Member root = parts.place.root();
        if (root != null) {
            candidates.add(root.id());
        }
        List<NodeId> path = parts.place.pathToParent();
        for (int i = path.size() - 2; i >= 0 && candidates.size() < 2 * parallelProbes; i--) {
            candidates.add(path.get(i));
        }
        parts.rootDuty.rendezvous().ifPresent(candidates::add);
        Member successor = parts.place.successor();
        if (successor != null) {
            candidates.add(successor.id());
        }
        addContacts(candidates);
        return new ArrayList<>(candidates);
    }

    /**
     * Returns the few peers that a node probes while short of CPU time. They include the oldest contacts, because the
     * oldest responsive member becomes the root if the tree has none.
     */
    private List<NodeId> peersWhileStarved() {
        List<NodeId> contacts = new ArrayList<>(parts.rootDuty.contacts());
        contacts.removeIf(this::isExcluded);
        LinkedHashSet<NodeId> candidates = new LinkedHashSet<>();
        contacts.stream().filter(c -> !parts.search.hasProbed(c)).limit(1).forEach(candidates::add);
        oldestResponsive().ifPresent(candidates::add);
        Member root = parts.place.root();
        if (root != null && !parts.search.hasProbed(root.id())) {
            candidates.add(root.id());
        }
        for (int i = 0; i < STARVED_CONTACTS && !contacts.isEmpty(); i++) {
            candidates.add(contacts.remove(context.random.nextInt(contacts.size())));
        }
        return new ArrayList<>(candidates);
    }

    /** Returns the oldest contact that has responded in this search and has not stopped responding. */
    private Optional<NodeId> oldestResponsive() {
        return parts.rootDuty.contacts().stream()
                .filter(contact -> parts.search.hasProbed(contact) && !parts.search.isSilent(contact))
                .findFirst();
    }

    /**
     * Returns the peers that a look probes: those whose cost might be below {@code boundNanos}, and the node that has
     * promised a slot. Some random contacts and the nearest ancestor that is not yet a known candidate are added to
     * discover new candidates. A node that needs an outbound or NAT slot probes the {@link #outboundCandidates}
     * instead.
     */
    List<NodeId> peersForLook(long boundNanos) {
        if (!context.id().isDialable()) {
            return outboundCandidates();
        }
        if (!parts.place.hasLocalParent()) {
            // Behind NAT with a remote parent, also probe the root, which knows all members with this public address.
            LinkedHashSet<NodeId> peers = new LinkedHashSet<>(outboundCandidates());
            Optional.ofNullable(parts.place.root()).ifPresent(root -> peers.add(root.id()));
            return new ArrayList<>(peers);
        }
        LinkedHashSet<NodeId> candidates = new LinkedHashSet<>();
        parts.improvement.promised().ifPresent(candidates::add);
        candidates.addAll(parts.lookCandidates.select(
                boundNanos,
                parts.roster.sizeWithSelf(),
                2 * parts.improvement.intervalNanos(),
                parts.place.root(),
                node -> !isExcluded(node)));
        List<NodeId> contacts = parts.rootDuty.contacts();
        for (int i = 0; i < LOOK_CONTACTS && !contacts.isEmpty(); i++) {
            candidates.add(contacts.get(context.random.nextInt(contacts.size())));
        }
        List<NodeId> path = parts.place.pathToParent();
        for (int i = path.size() - 2; i >= 0; i--) {
            if (parts.table.get(path.get(i)) == null) {
                candidates.add(path.get(i));
                break;
            }
        }
        return new ArrayList<>(candidates);
    }

    /**
     * Adds the oldest contacts, because the oldest responsive member becomes the root if the tree has none, and random ones to
     * discover new candidates.
     */
    private void addContacts(Set<NodeId> candidates) {
        List<NodeId> contacts = parts.rootDuty.contacts();
        int wanted = Math.min(contacts.size(), AttachSettings.PARALLEL_PROBES_MAX / 2);
        contacts.stream().filter(c -> !parts.search.hasProbed(c)).limit(wanted).forEach(candidates::add);
        oldestResponsive().ifPresent(candidates::add);
        for (int i = 0; i < wanted; i++) {
            candidates.add(contacts.get(context.random.nextInt(contacts.size())));
        }
    }

    /** Returns the parent and a few random contacts, to compare their free slots; empty if there is no such contact. */
    private List<NodeId> outboundCandidates() {
        List<NodeId> others = new ArrayList<>(parts.rootDuty.contacts());
        others.removeIf(this::isExcluded);
        List<NodeId> candidates = new ArrayList<>();
        while (candidates.size() < OUTBOUND_CONTACTS && !others.isEmpty()) {
            candidates.add(others.remove(context.random.nextInt(others.size())));
        }
        NodeId parent = parts.place.parent();
        if (parent != null && !candidates.isEmpty()) {
            candidates.add(0, parent);
        }
        return candidates;
    }

    /** Whether a full peer's child is worth a probe: it may cost less than the bound, or be displaceable. */
    boolean isPromising(NodeId parent, ChildHint hint, long boundNanos) {
        CandidateTable.KnownPeer known = parts.table.get(parent);
        if (known == null || known.position == null) {
            return true;
        }
        Displacement.Searcher searcher = new Displacement.Searcher(
                Urgency.MOVE,
                Long.MAX_VALUE,
                parts.roster.sizeWithSelf(),
                parts.children.freeSlotsForOrphans(),
                parts.place);
        return parts.lookCandidates.isPromising(known.position, hint, boundNanos, parts.roster.sizeWithSelf())
                || (searcher.freeSlots() > 0
                        && parts.displacements.mightDisplace(
                                searcher, known, hint, parts.lookCandidates.optimisticRttNanos(hint)));
    }

    /** Whether the node cannot become this node's new parent now. */
    boolean isExcluded(NodeId node) {
        return node.equals(context.id())
                || !node.isDialable()
                || parts.place.hasParent(node)
                || parts.roster.contains(node)
                || parts.children.hasReservation(node);
    }
}
