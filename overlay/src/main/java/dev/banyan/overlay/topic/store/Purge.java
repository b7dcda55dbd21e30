package dev.banyan.overlay.topic.store;

/**
 * A request to delete the messages of some topics, up to and including a {@code stamp} in the {@link StoreLog}. Its
 * effect does not depend on when a store learns of it. It replaces an earlier purge with the same key.
 *
 * @param key a topic name, or a topic pattern encoded by {@code TopicFilter.key}
 * @param author the node on which it was requested
 * @param millis the time of the request, by the author's clock
 * @param proof the author's signature in Base64, see {@link PurgeGate}; empty without certificates
 */
record Purge(String key, long stamp, String author, long millis, String proof) {
    private static final int AUTHOR_CHARS_MAX = 255;
    private static final int PROOF_CHARS_MAX = 12 << 10;

    /** Whether this purge, as decoded from a peer, has all its fields within their limits. */
    boolean isValid() {
        return StoreMessage.isTopicOrPattern(key)
                && author != null
                && author.length() <= AUTHOR_CHARS_MAX
                && stamp > 0
                && proof != null
                && proof.length() <= PROOF_CHARS_MAX;
    }
}
