package dev.banyan.server.admin.console;

import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.server.admin.AdminToken;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The single-use login codes and the sessions of the web console. Secrets have 256 random bits, and only their digests
 * are kept, in memory. Thread-safe.
 */
public final class ConsoleSessions {
    public static final Duration CODE_LIFETIME = Duration.ofMinutes(5);
    /** Counted from the login; requests do not extend a session. */
    public static final Duration SESSION_LIFETIME = Duration.ofHours(12);

    /** Beyond these limits, the oldest code or session is evicted. */
    static final int CODES_MAX = 16;

    static final int SESSIONS_MAX = 32;

    private static final int COOKIE_NAME_DIGITS = 8;

    private final LongSupplier nanoClock;
    private final String cookieName;
    private final Map<String, Validity> codes = new BoundedMap<>(CODES_MAX);
    private final Map<String, Validity> sessions = new BoundedMap<>(SESSIONS_MAX);

    /** The permissions of a session. */
    public enum Scope {
        /** The permissions of the admin token. */
        ALL,
        /** The permissions of the read-only token. */
        READING
    }

    private record Validity(Scope scope, long expiresNanos) {}

    /** The values of a session's cookie and {@link SessionKey}. A request needs both. */
    public record Credentials(String cookie, String key) {
        private String secret() {
            return cookie + " " + key;
        }
    }

    /** A session that has just begun, with the credentials that its requests must present. */
    public record NewSession(Credentials credentials, Scope scope) {}

    public ConsoleSessions() {
        this(System::nanoTime);
    }

    /** @param nanoClock a monotonic clock */
    ConsoleSessions(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        // Browsers send cookies to all ports of a host, so each node on the host needs a distinct cookie name.
        this.cookieName = "banyan-" + secret().substring(0, COOKIE_NAME_DIGITS);
    }

    /** Returns the name of the session cookie, which changes with each start of the node. */
    public String cookieName() {
        return cookieName;
    }

    /** Returns a code that opens one session with this scope within {@link #CODE_LIFETIME}. */
    public synchronized String newCode(Scope scope) {
        String code = secret();
        register(codes, code, scope, CODE_LIFETIME);
        return code;
    }

    /** Begins a session; empty if the code is unknown, used or expired. */
    public synchronized Optional<NewSession> open(String code) {
        Optional<Scope> scope = scope(codes, code);
        codes.remove(digest(code));
        return scope.map(granted -> {
            Credentials credentials = new Credentials(secret(), secret());
            register(sessions, credentials.secret(), granted, SESSION_LIFETIME);
            return new NewSession(credentials, granted);
        });
    }

    /** Returns the scope of a session; empty if it is unknown or has expired. */
    public synchronized Optional<Scope> scope(Credentials credentials) {
        return scope(sessions, credentials.secret());
    }

    /** Ends a session, if there is one. */
    public synchronized void end(Credentials credentials) {
        sessions.remove(digest(credentials.secret()));
    }

    private void register(Map<String, Validity> byDigest, String secret, Scope scope, Duration lifetime) {
        byDigest.values().removeIf(validity -> validity.expiresNanos() - nanoClock.getAsLong() <= 0);
        byDigest.put(digest(secret), new Validity(scope, nanoClock.getAsLong() + lifetime.toNanos()));
    }

    private Optional<Scope> scope(Map<String, Validity> byDigest, String secret) {
        return Optional.ofNullable(byDigest.get(digest(secret)))
                .filter(validity -> validity.expiresNanos() - nanoClock.getAsLong() > 0)
                .map(Validity::scope);
    }

    private static String secret() {
        return AdminToken.random().secret();
    }

    /** Look-ups use the digest, so that their timing does not reveal the secret. */
    private static String digest(String secret) {
        return Sha256.hex(secret);
    }
}
