package dev.banyan.tree.protocol;

import java.util.Optional;

/**
 * What a member tells the group about itself.
 *
 * @param id who it is
 * @param rank how good a root it would be
 * @param slots most children it takes (its fan-out); 0 makes it a leaf for ever. Always 0 if it cannot be dialled
 * @param dataAddress {@code host:port} where its links are accepted
 * @param site absent if the member, or one that relayed this record, runs a version without sites
 */
public record Member(NodeId id, Rank rank, int slots, String dataAddress, Optional<Site> site) {
    private static final Optional<Site> NO_SITE = Optional.of(Site.NONE);

    /** A member without a site label. */
    public Member(NodeId id, Rank rank, int slots, String dataAddress) {
        this(id, rank, slots, dataAddress, NO_SITE);
    }

    public Member {
        if (slots < 0) {
            throw new IllegalArgumentException("slots of " + id + " must not be negative: " + slots);
        }
        slots = id.isDialable() ? slots : 0;
    }

    /** Returns this member in another site. */
    public Member in(Site other) {
        return new Member(id, rank, slots, dataAddress, Optional.of(other));
    }

    /** The site; {@link Site#NONE} if it is unknown. */
    public Site siteOrNone() {
        return site.orElse(Site.NONE);
    }

    /** How long it is in a message, in bytes. */
    public int wireBytes() {
        return WireBytes.RECORD
                + id.wireBytes()
                + rank.wireBytes()
                + WireBytes.of(slots)
                + WireBytes.of(dataAddress)
                + WireBytes.of(site, Site::wireBytes);
    }
}
