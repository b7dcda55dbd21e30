package dev.banyan.server.access;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import dev.banyan.overlay.base.text.Wildcards;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Signature;
import java.security.spec.X509EncodedKeySpec;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Verifies OIDC ID tokens against the {@link OidcTrust} of an access {@link Grant}. Thread-safe; no method blocks. */
record IdTokens(IssuerKeys keys, InstantSource clock) {
    /** HMAC is excluded: the issuer's public key would be the HMAC secret, so anyone could forge a token. */
    private static final Set<JWSAlgorithm> RSA_AND_ECDSA_ALGORITHMS = Set.of(
            JWSAlgorithm.RS256,
            JWSAlgorithm.RS384,
            JWSAlgorithm.RS512,
            JWSAlgorithm.PS256,
            JWSAlgorithm.PS384,
            JWSAlgorithm.PS512,
            JWSAlgorithm.ES256,
            JWSAlgorithm.ES384,
            JWSAlgorithm.ES512);

    /** The EdDSA algorithms. The JDK verifies them here, because Nimbus would need a further library. */
    private static final Set<JWSAlgorithm> EDDSA_ALGORITHMS =
            Set.of(JWSAlgorithm.EdDSA, JWSAlgorithm.Ed25519, JWSAlgorithm.Ed448);

    /** The DER header of a SubjectPublicKeyInfo for each curve, in hexadecimal (RFC 8410). */
    private static final Map<Curve, String> KEY_PREFIXES =
            Map.of(Curve.Ed25519, "302a300506032b6570032100", Curve.Ed448, "3043300506032b6571033a00");

    /** The accepted {@code typ} headers. Issuers sign other types, such as access and logout tokens, with the same keys. */
    private static final Pattern ACCEPTED_TYPE = Pattern.compile("(?i)(application/)?(jwt|jose)");

    /** Applies to {@code nbf}, so that a new token is accepted even if the node's clock is behind the issuer's. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofMinutes(1);

    /** Returns an accepted token's claims. Throws, or fails with, the errors of {@link Authenticator#openSession}. */
    CompletionStage<JWTClaimsSet> verify(Grant grant, String jwt) {
        OidcTrust trust = Objects.requireNonNull(grant.oidc());
        SignedJWT token = parse(grant, jwt);
        Optional<JWTClaimsSet> verifiedWithCachedKeys =
                keys.cached(trust.issuer(), IssuerKeys.FRESH_AGE_MAX).flatMap(cached -> claimsIfSigned(token, cached));
        CompletionStage<JWTClaimsSet> claims = verifiedWithCachedKeys.isPresent()
                ? CompletableFuture.completedStage(verifiedWithCachedKeys.get())
                : verifyWithNewKeys(grant, trust.issuer(), token);
        return claims.thenApply(verified -> requireValidClaims(grant, trust, verified));
    }

    /** Parses a token, and checks its algorithm, type and issuer, but not its signature. */
    private static SignedJWT parse(Grant grant, String jwt) {
        SignedJWT token;
        String issuer;
        try {
            token = SignedJWT.parse(jwt.strip());
            issuer = token.getJWTClaimsSet().getIssuer();
        } catch (ParseException | RuntimeException e) {
            throw refusal(grant, "is not a signed JWT");
        }
        JWSHeader header = token.getHeader();
        if (!RSA_AND_ECDSA_ALGORITHMS.contains(header.getAlgorithm())
                && !EDDSA_ALGORITHMS.contains(header.getAlgorithm())) {
            throw refusal(grant, "is not signed with RSA, ECDSA or EdDSA");
        }
        if (header.getType() != null
                && !ACCEPTED_TYPE.matcher(header.getType().getType()).matches()) {
            throw refusal(grant, "has the type " + quoted(header.getType()) + ", not 'JWT'");
        }
        if (!Objects.requireNonNull(grant.oidc()).issuer().equals(issuer)) {
            throw refusal(grant, "is from another issuer, " + quoted(issuer));
        }
        return token;
    }

    /** Verifies with newly downloaded keys, in case the issuer rotated them; with stale keys if the download fails. */
    private CompletionStage<JWTClaimsSet> verifyWithNewKeys(Grant grant, String issuer, SignedJWT token) {
        return keys.download(issuer)
                .handle((downloaded, failure) -> failure == null
                        ? claimsIfSigned(token, downloaded)
                                .orElseThrow(() -> refusal(grant, "is not signed by its issuer"))
                        : keys.cached(issuer, IssuerKeys.STALE_AGE_MAX)
                                .flatMap(stale -> claimsIfSigned(token, stale))
                                .orElseThrow(() -> failure instanceof CompletionException wrapped
                                        ? wrapped
                                        : new CompletionException(failure)));
    }

