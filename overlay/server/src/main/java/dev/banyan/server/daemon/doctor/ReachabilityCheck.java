package dev.banyan.server.daemon.doctor;

import dev.banyan.overlay.base.text.NameList;
import dev.banyan.server.admin.json.MemberLine;
import dev.banyan.server.admin.json.Reachability;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reports whether a node is behind NAT, which of its traffic is relayed, and whether any member can act as a relay. */
public final class ReachabilityCheck {
    /** The {@link Finding#check} of findings that even a healthy node may have. That of a missing relay is "relay". */
    public static final String NAME = "reachability";

    private static final int LISTED_PEERS_MAX = 8;

    private ReachabilityCheck() {}

    /**
     * Returns the findings about a node; none if it is directly reachable and reaches its peers.
     *
     * @param members the members of the node's group, with their relays
     * @param unreachablePeers the members that the node could not dial
     */
    public static List<Finding> examine(String node, List<MemberLine> members, List<String> unreachablePeers) {
        List<Finding> findings = new ArrayList<>();
        members.stream()
                .filter(member -> member.name().equals(node))
                .findFirst()
                .flatMap(ReachabilityCheck::describe)
                .ifPresent(text -> findings.add(Finding.warning(NAME, text)));
        if (!unreachablePeers.isEmpty()) {
            findings.add(Finding.warning(
                    NAME,
                    "this node could not connect to " + NameList.abbreviated(unreachablePeers, LISTED_PEERS_MAX)
                            + " in the last hour, so the other end dials or the data is relayed along the tree; for a"
                            + " direct path, allow TCP to banyan.link.port there"));
        }
        if (!members.isEmpty() && members.stream().allMatch(MemberLine::needsRelay)) {
            findings.add(Finding.warning(
                    "relay",
                    "no member that accepts connections from other networks is left, so nothing is relayed between"
                            + " sites behind NAT; check this site's uplink, and that a core node or another public"
                            + " member is running"));
        }
        return findings;
    }

    private static Optional<String> describe(MemberLine self) {
        Reachability own = self.reachability();
        if (own == null || !own.needsRelay()) {
            return Optional.empty();
        }
        boolean isBehindNat = own.kind().equals(Reachability.NAT);
        String state = isBehindNat
                ? "this node is behind NAT, with the public address " + own.publicAddress()
                : "this node only dials out";
        String recipient = isBehindNat && self.site() != null ? "its site " + self.site() : "it";
        return Optional.of(own.relay() == null ? state : state + "; " + recipient + " receives through " + own.relay());
    }
}
