package dev.banyan.server.admin.json;

/** The headers of {@code POST /v1/fetch}. */
public final class FetchHeaders {
    /** Request: a random ID. A repeated request with the same ID and body joins the first one if that is still waiting for data. */
    public static final String REQUEST = "Banyan-Request";

    /** Where the content comes from: a {@link dev.banyan.overlay.FetchedContent.From}. */
    public static final String FROM = "Banyan-From";
    /** The length of the whole content, whichever part was requested. */
    public static final String BYTES = "Banyan-Bytes";
    /** Equal only for parts of the same content. */
    public static final String VERSION = "Banyan-Version";
    /** Why the download bypasses the cache and the group; absent if it does not. */
    public static final String BYPASS = "Banyan-Bypass";

    /** On failure: the origin's status, {@link #TIMEOUT}, {@link #CHANGED} or {@link #NO_RESPONSE}. */
    public static final String ORIGIN = "Banyan-Origin";
    /** On failure: the host behind a redirect that demands credentials. */
    public static final String LOGIN_HOST = "Banyan-Login-Host";

    public static final String TIMEOUT = "timeout";
    public static final String CHANGED = "changed";
    public static final String NO_RESPONSE = "none";

    private FetchHeaders() {}
}
