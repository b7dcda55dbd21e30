package dev.banyan.overlay.group.membership;

import dev.banyan.tree.protocol.WireVersions;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.cluster.Member;

/** The roles by which the members of the cluster state their node names, protocol versions and link addresses. */
public final class MemberRoles {
    private static final String NAME = "name:";
    private static final String PROTOCOL = "protocol:";
    private static final String LINK = "link:";

    private MemberRoles() {}

    /** Returns the roles of a node whose link port is at {@code linkAddress}, as {@code host:port}. */
    public static List<String> of(String nodeName, String linkAddress) {
        return List.of(NAME + nodeName, PROTOCOL + WireVersions.OWN.newest(), LINK + linkAddress);
    }

    static String nameOf(Member member) {
        return valueOf(member, NAME).orElse("?");
    }

    /** The member's newest protocol version; 0 if it states none. */
    static int protocolOf(Member member) {
        return valueOf(member, PROTOCOL)
                .filter(number -> number.matches("[0-9]{1,9}"))
                .map(Integer::valueOf)
                .orElse(0);
    }

    static Optional<String> linkAddressOf(Member member) {
        return valueOf(member, LINK);
    }

    private static Optional<String> valueOf(Member member, String prefix) {
        return member.getRoles().stream()
                .filter(role -> role.startsWith(prefix))
                .findFirst()
                .map(role -> role.substring(prefix.length()));
    }
}
