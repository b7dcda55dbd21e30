package dev.banyan.server.access;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Specifies which OpenID Connect ID tokens a grant (a set of permissions) accepts in place of a secret.
 *
 * @param issuer an HTTPS URL, exactly as in the claim {@code iss}; HTTP only on a loopback address
 * @param claims patterns by claim name; not empty. For each name, the token's claim must match one of the patterns. A
 *     token is allowed audiences besides {@code audience} only if they match the patterns of {@code aud}
 */
public record OidcTrust(String issuer, String audience, Map<String, List<String>> claims) {
    private static final List<String> LOOPBACK = List.of("127.0.0.1", "[::1]", "localhost");

    /** @throws IllegalArgumentException with a message for the user */
    public OidcTrust {
        claims = Collections.unmodifiableMap(new TreeMap<>(claims));
        if (!isIssuer(issuer)) {
            throw new IllegalArgumentException(
                    "the issuer must be an HTTPS URL such as https://token.actions.githubusercontent.com, was '"
                            + issuer + "'");
        }
        if (audience.isBlank()) {
            throw new IllegalArgumentException("the audience must not be empty");
        }
        // Issuer and audience are not enough: any customer of a hosted provider can obtain a token for any audience.
        if (claims.entrySet().stream().noneMatch(claim -> restrictsIdentity(claim.getKey(), claim.getValue()))) {
            throw new IllegalArgumentException("an OIDC grant needs a claim that identifies your project, such as"
                    + " --claim repository=acme/shop; otherwise every user of the issuer could use it");
        }
    }

    private static boolean restrictsIdentity(String claim, List<String> patterns) {
        return !List.of("iss", "aud").contains(claim)
                && !patterns.isEmpty()
                && patterns.stream().noneMatch(pattern -> pattern.matches("[*/:]*"));
    }

    /** Whether responses cannot be forged: the URL uses HTTPS or, if {@code allowsLoopback}, HTTP on loopback. */
    static boolean isSecureUrl(URI url, boolean allowsLoopback) {
        return url.getHost() != null
                && ("https".equalsIgnoreCase(url.getScheme())
                        || (allowsLoopback && "http".equals(url.getScheme()) && LOOPBACK.contains(url.getHost())));
    }

    private static boolean isIssuer(String text) {
        try {
            URI url = new URI(text);
            return url.getRawQuery() == null
                    && url.getRawFragment() == null
                    && url.getRawUserInfo() == null
                    && isSecureUrl(url, true);
        } catch (URISyntaxException e) {
            return false;
        }
    }
}
