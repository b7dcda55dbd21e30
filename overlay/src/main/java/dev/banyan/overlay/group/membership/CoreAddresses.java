package dev.banyan.overlay.group.membership;

import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.tree.protocol.NodeId;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;

/**
 * The link addresses that core nodes state in their {@link MemberRoles}. An address is kept when either node is downed,
 * because the groups continue meanwhile. Thread-safe.
 */
public final class CoreAddresses {
    private static final int NODES_MAX = 4096;

    private record Key(String name, String controlAddress) {}

    private final Map<Key, Optional<String>> linkAddresses = new BoundedMap<>(NODES_MAX);

    synchronized void onEvent(ClusterEvent.MemberEvent event) {
        Member member = event.member();
        Key key = new Key(MemberRoles.nameOf(member), ClusterMembers.hostPort(member.address()));
        if (!(event instanceof ClusterEvent.MemberRemoved removed)) {
            linkAddresses.put(key, MemberRoles.linkAddressOf(member));
        } else if (removed.previousStatus().equals(MemberStatus.exiting())) {
            linkAddresses.remove(key);
        }
    }

    /** Returns {@code host:port} of a core node's link port, if it is known. */
    public synchronized Optional<String> linkAddressOf(NodeId core) {
        return linkAddresses.getOrDefault(new Key(core.name(), core.address()), Optional.empty());
    }

    /** Whether the node has been a member of the cluster without stating a link address. */
    public synchronized boolean statesNoLinkAddress(NodeId core) {
        return Optional.empty().equals(linkAddresses.get(new Key(core.name(), core.address())));
    }
}
