package dev.banyan.overlay.topic.store;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts and logs the failures of a store, and keeps the cause of the current one. Thread-safe. */
final class StoreHealth {
    private static final Logger LOG = LoggerFactory.getLogger(StoreHealth.class);

    /** Separate from other failures, because only a successful write shows that writes work again. */
    private String writeFailure = "";

    private String otherFailure = "";
    private String lastLogged = "";
    private long failureCount;

    synchronized void recordFailure(String cause, boolean isWrite) {
        failureCount++;
        if (!cause.equals(lastLogged) && !cause.equals(writeFailure) && !cause.equals(otherFailure)) {
            LOG.warn("the store of durable topics is failing: {}", cause);
            lastLogged = cause;
        }
        if (isWrite) {
            writeFailure = cause;
        } else {
            otherFailure = cause;
        }
    }

    /** Clears the write failure. Called when messages have been written, or the database has been reopened. */
    synchronized void writeSucceeded() {
        if (!writeFailure.isEmpty()) {
            LOG.info("the store of durable topics works again");
            lastLogged = "";
        }
        writeFailure = "";
    }

    /** Clears any other failure. Called after each successful round of the store's periodic maintenance. */
    synchronized void maintenanceSucceeded() {
        otherFailure = "";
    }

    /** The cause of the current failure; empty if the store works. */
    synchronized String currentFailure() {
        return writeFailure.isEmpty() ? otherFailure : writeFailure;
    }

    synchronized long failureCount() {
        return failureCount;
    }
}
