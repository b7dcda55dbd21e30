package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The view of a coordinator that knows only its tree neighbours. */
public final class NeighboursOnly implements GroupView {
    final List<NodeId> recent = new ArrayList<>();
    Presence presence = Presence.JOINING;

    @Override
    public int disconnectedDescendantCount() {
        return 0;
    }

    @Override
    public Presence presenceOf(NodeId member) {
        return presence;
    }

    @Override
    public List<NodeId> possiblyDetachedMembers() {
        return recent;
    }

    @Override
    public Optional<NodeId> childTowards(NodeId member) {
        return Optional.empty();
    }

    @Override
    public Optional<Site> siteOf(NodeId member) {
        return Optional.empty();
    }
}
