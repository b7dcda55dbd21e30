package dev.banyan.overlay.group.membership;

import dev.banyan.tree.config.Names;
import dev.banyan.tree.protocol.NodeId;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The names and paths of a group's actors. A tree builder's path contains the group, the incarnation and the node name, so
 * a {@link NodeId} can be converted to a path and back.
 */
public final class GroupAddress {
    /** The syntax of a cluster or group name; 1 to 64 characters. */
    public static final Pattern NAME = Names.SIMPLE;

    private static final String TREE_BUILDER_PREFIX = "tree";
    private static final String DESCRIBER_PREFIX = "describer";
    private static final String CONTACTS_PREFIX = "contacts";

    private GroupAddress() {}

    /** The name of the tree builder's actor. */
    public static String actorName(String group, NodeId node) {
        return actorName(TREE_BUILDER_PREFIX, group, node);
    }

    /** The name of the describer (the {@code SurveyResponder} actor), which reports this node's position to surveys. */
    public static String describerName(String group, NodeId node) {
        return actorName(DESCRIBER_PREFIX, group, node);
    }

    /** The name of the node is last, because it may contain dots. */
    private static String actorName(String prefix, String group, NodeId node) {
        return prefix + "." + group + "." + node.incarnation() + "." + node.name();
    }

    public static String treeBuilderPath(String system, String group, NodeId node) {
        return path(system, node.address(), actorName(group, node));
    }

    public static String describerPath(String system, String group, NodeId node) {
        return path(system, node.address(), describerName(group, node));
    }

    private static String path(String system, String address, String actorName) {
        return "pekko://" + system + "@" + address + "/user/" + actorName;
    }

    /** The name of the {@link GroupContacts} actor. All nodes use the same name. */
    public static String contactsName(String group) {
        return CONTACTS_PREFIX + "." + group;
    }

    static String contactsPath(String system, String group, String address) {
        return path(system, address, contactsName(group));
    }

    /**
     * Returns the node of a tree builder; empty for any other actor.
     *
     * @param self this node's control address ({@code host:port}), used if {@code ref} is local and so has no address
     */
    public static Optional<NodeId> nodeOf(ActorRef<?> ref, String self) {
        String[] parts = ref.path().name().split("\\.", 4);
        if (parts.length != 4 || !parts[0].equals(TREE_BUILDER_PREFIX)) {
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
