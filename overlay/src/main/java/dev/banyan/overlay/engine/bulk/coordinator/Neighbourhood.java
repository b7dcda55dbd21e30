package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.util.Collections;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tracks this node's neighbours in the group's tree, and sends messages to them. */
final class Neighbourhood {
    final NodeId self;

    Site site = Site.NONE;

    boolean isCpuStarved;

    private final TreeMap<NodeId, LinkRole> roles = new TreeMap<>();
    private final Consumer<CoordinatorEffect> effects;

    Neighbourhood(NodeId self, Consumer<CoordinatorEffect> effects) {
        this.self = self;
        this.effects = effects;
    }

    void add(NodeId peer, LinkRole role) {
        roles.put(peer, role);
    }

    /** Removes a peer, and returns whether it was a neighbour. */
    boolean remove(NodeId peer) {
        return roles.remove(peer) != null;
    }

    @Nullable
    LinkRole role(NodeId peer) {
        return roles.get(peer);
    }

    Set<NodeId> peers() {
        return Collections.unmodifiableSet(roles.keySet());
    }

    Stream<NodeId> children() {
        return roles.keySet().stream().filter(peer -> roles.get(peer) == LinkRole.CHILD);
    }

    void send(NodeId peer, TransferMessage message) {
        effects.accept(new CoordinatorEffect.SendMessage(peer, message));
    }

    boolean hasParent() {
        return roles.containsValue(LinkRole.PARENT);
    }

    /** Sends the message to all neighbours except {@code sender}, from which the message came. */
    void flood(TransferMessage message, @Nullable NodeId sender) {
        for (NodeId peer : roles.keySet()) {
            if (!peer.equals(sender)) {
                send(peer, message);
            }
        }
    }

    /** Sends the message to this node's parent, if any. A node that changes parents briefly has two, and sends to both. */
    void sendToParent(TransferMessage message) {
        roles.forEach((peer, role) -> {
            if (role == LinkRole.PARENT) {
                send(peer, message);
            }
        });
    }
}
