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
        /** Only content that another member has or downloads. */
        GROUP_ONLY,
        /** This node may download it. */
        DOWNLOAD,
        /** This node may download it, and then sends it to members that have not requested it. */
        PRELOAD
    }
}
