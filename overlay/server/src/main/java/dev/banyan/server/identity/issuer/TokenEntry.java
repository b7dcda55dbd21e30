package dev.banyan.server.identity.issuer;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.base.text.Wildcards;
import dev.banyan.overlay.net.security.CertificateNames;
import dev.banyan.overlay.net.security.NodeNames;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/**
 * The stored form of a join token.
 *
 * @param secretHash the SHA-256 of the secret, which has 128 random bits and therefore needs no slow hash
 * @param createdMillis in epoch milliseconds
 * @param expiresMillis in epoch milliseconds; 0 for never
 */
public record TokenEntry(String id, String secretHash, long createdMillis, long expiresMillis, Terms terms) {
    /**
     * The permissions of a token.
     *
     * @param uses the maximum number of machines; 0 for no limit
     * @param core whether the token enrols core nodes rather than edge nodes
     * @param names the allowed node names in lower case, in which {@code *} matches any text; empty for all
     * @param replace whether a joining machine may take the name of an enrolled node
     * @param deployers the nodes whose deployments the machines follow
     * @param serviceAccount a Kubernetes service account as {@code NAMESPACE:NAME}, or empty. If it is set, only pods
     *     of that account may join, each under its own name
     */
    public record Terms(
            int uses,
            boolean core,
            List<String> names,
            boolean replace,
            List<String> deployers,
            String serviceAccount) {
        /** Creates terms that are not bound to a service account. */
        public Terms(int uses, boolean core, List<String> names, boolean replace, List<String> deployers) {
            this(uses, core, names, replace, deployers, "");
        }

        public Terms {
            deployers = List.copyOf(Objects.requireNonNullElse(deployers, List.of()));
            names = names.stream().map(CertificateNames::normalized).toList();
        }
    }

    static String hash(String secret) {
        return Sha256.hex(secret.getBytes(StandardCharsets.UTF_8));
    }

    boolean hasSecret(String secret) {
        return MessageDigest.isEqual(
                hash(secret).getBytes(StandardCharsets.US_ASCII), secretHash.getBytes(StandardCharsets.US_ASCII));
    }

    public boolean isExpired(Instant now) {
        return expiresMillis != 0 && now.toEpochMilli() >= expiresMillis;
    }

    public boolean isUsedUp(int useCount) {
        return terms.uses() != 0 && useCount >= terms.uses();
    }

    boolean allows(String name) {
        return terms.names().isEmpty() || terms.names().stream().anyMatch(allowedName -> matches(allowedName, name));
    }

    /** Whether {@code name} matches an entry of {@link Terms#names} that allows no name outside {@code pattern}. */
    boolean isLimitedTo(String pattern, String name) {
        NodeNames namesInPattern = new NodeNames(List.of(pattern));
        return terms.names().stream()
                .anyMatch(allowedName -> matches(allowedName, name) && namesInPattern.contains(allowedName));
    }

    private static boolean matches(String allowedName, String name) {
        return Wildcards.matches(allowedName, CertificateNames.normalized(name));
    }

    /** Whether the token was made for exactly this name, rather than for a pattern or for all names. */
    boolean listsExactly(String name) {
        return terms.names().contains(CertificateNames.normalized(name));
    }
}
