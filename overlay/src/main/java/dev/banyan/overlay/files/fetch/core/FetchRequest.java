package dev.banyan.overlay.files.fetch.core;

/**
 * A client's request for shareable content that is not in the cache.
 *
 * @param key the cache key
 * @param bytes the length that the origin reported to this client
 * @param origin identifies the requested URL, since several URLs can have the same key; contains no secrets
 */
public record FetchRequest(String key, long bytes, String origin, Mode mode) {
    /** The sources that the client allows. */
    public enum Mode {
        /** The content must come from another member, which has it or is downloading it. */
        GROUP_ONLY,
        /** This node is allowed to download the content from the origin. */
        DOWNLOAD,
        /** Like {@link #DOWNLOAD}, but this node also sends the content to members that have not requested it. */
        PRELOAD
    }
}
