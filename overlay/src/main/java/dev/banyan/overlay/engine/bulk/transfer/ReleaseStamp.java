package dev.banyan.overlay.engine.bulk.transfer;

import java.util.Comparator;

/**
 * The position of a transfer in the total order of all transfers of one file or directory name.
 *
 * @param millis the send time according to the sender's clock; 0 if it is unknown
 * @param transfer the text form of the transfer's ID, which breaks ties
 */
public record ReleaseStamp(long millis, String transfer) implements Comparable<ReleaseStamp> {
    /** The stamp that precedes all others. */
    public static final ReleaseStamp NONE = new ReleaseStamp(0, "");

    private static final Comparator<ReleaseStamp> ORDER =
            Comparator.comparingLong(ReleaseStamp::millis).thenComparing(ReleaseStamp::transfer);

    public boolean isKnown() {
        return millis != 0;
    }

    /** Whether both send times are known and this stamp is the later one. */
    public boolean isAfter(ReleaseStamp other) {
        return other.isKnown() && compareTo(other) > 0;
    }

    /** Name of the node that sent the transfer. */
    public String sender() {
        return transfer.substring(0, Math.max(0, transfer.indexOf('/')));
    }

    @Override
    public int compareTo(ReleaseStamp other) {
        return ORDER.compare(this, other);
    }
}
