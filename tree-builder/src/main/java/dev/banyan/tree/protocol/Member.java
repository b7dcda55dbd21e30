package dev.banyan.tree.protocol;

import java.util.Optional;

/**
 * A member's description of itself, as advertised to its group.
 *
 * @param slots the fan-out; a member with fan-out 0 is always a leaf. Always 0 if the member cannot be dialled
 * @param dataAddress the {@code host:port} at which the member accepts links
 * @param site absent if the member, or a member that relayed this record, runs a version without sites
 * @param connectivity absent if the member, or a member that relayed this record, runs Banyan 0.2.0 or earlier
 */
public record Member(
        NodeId id, Rank rank, int slots, String dataAddress, Optional<Site> site, Optional<Connectivity> connectivity) {
    private static final Optional<Connectivity> DIRECT = Optional.of(Connectivity.DIRECT);
    private static final Optional<Site> NO_SITE = Optional.of(Site.NONE);

    /** Creates a member with {@link Site#NONE} and {@link Connectivity#DIRECT}. */
    public Member(NodeId id, Rank rank, int slots, String dataAddress) {
        this(id, rank, slots, dataAddress, NO_SITE, DIRECT);
    }

    public Member {
        if (slots < 0) {
            throw new IllegalArgumentException("slots of " + id + " must not be negative: " + slots);
        }
        slots = id.isDialable() ? slots : 0;
    }

    /** Returns a copy with the given site. */
    public Member withSite(Site other) {
        return new Member(id, rank, slots, dataAddress, Optional.of(other), connectivity);
    }

    /** Returns a copy with the given connectivity. */
    public Member withConnectivity(Connectivity other) {
        return new Member(id, rank, slots, dataAddress, site, Optional.of(other));
    }

    /** Returns a copy with the given root preference and number of slots. */
    public Member withPreferenceAndSlots(int preference, int otherSlots) {
        return new Member(id, new Rank(preference, rank.age(), id), otherSlots, dataAddress, site, connectivity);
    }

    /** The connectivity; {@link Connectivity#DIRECT} if it is unknown. */
    public Connectivity connectivityOrDirect() {
        return connectivity.orElse(Connectivity.DIRECT);
    }

    /** See {@link Connectivity#metered}. */
    public boolean isMetered() {
        return connectivityOrDirect().metered();
    }

    /** See {@link Connectivity#isBehindNat}. */
    public boolean isBehindNat() {
        return connectivityOrDirect().isBehindNat();
    }

    /** Whether this member is behind NAT, and a peer in the given site is not on its local network. */
    public boolean isBehindNatFor(Site peer) {
        return isBehindNat() && !siteOrNone().sharesNetworkWith(peer);
    }

    /** The site; {@link Site#NONE} if it is unknown. */
    public Site siteOrNone() {
        return site.orElse(Site.NONE);
    }
}
