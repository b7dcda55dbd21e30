package dev.banyan.bench.chaos.history;

import java.util.Locale;

/** The features that the workloads exercise. */
public enum Feature {
    SEND,
    PATCH,
    DEPLOY,
    ROLLBACK,
    DOWNLOAD,
    IMAGE,
    TOPIC,
    DURABLE_TOPIC,
    STATE,
    QUERY,
    JOIN,
    REVOKE;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
