package dev.banyan.overlay.topic.store;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts and logs the failures of a store, and tells whether it is failing now. Thread-safe. */
final class StoreHealth {
    private static final Logger LOG = LoggerFactory.getLogger(StoreHealth.class);

    /** Separate from other failures, because only a successful write shows that writes work again. */
    private String writeFailure = "";

    private String otherFailure = "";
    private String logged = "";
    private long count;

    synchronized void add(String cause, boolean isWrite) {
        count++;
        if (!cause.equals(logged) && !cause.equals(writeFailure) && !cause.equals(otherFailure)) {
            LOG.warn("the store of durable topics is failing: {}", cause);
            logged = cause;
        }
        if (isWrite) {
            writeFailure = cause;
        } else {
            otherFailure = cause;
        }
    }

    /** Messages have been written, or the database has been opened again. */
    synchronized void written() {
        if (!writeFailure.isEmpty()) {
            LOG.info("the store of durable topics works again");
            logged = "";
        }
        writeFailure = "";
    }

    synchronized void maintained() {
        otherFailure = "";
    }

    /** The cause of the current failure; empty if the store works. */
    synchronized String current() {
        return writeFailure.isEmpty() ? otherFailure : writeFailure;
    }

    synchronized long count() {
        return count;
    }
}
