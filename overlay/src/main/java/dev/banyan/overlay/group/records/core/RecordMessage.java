package dev.banyan.overlay.group.records.core;

import java.util.List;

/** The messages with which the two ends of a link reconcile their records. Each end has at most one unanswered {@link Offer}. */
public sealed interface RecordMessage {
    /** Maximum number of stamps in an offer. This many records fit into the send buffer of a link. */
    int OFFER_MAX = 32;

    /**
     * The digest of all the sender's records; sent once per link. If the two digests differ, each end offers all its records. A sender with
     * records that are not on disk yet alters its digest to force these offers.
     */
    record Summary(String digest) implements RecordMessage {}

    /**
     * The stamps (ID and version) of records that the sender can deliver, but might not have written to disk yet.
     *
     * @param last whether the sender has now offered all its records
     */
    record Offer(List<RecordStamp> stamps, boolean last) implements RecordMessage {
        public Offer {
            stamps = List.copyOf(stamps);
        }
    }

    /** Responds to an offer, with one verdict per stamp. */
    record Answer(List<Verdict> verdicts) implements RecordMessage {
        public Answer {
            verdicts = List.copyOf(verdicts);
        }
    }

    /** A record that the receiver has requested with {@link Verdict#WANTED}. */
    record Delivery(DurableRecord record) implements RecordMessage {}

    /** A response to one stamp. The sender is the end that answers. The names are part of the wire format. */
    enum Verdict {
        /** The sender has stored and applied this version. */
        HELD,
        /** The sender requests the record. */
        WANTED,
        /** The sender has a newer version, or does not accept this one. */
        DECLINED,
        /** The record must be offered again, because its author has exceeded the update rate or the sender has failed to store it. */
        LATER
    }
}
