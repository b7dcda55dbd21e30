package dev.banyan.server.access;

import dev.banyan.overlay.base.digest.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A named set of permissions on the remote port, with either a secret or a trusted OIDC issuer.
 *
 * @param id random; distinguishes the grant from an earlier one with the same name
 * @param expiresMillis since the epoch; 0 for never
 * @param secretSha256 hexadecimal digits; a fast hash suffices, because a secret has 256 random bits
 */
public record Grant(
        String name,
        String id,
        Permissions permissions,
        long createdMillis,
        long expiresMillis,
        @Nullable String secretSha256,
        @Nullable OidcTrust oidc) {
    private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9_.-]{0,63}");

    public Grant {
        if (!isName(name) || (secretSha256 == null) == (oidc == null)) {
            throw new IllegalArgumentException("a grant needs a valid name, and either a secret or an OIDC issuer");
        }
    }

    /** Whether the text is a valid name: 1 to 64 lower-case letters, digits and (except at the start) '_', '.', '-'. */
    public static boolean isName(String text) {
        return NAME.matcher(text).matches();
    }

    public boolean isExpired(Instant now) {
        return expiresMillis != 0 && now.toEpochMilli() >= expiresMillis;
    }

    boolean hasSecret(String secret) {
        return secretSha256 != null
                && MessageDigest.isEqual(
                        secretSha256.getBytes(StandardCharsets.US_ASCII),
                        Sha256.hex(secret).getBytes(StandardCharsets.US_ASCII));
    }
}
