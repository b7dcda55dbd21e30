package dev.banyan.overlay.net.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.net.URL;
import java.net.URLClassLoader;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;

class SignerTest {
    private static final byte[] STATEMENT = {1, 2, 3};

    private final KeyPair keys = Certificates.newKeyPair();

    @BeforeAll
    static void accelerate() {
        assertThat(Signer.preloadFastEcdsa().toCompletableFuture().join()).isTrue();
    }

    @Test
    void theJdkAndBouncyCastleVerifyEachOthersSignatures() throws Exception {
        Signature jdk = Signature.getInstance("SHA256withECDSA", "SunEC");
        for (int i = 0; i < 20; i++) {
            jdk.initVerify(keys.getPublic());
            jdk.update(STATEMENT);
            assertThat(jdk.verify(Signer.sign(keys.getPrivate(), STATEMENT))).isTrue();

            jdk.initSign(keys.getPrivate());
            jdk.update(STATEMENT);
            assertThat(Signer.verifies(keys.getPublic(), STATEMENT, jdk.sign())).isTrue();
        }
    }

    @Test
    void rejectsAlteredAndMalformedSignatures() {
        byte[] valid = Signer.sign(keys.getPrivate(), STATEMENT);
        byte[] zeros = {0x30, 6, 2, 1, 0, 2, 1, 0};

        assertThat(Signer.verifies(keys.getPublic(), new byte[] {1}, valid)).isFalse();
        assertThat(Signer.verifies(Certificates.newKeyPair().getPublic(), STATEMENT, valid))
                .isFalse();
        assertThat(List.of(new byte[0], zeros, Arrays.copyOf(valid, 40), Arrays.copyOf(valid, valid.length + 1)))
                .noneMatch(signature -> Signer.verifies(keys.getPublic(), STATEMENT, signature));
    }

    @Test
    void signsWithOtherCurves() throws Exception {
        KeyPair other = authority()
                .algorithm(CertificateBuilder.Algorithm.ecp384)
                .buildSelfSigned()
                .getKeyPair();

        assertThat(Signer.verifies(other.getPublic(), STATEMENT, Signer.sign(other.getPrivate(), STATEMENT)))
                .isTrue();
    }

    @Test
    void aCertificateIsAnchoredOnlyByItsIssuersKeyAndWithoutUnknownCriticalExtensions() throws Exception {
        X509Bundle issuer = authority().buildSelfSigned();
        List<X509Certificate> trusted = List.of(issuer.getCertificate());
        CertificateBuilder node = new CertificateBuilder().ecp256().subject("CN=node");

        assertThat(Certificates.isAnchored(List.of(node.buildIssuedBy(issuer).getCertificate()), trusted))
                .isTrue();
        assertThat(Certificates.isAnchored(
                        List.of(node.buildIssuedBy(authority().buildSelfSigned())
                                .getCertificate()),
                        trusted))
                .isFalse();
        node.addExtensionUtf8String("1.2.3.4", true, "unknown");
        assertThat(Certificates.isAnchored(List.of(node.buildIssuedBy(issuer).getCertificate()), trusted))
                .isFalse();
    }

    @Test
    void fallsBackToTheJdkWithoutBouncyCastle() throws Exception {
        URL[] library = {location(Signer.class), location(Logger.class)};
        try (URLClassLoader loader = new URLClassLoader(library, ClassLoader.getPlatformClassLoader())) {
            Class<?> signer = loader.loadClass(Signer.class.getName());
            CompletionStage<?> loaded =
                    (CompletionStage<?>) signer.getMethod("preloadFastEcdsa").invoke(null);

            assertThat(loaded.toCompletableFuture().join()).isEqualTo(false);
            byte[] signature = (byte[])
                    signer.getMethod("sign", PrivateKey.class, byte[].class).invoke(null, keys.getPrivate(), STATEMENT);
            assertThat(Signer.verifies(keys.getPublic(), STATEMENT, signature)).isTrue();
        }
    }

    @Test
    void aCacheKeepsItsBound() {
        BoundedCache<Integer, Integer> cache = new BoundedCache<>();
        int count = 2 * BoundedCache.ENTRIES_MAX;
        IntStream.range(0, count).forEach(key -> cache.put(key, key));

        assertThat(IntStream.range(0, count)
                        .filter(key -> cache.find(key).isPresent())
                        .count())
                .isEqualTo(BoundedCache.ENTRIES_MAX);
    }

    private static CertificateBuilder authority() {
        return new CertificateBuilder().ecp256().subject("CN=ca").setIsCertificateAuthority(true);
    }

    private static URL location(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation();
    }
}
