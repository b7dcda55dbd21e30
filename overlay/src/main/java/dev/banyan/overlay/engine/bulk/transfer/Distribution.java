package dev.banyan.overlay.engine.bulk.transfer;

/**
 * The rule by which members become recipients of a transfer. Every member learns of every transfer, whether it is a
 * recipient or not.
 */
public enum Distribution {
    /** The source names the recipients. */
    PUSH(true, false),

    /** Members join when one of their clients requests the content. */
    ON_DEMAND(false, true),

    /** The source names recipients, and other members join on demand. */
    PRELOAD(true, true);

    private final boolean namesRecipients;
    private final boolean isOpen;

    Distribution(boolean namesRecipients, boolean isOpen) {
        this.namesRecipients = namesRecipients;
        this.isOpen = isOpen;
    }

    /** Whether the members that the transfer's header names receive the content without requesting it. */
    public boolean namesRecipients() {
        return namesRecipients;
    }

    /**
     * Whether the transfer is open, which means that any member can join it by requesting the content. In an open
     * transfer, a member does not know which of its tree neighbours are recipients, so it opens links only to the peers
     * that the group's root assigns to it. An open transfer need not stay available after its source has gone, because
     * the next request starts a new transfer.
     */
    public boolean isOpen() {
        return isOpen;
    }
}
