package dev.banyan.overlay.group.membership;

import dev.banyan.tree.actor.TreeBuilder;
import dev.banyan.tree.config.Names;
import dev.banyan.tree.protocol.NodeId;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;

/**
 * The names and paths of a group's actors in the cluster's ActorSystem. The path of a session's actor contains the group, the incarnation and the node name, so
 * a {@link NodeId} can be converted to a path and back.
 */
public final class GroupAddress {
    /** The syntax of a cluster or group name; 1 to 64 characters. */
    public static final Pattern NAME = Names.SIMPLE;

    private static final String SESSION_PREFIX = "tree";

    private static final String CONTACTS_PREFIX = "contacts";

    private GroupAddress() {}

    /** The name of the actor that stands for a node's session in the cluster's list. The node's name may contain dots. */
    public static String sessionName(String group, NodeId node) {
        return SESSION_PREFIX + "." + group + "." + node.incarnation() + "." + node.name();
    }

    /** The key under which Pekko's receptionist lists the sessions of a group. Its type's name is part of the protocol. */
    public static ServiceKey<TreeBuilder.Command> serviceKey(String group) {
        return ServiceKey.create(TreeBuilder.Command.class, "banyan-tree-" + group);
    }

    /** The path of a child of the {@link ClusterGuardian} at a control address. */
    public static String path(String system, String address, String actorName) {
        return "pekko://" + system + "@" + address + "/user/" + actorName;
    }

    /** The name of the {@link GroupContacts} actor. All nodes use the same name. */
    static String contactsName(String group) {
        return CONTACTS_PREFIX + "." + group;
    }

    /**
     * Returns the node of a session's actor; empty for any other actor.
     *
     * @param self this node's control address ({@code host:port}), used if {@code ref} is local and so has no address
     */
    public static Optional<NodeId> nodeOf(ActorRef<?> ref, String self) {
        String[] parts = ref.path().name().split("\\.", 4);
        if (parts.length != 4 || !parts[0].equals(SESSION_PREFIX)) {
            return Optional.empty();
        }
        Address address = ref.path().address();
        String controlAddress = address.hasGlobalScope()
                ? address.getHost().get() + ":" + address.getPort().get()
                : self;
        try {
            return Optional.of(new NodeId(parts[3], Long.parseLong(parts[2]), controlAddress));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
