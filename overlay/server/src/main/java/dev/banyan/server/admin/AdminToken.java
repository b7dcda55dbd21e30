package dev.banyan.server.admin;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;

/** A bearer token of the admin API: 256 random bits generated at each start, or one that the operator chose. */
public final class AdminToken {
    private static final int RANDOM_BYTES = 32;

    private final String secret;

    private AdminToken(String secret) {
        this.secret = secret;
    }

    /** Generates a token. {@link AdminFiles#newToken} also writes it to the state directory. */
    public static AdminToken random() {
        byte[] bits = new byte[RANDOM_BYTES];
        new SecureRandom().nextBytes(bits);
        return new AdminToken(HexFormat.of().formatHex(bits));
    }

    /** Wraps a token that the operator configured. */
    public static AdminToken of(String chosen) {
        return new AdminToken(chosen);
    }

    /** Whether the presented text is this token. Compares in constant time. */
    public boolean matches(String presented) {
        return MessageDigest.isEqual(
                secret.getBytes(StandardCharsets.UTF_8), presented.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the secret itself. Never log it. */
    public String secret() {
        return secret;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof AdminToken token && matches(token.secret);
    }

    @Override
    public int hashCode() {
        return secret.hashCode();
    }

    /** Omits the secret, to keep it out of logs. */
    @Override
    public String toString() {
        return "an admin token";
    }
}
