package dev.banyan.overlay.topic.store;

/** A subscription's progress in one stream. */
final class Bookmark {
    final StreamKey stream;

    /** All messages up to this number are processed or unwanted. */
    long processedUpTo;

    /** The highest message number that is known to exist. */
    long highestKnown;

    boolean closed;

    /** Whether messages from before the start time are still being skipped. */
    boolean beforeStartTime;

    /**
     * Whether a conflict has been reported: this stream has the same publisher ID as a restricted topic's stream, which
     * therefore is not delivered. See {@link ReadPosition#conflictingBookmark}.
     */
    boolean conflictReported;

    /** The latest run of skipped messages, which counts as processed once the message before it is processed. */
    private long skippedFrom;

    private long skippedTo;

    Bookmark(StreamKey stream) {
        this.stream = stream;
    }

    void acknowledge(long number) {
        processedUpTo = Math.max(processedUpTo, number);
        if (processedUpTo + 1 >= skippedFrom) {
            processedUpTo = Math.max(processedUpTo, skippedTo);
        }
    }

    void skip(long from, long to) {
        if (from != skippedTo + 1) {
            skippedFrom = from;
        }
        skippedTo = to;
        acknowledge(processedUpTo);
    }
}
