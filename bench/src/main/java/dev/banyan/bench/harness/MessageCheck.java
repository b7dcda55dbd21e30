package dev.banyan.bench.harness;

import java.time.Duration;

/** Verifies that a subscriber receives the numbered messages of a test once each and in order. Thread-safe. */
public final class MessageCheck {
    /** The default number of messages in a test. */
    public static final int MESSAGES = 1_000;

    private static final String PADDING = ".".repeat(96);

    private final int expectedCount;
    private final boolean allowInterruptions;
    private int receivedCount;
    private long lastReceivedNanos;
    private long longestPauseNanos;
    private String violation = "";

    public MessageCheck() {
        this(MESSAGES, false);
    }

    /** @param allowInterruptions whether to tolerate notices of possibly missed messages, as when nodes are killed */
    public MessageCheck(int expectedCount, boolean allowInterruptions) {
        this.allowInterruptions = allowInterruptions;
        this.expectedCount = expectedCount;
    }

    /** Returns the text of a message, of about 100 bytes. Numbers start at 1. */
    public static String message(int number) {
        return number + PADDING;
    }

    public synchronized void received(String message) {
        if (!isComplete() && message.equals(message(receivedCount + 1))) {
            long now = System.nanoTime();
            longestPauseNanos = receivedCount == 0 ? 0 : Math.max(longestPauseNanos, now - lastReceivedNanos);
            lastReceivedNanos = now;
            receivedCount++;
        } else {
            recordViolation("received '" + message.replace(PADDING, "") + "' after message " + receivedCount);
        }
    }

    void onInterruption() {
        if (!allowInterruptions) {
            recordViolation("was interrupted");
        }
    }

    /** Records a violation, unless there is an earlier one. */
    synchronized void recordViolation(String description) {
        if (violation.isEmpty()) {
            violation = description;
        }
    }

    /** Returns the number of messages that have arrived in order. */
    public synchronized int count() {
        return receivedCount;
    }

    synchronized boolean isComplete() {
        return receivedCount == expectedCount;
    }

    /** Returns the longest time between two messages. */
    public synchronized Duration longestPause() {
        return Duration.ofNanos(longestPauseNanos);
    }

    /** Returns the first violation; empty if there is none. */
    public synchronized String violation() {
        return violation;
    }
}
