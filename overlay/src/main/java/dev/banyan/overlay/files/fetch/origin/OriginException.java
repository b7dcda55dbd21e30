package dev.banyan.overlay.files.fetch.origin;

import dev.banyan.overlay.files.fetch.origin.core.ResponseHead;
import dev.banyan.overlay.net.url.HttpUrl;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A request to an origin failed. The message names the URL (without its secrets), the cause and the remedy. */
public final class OriginException extends IOException {
    private static final long serialVersionUID = 2;

    public enum Kind {
        /** The host is unknown, or the connection failed or broke. */
        UNREACHABLE,
        /** The response did not start in time. */
        TIMEOUT,
        /** The origin answered with an error status. */
        STATUS,
        /** The server does not speak TLS although the URL starts with https. */
        PLAIN_HTTP,
        /** The origin no longer serves the content that the download began with, or cannot prove that it does. */
        CHANGED,
        /** A failure that a retry does not cure, such as an untrusted certificate or a forbidden address. */
        PERMANENT
    }

    private final Kind kind;
    private final transient @Nullable ResponseHead response;
    private final transient @Nullable HttpUrl redirectTarget;

    public OriginException(Kind kind, String message) {
        this(kind, message, null, null, null);
    }

    public OriginException(Kind kind, String message, Throwable cause) {
        this(kind, message, cause, null, null);
    }

    private OriginException(
            Kind kind,
            @Nullable String message,
            @Nullable Throwable cause,
            @Nullable ResponseHead response,
            @Nullable HttpUrl redirectTarget) {
        super(message, cause);
        this.kind = kind;
        this.response = response;
        this.redirectTarget = redirectTarget;
    }

    /** The origin answered a request for {@code url} with a status other than the expected one. */
    static OriginException unexpectedStatus(HttpUrl url, ResponseHead response) {
        boolean isOtherServer = !url.sharesCredentialsWith(response.url());
        String advice = switch (response.status()) {
            case 401, 403 ->
                isOtherServer
                        ? ": access was denied by " + response.url().authority()
                                + ", to which it redirects and which does not receive your headers"
                        : ": access was denied; pass credentials in a header";
            case 404, 410 -> ": there is no such file";
            case ResponseHead.TOO_MANY_REQUESTS -> ": the origin limits the request rate";
            default -> "";
        };
        return new OriginException(
                Kind.STATUS,
                url + " responded with status " + response.status() + advice,
                null,
                response,
                isOtherServer ? response.url() : null);
    }

    static OriginException permanent(String message) {
        return new OriginException(Kind.PERMANENT, message);
    }

    static OriginException permanent(String message, Throwable cause) {
        return new OriginException(Kind.PERMANENT, message, cause);
    }

    public static OriginException disconnected(HttpUrl url, IOException cause) {
        String reason = cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
        return new OriginException(Kind.UNREACHABLE, url + " cannot be downloaded: " + reason, cause);
    }

    public static OriginException changed(HttpUrl url) {
        return new OriginException(Kind.CHANGED, url + " changed at the origin during the download; download it again");
    }

    /** Returns a copy which records that the failure occurred at this target of a redirect. */
    OriginException atRedirectTarget(HttpUrl target) {
        return new OriginException(kind, getMessage(), getCause(), response, target);
    }

    /** Returns the first {@code OriginException} in a chain of causes. */
    public static Optional<OriginException> findIn(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof OriginException found) {
                return Optional.of(found);
            }
        }
        return Optional.empty();
    }

    /** The response's status for a failure of kind {@link Kind#STATUS}; otherwise 0. */
    public int status() {
        return response == null ? 0 : response.status();
    }

    /** All {@code WWW-Authenticate} lines of the response. */
    public List<String> challenges() {
        return response == null ? List.of() : response.headerLines("WWW-Authenticate");
    }

    public Optional<Duration> retryAfter() {
        return response == null ? Optional.empty() : response.retryAfter(Instant.now());
    }

    /** The redirect target at which the request failed, if that is another server. The URI may contain secrets. */
    public Optional<URI> redirectTarget() {
        return Optional.ofNullable(redirectTarget).map(HttpUrl::toUri);
    }

    /**
     * Whether the failure may be temporary: a failed or broken connection, a timeout, or status 408, 429 or 5xx. False
     * for a failed certificate check.
     */
    public boolean isOutage() {
        return kind == Kind.UNREACHABLE || isTimeout() || (kind == Kind.STATUS && ResponseHead.isTransient(status()));
    }

    public boolean isTimeout() {
        return kind == Kind.TIMEOUT;
    }

    /** Whether this is an outage other than a timeout. After a timeout, each retry would wait as long again. */
    public boolean isWorthRetrying() {
        return isOutage() && !isTimeout();
    }

    public boolean isTlsUnsupported() {
        return kind == Kind.PLAIN_HTTP;
    }

    public boolean isContentChanged() {
        return kind == Kind.CHANGED;
    }
}
