package dev.banyan.tree.attach;

import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Chooses the peers that a {@link ParentSearch} probes and excludes. */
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
        int width = AttachSettings.PARALLEL_PROBES_MAX;
        LinkedHashSet<NodeId> sources = new LinkedHashSet<>();
        parts.improvement.promised().ifPresent(sources::add);
        sources.addAll(parts.table.nearest(Math.max(1, width - 2)));
        Member root = parts.place.root();
        if (root != null) {
            sources.add(root.id());
        }
        List<NodeId> path = parts.place.pathToParent();
        for (int i = path.size() - 2; i >= 0 && sources.size() < 2 * width; i--) {
            sources.add(path.get(i));
        }
        parts.rootDuty.rendezvous().ifPresent(sources::add);
        Member successor = parts.place.successor();
        if (successor != null) {
            sources.add(successor.id());
        }
        addContacts(sources);
        return new ArrayList<>(sources);
    }

    /**
     * Returns the few peers that a node probes while short of CPU time. They include the oldest contacts, because the
     * oldest responsive member becomes the root if the tree has none.
     */
    private List<NodeId> peersWhileStarved() {
        List<NodeId> contacts = new ArrayList<>(parts.rootDuty.contacts());
        contacts.removeIf(this::isExcluded);
        LinkedHashSet<NodeId> sources = new LinkedHashSet<>();
        contacts.stream().filter(c -> !parts.search.hasProbed(c)).limit(1).forEach(sources::add);
        oldestResponsive().ifPresent(sources::add);
        Member root = parts.place.root();
        if (root != null && !parts.search.hasProbed(root.id())) {
            sources.add(root.id());
        }
        for (int i = 0; i < STARVED_CONTACTS && !contacts.isEmpty(); i++) {
            sources.add(contacts.remove(context.random.nextInt(contacts.size())));
        }
        return new ArrayList<>(sources);
    }

    /** Returns the oldest contact that has responded in this search. */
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
        LinkedHashSet<NodeId> prospects = new LinkedHashSet<>();
        parts.improvement.promised().ifPresent(prospects::add);
        prospects.addAll(parts.lookCandidates.select(
                boundNanos,
                parts.roster.sizeWithSelf(),
                2 * parts.improvement.intervalNanos(),
                parts.place.root(),
                node -> !isExcluded(node)));
        List<NodeId> contacts = parts.rootDuty.contacts();
        for (int i = 0; i < LOOK_CONTACTS && !contacts.isEmpty(); i++) {
            prospects.add(contacts.get(context.random.nextInt(contacts.size())));
        }
        List<NodeId> path = parts.place.pathToParent();
        for (int i = path.size() - 2; i >= 0; i--) {
            if (parts.table.get(path.get(i)) == null) {
                prospects.add(path.get(i));
                break;
            }
        }
        return new ArrayList<>(prospects);
    }

    /**
     * Adds the oldest contacts, because the oldest responsive member becomes the root if the tree has none, and random ones to
     * discover new candidates.
     */
    private void addContacts(Set<NodeId> sources) {
        List<NodeId> contacts = parts.rootDuty.contacts();
        int wanted = Math.min(contacts.size(), AttachSettings.PARALLEL_PROBES_MAX / 2);
        contacts.stream().filter(c -> !parts.search.hasProbed(c)).limit(wanted).forEach(sources::add);
        oldestResponsive().ifPresent(sources::add);
        for (int i = 0; i < wanted; i++) {
            sources.add(contacts.get(context.random.nextInt(contacts.size())));
        }
    }

    /** Returns the parent and a few random contacts, to compare their free slots; empty if there is no such contact. */
    private List<NodeId> outboundCandidates() {
        List<NodeId> others = new ArrayList<>(parts.rootDuty.contacts());
        others.removeIf(this::isExcluded);
        List<NodeId> prospects = new ArrayList<>();
        while (prospects.size() < OUTBOUND_CONTACTS && !others.isEmpty()) {
            prospects.add(others.remove(context.random.nextInt(others.size())));
        }
        NodeId parent = parts.place.parent();
        if (parent != null && !prospects.isEmpty()) {
            prospects.add(0, parent);
        }
        return prospects;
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
                parts.children.freeOrphanSlots(),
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
