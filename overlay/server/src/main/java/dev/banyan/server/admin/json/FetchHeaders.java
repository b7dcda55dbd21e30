package dev.banyan.server.admin.json;

/** The header names of {@code POST /v1/fetch}. Those not marked "Request" are response headers. */
public final class FetchHeaders {
    /** Request: a random ID. A repeated request with the same ID and body joins the first one if that is still waiting for data. */
    public static final String REQUEST_ID = "Banyan-Request";

    /** Request: the URL-encoded absolute path of the file that the client writes, which has a name of the form {@code .banyan-HEX.part}. */
    public static final String OUTPUT = "Banyan-Output";

    /** Request: present if the client can read the node's cache directory. */
    public static final String READS_CACHE = "Banyan-Reads-Cache";

    /** Request: present if the client has the bytes before the requested offset, and verifies the digest of the whole content itself. */
    public static final String VERIFIES_DIGEST = "Banyan-Verifies-Digest";

    /** Present if the content is too large for the cache. To resume, the client must keep its partial download. */
    public static final String SEGMENTED = "Banyan-Segmented";

    /** The cache entry from which the client reads the content. If present, the body has only block checksums. */
    public static final String CACHE_ENTRY = "Banyan-Cache-Entry";

    /** Where the content comes from: a {@link dev.banyan.overlay.FetchedContent.From}. */
    public static final String FROM = "Banyan-From";
    /** The length of the whole content, whichever part was requested. */
    public static final String BYTES = "Banyan-Bytes";
    /** Identifies the version of the content, so that a client can tell whether two parts belong together. */
    public static final String VERSION = "Banyan-Version";
    /** Why the download bypasses the cache and the group; absent if it does not. */
    public static final String BYPASS = "Banyan-Bypass";

    /** On failure: the origin's HTTP status code, or one of the values {@link #TIMEOUT}, {@link #CONTENT_CHANGED} and {@link #NO_RESPONSE}. */
    public static final String ORIGIN_STATUS = "Banyan-Origin";
    /** On failure: the host to which the origin redirected, if that host demands credentials. */
    public static final String LOGIN_HOST = "Banyan-Login-Host";

    public static final String TIMEOUT = "timeout";
    public static final String CONTENT_CHANGED = "changed";
    public static final String NO_RESPONSE = "none";

    private FetchHeaders() {}
}
