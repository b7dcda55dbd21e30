package dev.banyan.overlay.group.seed.core;

import dev.banyan.overlay.group.membership.core.CoreCluster;
import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The messages between a seed, which can be any node, and a node that seeks a group. Validated on construction. */
public sealed interface SeedMessage {
    /** Maximum length of each list in a message. */
    int LIST_MAX = 64;

    /** The syntax of the names and addresses that a seed stores and repeats: printable ASCII, and short enough that its responses fit a frame. */
    Pattern NAME_OR_ADDRESS = Pattern.compile("[!-~]{1,200}");

    /**
     * Asks for members of a group. A root also announces its tree this way.
     *
     * @param sequence the request's number, which the response repeats
     * @param incarnation the sender's incarnation in that group
     * @param root whether the sender is the root of a tree
     * @param members some members of that tree; empty unless {@code root}
     */
    record Introduce(long sequence, String group, long incarnation, boolean root, List<NodeId> members)
            implements SeedMessage {
        public Introduce {
            requireValidSyntax(group);
            if (incarnation < 0) {
                throw new IllegalArgumentException("negative incarnation " + incarnation);
            }
            members = bounded(members);
            members.forEach(member -> requireValidSyntax(member.name(), member.address()));
        }
    }

    /**
     * Asks whether an edge node would be admitted. The seed responds as to {@link Introduce}, but records nothing. Also
     * serves as a keep-alive, and to test for NAT and for an older release.
     */
    record Check(long sequence) implements SeedMessage {}

    /** Asks the seed to connect to the sender's link port. It names no address: the seed dials the node that the link has authenticated. */
    record DialBack() implements SeedMessage {}

    /**
     * The response to {@link Introduce} or {@link Check}, which lists members of the group.
     *
     * @param members possibly outdated, in no order; empty if the seed knows none, and in response to a check
     * @param cores the core nodes that the seed knows
     * @param observedHost the IP address from which the request came; empty only if the seed is older than 0.3.0
     * @param publicAddress the seed's public address, if the seed is behind NAT
     */
    record Introduction(
            long sequence,
            List<NodeId> members,
            List<CoreCluster.Core> cores,
            Optional<String> observedHost,
            Optional<String> publicAddress)
            implements SeedMessage {
        public Introduction {
            members = bounded(members);
            members.forEach(member -> requireValidSyntax(member.name(), member.address()));
            cores = bounded(cores);
            cores.forEach(core -> requireValidSyntax(core.name(), core.controlAddress(), core.linkAddress()));
        }
    }

    /**
     * Tells a node to repeat its request later.
     *
     * @param millis how long to wait before asking again
     * @param reason why the seed admits no edge nodes now; empty if it is only busy
     */
    record RetryLater(long sequence, long millis, String reason) implements SeedMessage {
        private static final int REASON_CHARS_MAX = 900;

        public RetryLater {
            reason = reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX))
                    .replaceAll("\\p{Cc}", "?");
        }
    }

    /** Whether the node's name and address match {@link #NAME_OR_ADDRESS}, so that a message can contain them. */
    static boolean hasValidSyntax(NodeId node) {
        return NAME_OR_ADDRESS.matcher(node.name()).matches()
                && NAME_OR_ADDRESS.matcher(node.address()).matches();
    }

    private static void requireValidSyntax(String... texts) {
        for (String text : texts) {
            if (!NAME_OR_ADDRESS.matcher(text).matches()) {
                throw new IllegalArgumentException("a name or address must be 1 to 200 printable ASCII characters");
            }
        }
    }

    private static <T> List<T> bounded(List<T> list) {
        if (list.size() > LIST_MAX) {
            throw new IllegalArgumentException(list.size() + " entries; at most " + LIST_MAX + " are allowed");
        }
        return List.copyOf(list);
    }
}