    private static Optional<JWTClaimsSet> claimsIfSigned(SignedJWT token, JWKSet keys) {
        DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();
        processor.setJWSKeySelector(
                new JWSVerificationKeySelector<>(RSA_AND_ECDSA_ALGORITHMS, new ImmutableJWKSet<>(keys)));
        processor.setJWSTypeVerifier((_, _) -> {});
        // The claims are checked afterwards, so that a refusal can name the claim.
        processor.setJWTClaimsSetVerifier((_, _) -> {});
        try {
            if (!EDDSA_ALGORITHMS.contains(token.getHeader().getAlgorithm())) {
                return Optional.of(processor.process(token, null));
            }
            boolean isSigned = token.getHeader().getCriticalParams() == null
                    && new JWKSelector(JWKMatcher.forJWSHeader(token.getHeader()))
                            .select(keys).stream()
                                    .anyMatch(key -> key instanceof OctetKeyPair pair && isSignedBy(pair, token));
            return isSigned ? Optional.of(token.getJWTClaimsSet()) : Optional.empty();
        } catch (BadJOSEException | JOSEException | ParseException e) {
            return Optional.empty();
        }
    }

    private static boolean isSignedBy(OctetKeyPair key, SignedJWT token) {
        HexFormat hex = HexFormat.of();
        byte[] encoded = hex.parseHex(KEY_PREFIXES.getOrDefault(key.getCurve(), "") + hex.formatHex(key.getDecodedX()));
        try {
            Signature signature = Signature.getInstance("EdDSA");
            signature.initVerify(KeyFactory.getInstance("EdDSA").generatePublic(new X509EncodedKeySpec(encoded)));
            signature.update(token.getSigningInput());
            return signature.verify(token.getSignature().decode());
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private JWTClaimsSet requireValidClaims(Grant grant, OidcTrust trust, JWTClaimsSet claims) {
        Instant now = clock.instant();
        if (claims.getExpirationTime() == null) {
            throw refusal(grant, "has no expiry");
        }
        if (!now.isBefore(claims.getExpirationTime().toInstant())) {
            throw refusal(grant, "expired at " + claims.getExpirationTime().toInstant());
        }
        if (claims.getNotBeforeTime() != null
                && now.plus(CLOCK_TOLERANCE).isBefore(claims.getNotBeforeTime().toInstant())) {
            throw refusal(grant, "is not valid yet; check the node's clock");
        }
        if (!claims.getAudience().contains(trust.audience())) {
            throw refusal(
                    grant, "is for the audience " + quoted(claims.getAudience()) + ", not " + quoted(trust.audience()));
        }
        // OpenID Connect Core, 3.1.3.7: refuse unlisted audiences, any of which could replay the token here.
        for (String audience : claims.getAudience()) {
            if (!trust.audience().equals(audience)
                    && !matches(trust.claims().getOrDefault("aud", List.of()), audience)) {
                throw refusal(
                        grant,
                        "is also for the audience " + quoted(audience)
                                + "; request a token for one audience, or list all in the grant with --claim aud=NAME");
            }
        }
        for (Map.Entry<String, List<String>> required : trust.claims().entrySet()) {
            Object value = claims.getClaim(required.getKey());
            if (!matches(required.getValue(), value)) {
                // Do not reveal the grant's patterns: anyone with a token from this issuer can get this message.
                throw refusal(
                        grant,
                        "of " + quoted(claims.getSubject()) + " does not match the grant: its claim "
                                + quoted(required.getKey()) + " is " + (value == null ? "missing" : quoted(value)));
            }
        }
        return claims;
    }

    /** Whether a claim's value matches one of the patterns. An array, such as a list of groups, matches if any element does. */
    private static boolean matches(List<String> patterns, @Nullable Object value) {
        if (value instanceof List<?> elements) {
            return elements.stream().anyMatch(element -> matches(patterns, element));
        }
        return (value instanceof String || value instanceof Number || value instanceof Boolean)
                && Wildcards.anyMatches(patterns, value.toString());
    }

    private static String quoted(@Nullable Object value) {
        return "'" + PlainText.of(value == null ? "" : value.toString()) + "'";
    }

    private static UnauthenticatedException refusal(Grant grant, String why) {
        return new UnauthenticatedException(grant.name(), "the ID token " + why);
    }
}
