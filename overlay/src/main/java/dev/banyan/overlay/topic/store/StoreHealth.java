package dev.banyan.overlay.topic.store;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts and logs the failures of a store, and tells whether it is failing now. Thread-safe. */
final class StoreHealth {
    private static final Logger LOG = LoggerFactory.getLogger(StoreHealth.class);

    /** Only a write of messages shows that writes work again. */
    private String ofWrite = "";

    private String other = "";
    private String logged = "";
    private long count;

    synchronized void add(String cause, boolean isWrite) {
        count++;
        if (!cause.equals(logged) && !cause.equals(ofWrite) && !cause.equals(other)) {
            LOG.warn("the store of durable topics is failing: {}", cause);
            logged = cause;
        }
        if (isWrite) {
            ofWrite = cause;
        } else {
            other = cause;
        }
    }

    /** Messages have been written, or the database has been opened again. */
    synchronized void written() {
        if (!ofWrite.isEmpty()) {
            LOG.info("the store of durable topics works again");
            logged = "";
        }
        ofWrite = "";
    }

    /** The periodic expiry has succeeded. */
    synchronized void maintained() {
        other = "";
    }

    /** The cause; empty if the store works. */
    synchronized String current() {
        return ofWrite.isEmpty() ? other : ofWrite;
    }

    synchronized long count() {
        return count;
    }
}
