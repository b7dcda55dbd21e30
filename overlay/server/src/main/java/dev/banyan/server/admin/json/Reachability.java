package dev.banyan.server.admin.json;

import org.jspecify.annotations.Nullable;

/**
 * The networks from which a member accepts connections.
 *
 * @param kind {@value #NAT} for its local network only, {@value #OUTBOUND} for none, and otherwise {@value #DIRECT}
 * @param publicAddress the IP address of its NAT router; null unless the kind is {@value #NAT}
 * @param metered whether its traffic is metered ({@code banyan.link.metered})
 * @param relay its nearest tree ancestor of kind {@value #DIRECT}, through which it receives from other networks; null if
 *     the member is of that kind itself, has no such ancestor, or the report was made without querying the tree
 */
public record Reachability(
        String kind,
        @Nullable String publicAddress,
        boolean metered,
        @Nullable String relay) {
    public static final String DIRECT = "direct";
    public static final String NAT = "nat";
    public static final String OUTBOUND = "outbound";

    /** Whether members on other networks cannot connect to the member. */
    public boolean needsRelay() {
        return !kind.equals(DIRECT);
    }

    public Reachability withRelay(@Nullable String member) {
        return new Reachability(kind, publicAddress, metered, member);
    }
}
