package dev.banyan.server.admin.console;

import dev.banyan.overlay.base.digest.Sha256;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Codes that open the console once, and the sessions that they open. Their secrets are 256 random bits in hexadecimal digits, of which only digests are
 * kept. They last as long as the node runs, at most. Any thread.
 */
public final class ConsoleSessions {
    /** How long a code can be used. */
    public static final Duration CODE_LIFETIME = Duration.ofMinutes(5);
    /** How long a session lasts, used or not. */
    public static final Duration SESSION_LIFETIME = Duration.ofHours(12);

    /** The oldest one ends when there are more. */
    static final int CODES_MAX = 16;
    /** The oldest one ends when there are more. */
    static final int SESSIONS_MAX = 32;

    private static final int RANDOM_BYTES = 32;
    private static final int COOKIE_DIGITS = 8;

    private final LongSupplier nanoClock;
    private final SecureRandom random = new SecureRandom();
    private final String cookieName;
    private final Map<String, Grant> codes = new LinkedHashMap<>();
    private final Map<String, Grant> sessions = new LinkedHashMap<>();

    /** What somebody with a session may do. */
    public enum Scope {
        /** What the node's own token opens. */
        ALL,
        /** What the token of banyan.admin.read-token-file opens. */
        READING
    }

    private record Grant(Scope scope, long endsNanos) {}

    /** A request of a session shows its cookie and the key of {@link SessionKey}. One of them alone opens nothing. */
    public record Proof(String cookie, String key) {
        private String secret() {
            return cookie + " " + key;
        }
    }

    /** A session that has just begun. */
    public record Opened(Proof proof, Scope scope) {}

    public ConsoleSessions() {
        this(System::nanoTime);
    }

    /** @param nanoClock monotonic */
    ConsoleSessions(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        // Browsers send cookies to all ports of a host, so those of other nodes need other names.
        this.cookieName = "banyan-" + secret().substring(0, COOKIE_DIGITS);
    }

    /** Name of the cookie; another one for each start of a node. */
    public String cookieName() {
        return cookieName;
    }

    /** A code that opens one session of that scope within {@link #CODE_LIFETIME}. */
    public synchronized String newCode(Scope scope) {
        String code = secret();
        grant(codes, CODES_MAX, code, scope, CODE_LIFETIME);
        return code;
    }

    /** Begins a session. Empty if there is no such code, or it was used already, or is too old. */
    public synchronized Optional<Opened> open(String code) {
        Optional<Scope> scope = scope(codes, code);
        codes.remove(digest(code));
        return scope.map(granted -> {
            Proof proof = new Proof(secret(), secret());
            grant(sessions, SESSIONS_MAX, proof.secret(), granted, SESSION_LIFETIME);
            return new Opened(proof, granted);
        });
    }

    /** The scope of a session; empty if there is none with that proof, or it is over. */
    public synchronized Optional<Scope> scope(Proof proof) {
        return scope(sessions, proof.secret());
    }

    /** Ends a session, if there is one. */
    public synchronized void end(Proof proof) {
        sessions.remove(digest(proof.secret()));
    }

    private void grant(Map<String, Grant> grants, int most, String secret, Scope scope, Duration lifetime) {
        grants.values().removeIf(grant -> grant.endsNanos() - nanoClock.getAsLong() <= 0);
        if (grants.size() >= most) {
            grants.remove(grants.keySet().iterator().next());
        }
        grants.put(digest(secret), new Grant(scope, nanoClock.getAsLong() + lifetime.toNanos()));
    }

    private Optional<Scope> scope(Map<String, Grant> grants, String secret) {
        return Optional.ofNullable(grants.get(digest(secret)))
                .filter(grant -> grant.endsNanos() - nanoClock.getAsLong() > 0)
                .map(Grant::scope);
    }

    private String secret() {
        byte[] bits = new byte[RANDOM_BYTES];
        random.nextBytes(bits);
        return HexFormat.of().formatHex(bits);
    }

    /** Looked up instead of the secret, so that the time of a look-up tells nothing of it. */
    private static String digest(String secret) {
        return Sha256.hex(secret);
    }
}
