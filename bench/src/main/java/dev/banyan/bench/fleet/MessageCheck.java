package dev.banyan.bench.fleet;

/** Verifies that a subscriber receives the messages of the topic phase once each and in order. Thread-safe. */
final class MessageCheck {
    /** The number of messages that are published. */
    static final int MESSAGES = 1_000;

    private static final String PADDING = ".".repeat(96);

    private int received;
    private String violation = "";

    /** Returns the text of a message, of about 100 bytes. Numbers start at 1. */
    static String message(int number) {
        return number + PADDING;
    }

    synchronized void received(String message) {
        if (received < MESSAGES && message.equals(message(received + 1))) {
            received++;
        } else {
            violated("received '" + message.replace(PADDING, "") + "' after message " + received);
        }
    }

    /** Records a violation, unless there is an earlier one. */
    synchronized void violated(String how) {
        if (violation.isEmpty()) {
            violation = how;
        }
    }

    /** Returns the number of messages that have arrived in order. */
    synchronized int count() {
        return received;
    }

    /** Returns the first violation; empty if there is none. */
    synchronized String violation() {
        return violation;
    }
}
