package dev.banyan.overlay.net.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.pkitesting.CertificateBuilder.Algorithm;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Keys and certificates in the forms in which programs write them and people join them. */
class PemFileTest {
    @TempDir
    Path directory;

    private TestAuthority authority;

    @BeforeEach
    void create() throws Exception {
        authority = new TestAuthority(directory, "ours");
    }

    private static void assertNodeStarts(Map<String, Object> security) {
        NodeTls.of(TestAuthority.section(security), "a").orElseThrow().close();
    }

    @ParameterizedTest
    @EnumSource(names = {"ed25519", "ecp256", "ecp384", "rsa2048"})
    @Tag("long")
    void aNodeMayHaveAnyUsualKey(Algorithm algorithm) throws Exception {
        assertNodeStarts(authority.issueFor(algorithm, "a"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void certificateAndKeyMayBeInOneFileInAnyOrder(boolean keyFirst) throws Exception {
        Map<String, Object> security = authority.issue("a");
        String certificate = Files.readString(Path.of((String) security.get("certificate")));
        String key = Files.readString(Path.of((String) security.get("key")));
        String issuer = Files.readString(authority.trusted());
        Path both = Files.writeString(
                directory.resolve("both.pem"),
                keyFirst ? key + issuer + certificate : "Bag Attributes\n" + certificate + issuer + key);
        security.put("certificate", both.toString());
        security.put("key", both.toString());
        assertNodeStarts(security);
    }

    @Test
    void filesSavedByWindowsAreRead() throws Exception {
        Map<String, Object> security = authority.issue("a");
        Path certificate = Path.of((String) security.get("certificate"));
        Path key = Path.of((String) security.get("key"));
        Files.writeString(certificate, "\uFEFF" + Files.readString(certificate).replace("\n", "\r\n"));
        Files.writeString(key, "\uFEFF" + Files.readString(key), StandardCharsets.UTF_16LE);
        assertNodeStarts(security);
    }

    @Test
    @Tag("long")
    void theOlderFormsOfKeysAreRead() throws Exception {
        KeyPairGenerator curves = KeyPairGenerator.getInstance("EC");
        curves.initialize(new ECGenParameterSpec("secp256r1"));
        ECPrivateKey ec = (ECPrivateKey) curves.generateKeyPair().getPrivate();
        byte[] number = HexFormat.of().parseHex(String.format("%064x", ec.getS()));
        String sec1 = "30310201010420" + HexFormat.of().formatHex(number) + "a00a06082a8648ce3d030107";
        PrivateKey read = pem("EC PRIVATE KEY", HexFormat.of().parseHex(sec1)).key();
        assertThat(((ECPrivateKey) read).getS()).isEqualTo(ec.getS());

        PrivateKey rsa = KeyPairGenerator.getInstance("RSA").generateKeyPair().getPrivate();
        byte[] pkcs8 = rsa.getEncoded();
        // Before it are the lengths, the version and the name of the algorithm.
        byte[] pkcs1 = Arrays.copyOfRange(pkcs8, 26, pkcs8.length);
        assertThat(pem("RSA PRIVATE KEY", pkcs1).key()).isEqualTo(rsa);
    }

    @Test
    void whatCannotBeReadIsConvertedByTheCommandThatTheErrorNames() throws Exception {
        assertThatThrownBy(() -> pem("ENCRYPTED PRIVATE KEY", new byte[9]).key())
                .hasMessageContaining("the key is encrypted")
                .hasMessageContaining("openssl pkey -in " + directory.resolve("x.pem"));
        assertThatThrownBy(() -> pem("OPENSSH PRIVATE KEY", new byte[9]).key()).hasMessageContaining("ssh-keygen -p");
        assertThatThrownBy(() -> pem("CERTIFICATE", new byte[9]).key())
                .hasMessageContaining("no private key found, only CERTIFICATE");
        assertThatThrownBy(() -> pem("EC PRIVATE KEY", new byte[9]).key())
                .hasMessageContaining("the EC PRIVATE KEY cannot be read");
        Path binary = Files.write(directory.resolve("a.p12"), new byte[] {0x30, 1, 0});
        assertThatThrownBy(() -> PemFile.read(binary).key())
                .hasMessageContaining("openssl pkcs12 -nodes -in " + binary);
        assertThatThrownBy(() -> PemFile.read(binary).certificates())
                .hasMessageContaining("openssl pkcs12 -nodes -in " + binary);
    }

    @Test
    void authoritiesMayBeBinary() throws Exception {
        Map<String, Object> security = authority.issue("a");
        byte[] der = PemFile.read(authority.trusted()).certificates().get(0).getEncoded();
        security.put("trusted", Files.write(directory.resolve("ca.der"), der).toString());
        assertNodeStarts(security);
    }

    @ParameterizedTest
    @ValueSource(strings = {"berlin", "BERLIN", "Berlin."})
    void aCertificateMayWriteTheNameOfItsNodeInAnotherCaseOrWithADot(String name) throws Exception {
        Map<String, Object> security = authority.issueFor(Algorithm.ecp256, name);
        NodeTls.of(TestAuthority.section(security), "Berlin").orElseThrow().close();
    }

    @Test
    void opensslIsRefusedForKeysThatItDoesNotSupport() throws Exception {
        Map<String, Object> security = authority.issueFor(Algorithm.ed25519, "a");
        security.put("tls-library", "openssl");
        assertThatThrownBy(() -> assertNodeStarts(security))
                .hasMessageContaining("is openssl, which does not support Ed25519 keys; set it to auto or jdk");
    }

    private PemFile pem(String label, byte[] der) throws IOException {
        String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
        return PemFile.read(Files.writeString(
                directory.resolve("x.pem"),
                "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n"));
    }
}
