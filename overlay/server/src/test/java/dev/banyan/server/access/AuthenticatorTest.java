package dev.banyan.server.access;

import static dev.banyan.server.access.TestIssuer.FIRST;
import static dev.banyan.server.access.TestIssuer.SECOND;
import static dev.banyan.server.access.TestIssuer.sign;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import dev.banyan.overlay.files.fetch.origin.OriginClient;
import dev.banyan.overlay.files.fetch.origin.OriginSettings;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuthenticatorTest {
    private static final Executor OWN_THREAD = task -> new Thread(task).start();

    private final OriginClient origin = OriginClient.of(OriginSettings.defaults());
    private volatile Instant now = Instant.parse("2027-01-01T00:00:00Z");
    private TestIssuer issuer;
    private AccessDirectory directory;
    private Authenticator authenticator;

    @BeforeEach
    void start(@TempDir Path state) throws IOException {
        issuer = new TestIssuer();
        directory = AccessDirectory.in(state);
        put("first-id", 0);
        authenticator = newAuthenticator(OWN_THREAD);
    }

    @AfterEach
    void stop() {
        issuer.close();
        origin.close();
    }

    private Authenticator newAuthenticator(Executor downloads) throws IOException {
        return new Authenticator(directory, new IssuerKeys(() -> origin, downloads, () -> now), () -> now);
    }

    private void put(String id, long expiresMillis) throws IOException {
        put(
                id,
                expiresMillis,
                Map.of("repository", List.of("acme/shop"), "ref", List.of("refs/heads/main", "refs/tags/v*")));
    }

    private void put(String id, long expiresMillis, Map<String, List<String>> claims) throws IOException {
        directory.put(new Grant(
                "ci",
                id,
                new Permissions(List.of("shop"), List.of("*"), "", List.of(Verb.DEPLOY)),
                0,
                expiresMillis,
                null,
                new OidcTrust(issuer.url(), "banyan", claims)));
    }

    private JWTClaimsSet.Builder claims() {
        return issuer.claims(now);
    }

    private Authenticator.Session open(String jwt) {
        return authenticator.openSession("ci", jwt).toCompletableFuture().join();
    }

    private void assertRefused(String jwt, String reason) {
        assertThatThrownBy(() -> open(jwt))
                .cause()
                .isInstanceOf(UnauthenticatedException.class)
                .hasMessageContaining(reason);
    }

    private void assertUnavailable(String jwt) {
        assertThatThrownBy(() -> open(jwt)).hasCauseInstanceOf(IssuerUnavailableException.class);
    }

    @Test
    void acceptsAnyPatternOfAClaimAndDownloadsTheKeysOnce() throws Exception {
        open(sign(claims(), FIRST));
        open(sign(claims().claim("ref", "refs/tags/v1.2"), FIRST));

        assertThat(issuer.keyRequests).hasValue(1);
    }

    @Test
    void refusesWrongAudiencesIssuersAndClaims() throws Exception {
        assertRefused(sign(claims().audience("other"), FIRST), "audience");
        assertRefused(sign(claims().audience(List.of()), FIRST), "audience");
        assertRefused(sign(claims().issuer(issuer.url() + "/other"), FIRST), "another issuer");
        assertRefused(sign(claims().claim("repository", "acme/shop-fork"), FIRST), "'repository' is 'acme/shop-fork'");
        assertRefused(sign(claims().claim("repository", null), FIRST), "'repository' is missing");
        assertRefused(sign(claims().claim("ref", "refs/pull/1/merge"), FIRST), "'ref'");
    }

    @Test
    void refusesTokensOutsideTheirLifetime() throws Exception {
        assertRefused(sign(claims().expirationTime(Date.from(now.minusSeconds(1))), FIRST), "expired");
        assertRefused(sign(claims().expirationTime(null), FIRST), "no expiry");
        assertRefused(sign(claims().notBeforeTime(Date.from(now.plusSeconds(120))), FIRST), "not valid yet");
    }

    @Test
    void refusesUnsignedAndHmacTokensWithoutAskingTheIssuer() throws Exception {
        SignedJWT hmac = new SignedJWT(new JWSHeader(JWSAlgorithm.HS256), claims().build());
        hmac.sign(new MACSigner(FIRST.toPublicKey().getEncoded()));

        assertRefused(new PlainJWT(claims().build()).serialize(), "not a signed JWT");
        assertRefused("bnVsbA.bnVsbA.bnVsbA", "not a signed JWT");
        assertRefused(hmac.serialize(), "not signed with RSA, ECDSA or EdDSA");
        assertThat(issuer.keyRequests).hasValue(0);
    }

    @Test
    void ignoresKeysThatATokenBringsOrNames() throws Exception {
        try (TestIssuer other = new TestIssuer()) {
            other.published = SECOND;
            SignedJWT token = new SignedJWT(
                    new JWSHeader.Builder(JWSAlgorithm.RS256)
                            .keyID(FIRST.getKeyID())
                            .jwk(SECOND.toPublicJWK())
                            .jwkURL(URI.create(other.keysUrl))
                            .build(),
                    claims().build());
            token.sign(new RSASSASigner(SECOND));

            assertRefused(token.serialize(), "not signed by its issuer");
            assertThat(other.keyRequests).hasValue(0);
        }
    }

    @Test
    void downloadsKeysFromTheServerThatTheIssuerNames() throws Exception {
        try (TestIssuer other = new TestIssuer()) {
            issuer.keysUrl = other.keysUrl;
            other.published = SECOND;

            open(sign(claims(), SECOND));
            assertThat(issuer.keyRequests).hasValue(0);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "https://keys.test/k, false, true",
        "http://keys.test/k, true, false",
        "http://127.0.0.1/k, false, false",
        "http://127.0.0.1/k, true, true"
    })
    void onlyALoopbackIssuerMayHaveKeysWithoutHttps(URI keys, boolean isLoopbackIssuer, boolean isAllowed) {
        assertThat(OidcTrust.isSecureUrl(keys, isLoopbackIssuer)).isEqualTo(isAllowed);
    }

    @Test
    void acceptsFurtherAudiencesOnlyIfTheGrantListsThem() throws Exception {
        String token = sign(claims().audience(List.of("vault", "banyan")), FIRST);
        assertRefused(token, "also for the audience 'vault'");

        put("second-id", 0, Map.of("repository", List.of("acme/shop"), "aud", List.of("banyan", "vault")));
        open(token);
        assertRefused(sign(claims().audience("vault"), FIRST), "not 'banyan'");
    }

    @ParameterizedTest
    @CsvSource({"Ed25519, EdDSA", "Ed25519, Ed25519", "Ed448, EdDSA", "Ed448, Ed448"})
    void acceptsEdwardsCurvesBesideKeysThatItDoesNotUnderstand(String curve, String algorithm) throws Exception {
        KeyPair pair = KeyPairGenerator.getInstance(curve).generateKeyPair();
        byte[] encoded = pair.getPublic().getEncoded();
        issuer.otherKeys = """
                {"kty":"EC","crv":"future"},{"kty":"OKP","crv":"%s","x":"%s"},""".formatted(curve, Base64URL.encode(Arrays.copyOfRange(encoded, 12, encoded.length)));
        String header = Base64URL.encode("{\"alg\":\"" + algorithm + "\",\"typ\":\"JOSE\"}") + ".";
        String signed = header + Base64URL.encode(claims().build().toString());
        Signature signature = Signature.getInstance(curve);
        signature.initSign(pair.getPrivate());
        signature.update(signed.getBytes(StandardCharsets.UTF_8));
        String suffix = "." + Base64URL.encode(signature.sign());

        open(signed + suffix);
        now = now.plus(IssuerKeys.DOWNLOAD_INTERVAL);
        assertRefused(header + Base64URL.encode(claims().build().toString()) + suffix, "not signed by its issuer");
    }

    @Test
    void refusesAnAccessToken() throws Exception {
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.RS256)
                        .type(new JOSEObjectType("at+jwt"))
                        .build(),
                claims().build());
        token.sign(new RSASSASigner(FIRST));

        assertRefused(token.serialize(), "has the type 'at+jwt'");
    }

    @Test
    void followsAKeyRotation() throws Exception {
        open(sign(claims(), FIRST));
        issuer.published = SECOND;

        now = now.plus(IssuerKeys.DOWNLOAD_INTERVAL);
        open(sign(claims(), SECOND));
        now = now.plus(IssuerKeys.DOWNLOAD_INTERVAL);
        assertRefused(sign(claims(), FIRST), "not signed by its issuer");
    }

    @Test
    void stopsAcceptingAWithdrawnKey() throws Exception {
        open(sign(claims(), FIRST));
        issuer.published = SECOND;
        now = now.plus(IssuerKeys.FRESH_AGE_MAX);

        assertRefused(sign(claims(), FIRST), "not signed by its issuer");
    }

    @Test
    void tokensWithUnknownKeysShareOneDownload() throws Exception {
        BlockingQueue<Runnable> downloads = new LinkedBlockingQueue<>();
        authenticator = newAuthenticator(downloads::add);
        String unknown = sign(claims(), SECOND);
        List<CompletableFuture<?>> logins = new ArrayList<>();

        for (int i = 0; i < 20; i++) {
            logins.add(authenticator.openSession("ci", unknown).toCompletableFuture());
        }
        downloads.take().run();

        assertThat(logins).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(issuer.keyRequests).hasValue(1);
    }

    @Test
    void usesKnownKeysForALimitedTimeWhileTheIssuerIsDown() throws Exception {
        open(sign(claims(), FIRST));
        issuer.status = 500;

        now = now.plus(IssuerKeys.FRESH_AGE_MAX);
        open(sign(claims(), FIRST));
        now = now.plus(IssuerKeys.STALE_AGE_MAX);
        assertUnavailable(sign(claims(), FIRST));
    }

    @Test
    void aSessionOutlastsItsIdTokenAndARestartButThenExpires() throws Exception {
        Authenticator.Session session = open(sign(claims(), FIRST));
        Authenticator restarted = newAuthenticator(OWN_THREAD);

        now = now.plus(Authenticator.SESSION_LIFETIME).minusSeconds(1);
        assertThat(restarted.authenticate(session.token())).isEqualTo(session.caller());
        now = now.plusSeconds(1);
        assertThatThrownBy(() -> restarted.authenticate(session.token())).hasMessageContaining("expired");
    }

    @Test
    void aSessionEndsWithItsGrant() throws Exception {
        long end = now.plus(Duration.ofMinutes(10)).toEpochMilli();
        put("first-id", end);
        Authenticator.Session session = open(sign(claims(), FIRST));

        put("second-id", 0);

        assertThat(session.caller().expiresMillis()).isEqualTo(end);
        assertThatThrownBy(() -> authenticator.authenticate(session.token()))
                .hasMessageContaining("removed or replaced");
    }

    @Test
    void refusesASessionThatAnotherKeyHasSigned() throws Exception {
        String forged =
                new SessionTokens(new byte[32]).sign(open(sign(claims(), FIRST)).caller());

        assertThatThrownBy(() -> authenticator.authenticate(forged)).isInstanceOf(UnauthenticatedException.class);
    }

    @Test
    void derivesTheJobsOfGitHubAndGitLab() {
        JWTClaimsSet gitHub = claims().issuer("https://token.actions.githubusercontent.com")
                .claim("run_attempt", "2")
                .build();
        JWTClaimsSet gitLab = new JWTClaimsSet.Builder()
                .issuer("https://gitlab.example.com")
                .subject("project_path:acme/shop:ref_type:branch:ref:main")
                .claim("project_path", "acme/shop")
                .claim("job_id", "7")
                .claim("user_login", "bob")
                .build();

        assertThat(CiClaims.job(gitHub)).isEqualTo("https://github.com/acme/shop/actions/runs/42/attempts/2");
        assertThat(CiClaims.job(gitLab)).isEqualTo("https://gitlab.example.com/acme/shop/-/jobs/7");
        assertThat(CiClaims.subject(gitLab)).isEqualTo("project_path:acme/shop:ref_type:branch:ref:main (bob)");
    }
}
