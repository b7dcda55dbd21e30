package dev.banyan.tree.member;

import dev.banyan.tree.narada.MeshMessage;
import dev.banyan.tree.nice.NiceMessage;
import dev.banyan.tree.planned.PlanMessage;
import dev.banyan.tree.protocol.TreeMessage;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The tree builders that {@code banyan.tree.protocol} can select. All members of a group must use the same one. */
public enum BuilderProtocol {
    /** Arranges the members in layers of clusters. Suits groups of any size. */
    NICE(NiceMessage.class),
    /** Maintains a mesh over all members. Suits groups of at most a few hundred members. */
    NARADA(MeshMessage.class),
    /**
     * The oldest member plans the tree from coordinates. Suits groups of up to {@code planned.member-limit} members.
     */
    PLANNED(PlanMessage.class);

    private final Class<? extends TreeMessage> messageType;

    BuilderProtocol(Class<? extends TreeMessage> messageType) {
        this.messageType = messageType;
    }

    /** Returns the protocol with the given setting name, if there is one. */
    public static Optional<BuilderProtocol> named(String name) {
        return Arrays.stream(values())
                .filter(protocol -> protocol.settingName().equals(name))
                .findFirst();
    }

    /** Returns the setting names of all protocols. */
    public static List<String> names() {
        return Arrays.stream(values()).map(BuilderProtocol::settingName).toList();
    }

    /** Returns the protocol that a message belongs to; empty if it is not a builder's message. */
    public static Optional<BuilderProtocol> of(TreeMessage message) {
        return Arrays.stream(values())
                .filter(protocol -> protocol.ownsMessage(message))
                .findFirst();
    }

    /** Whether the message belongs to this protocol. */
    public boolean ownsMessage(TreeMessage message) {
        return messageType.isInstance(message);
    }

    /** Returns the name used in settings and options, such as {@code nice}. */
    public String settingName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
