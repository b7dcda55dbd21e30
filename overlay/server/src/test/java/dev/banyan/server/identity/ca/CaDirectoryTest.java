package dev.banyan.server.identity.ca;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.net.security.Certificates;
import dev.banyan.overlay.net.security.NodeTls;
import dev.banyan.overlay.net.security.PemFile;
import dev.banyan.overlay.net.security.SecuritySettings;
import dev.banyan.overlay.net.security.TestAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CaDirectoryTest {
    private static final Duration YEAR = Duration.ofDays(365);

    @TempDir
    Path temporary;

    private CaDirectory authority;
    private final Instant now = Instant.now();

    @BeforeEach
    void create() throws IOException {
        authority = new CaDirectory(temporary.resolve("new/ca"));
        authority.create("banyan", YEAR.multipliedBy(10), now);
    }

    private CaDirectory.Request request(String node, Duration lifetime, boolean replace) {
        return new CaDirectory.Request(node, lifetime, temporary.resolve(node), List.of(), replace);
    }

    private SecuritySettings.Files issue(String node) throws IOException {
        return authority.issue(request(node, YEAR, false), now).files();
    }

    private static Map<String, Object> settings(SecuritySettings.Files files, String library) {
        Map<String, Object> security = new LinkedHashMap<>();
        security.put("certificate", files.certificate().toString());
        security.put("key", files.key().toString());
        security.put("trusted", files.trusted().toString());
        security.put("tls-library", library);
        return security;
    }

    @ParameterizedTest
    @CsvSource({"node-1, jdk", "node-1, openssl", "0, auto", "a_b-, auto"})
    void whatItIssuesMakesTheTlsOfANode(String node, String library) throws IOException {
        NodeTls.of(TestAuthority.section(settings(issue(node), library)), node)
                .orElseThrow()
                .close();
    }

    @Test
    void onlyTheirUserReadsKeys() throws IOException {
        SecuritySettings.Files files = issue("a");
        assertThat(permissions(files.key())).isEqualTo("rw-------");
        assertThat(permissions(files.certificate())).isEqualTo("rw-r--r--");
        assertThat(permissions(files.key().getParent())).isEqualTo("rwx------");
        assertThat(permissions(authority.path().resolve("ca.key"))).isEqualTo("rw-------");
        assertThat(permissions(authority.path())).isEqualTo("rwx------");
    }

    private static String permissions(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    @Test
    void aCertificateDoesNotOutliveItsAuthority() throws IOException {
        Instant end =
                authority.issue(request("a", YEAR.multipliedBy(20), false), now).validUntil();
        X509Certificate own =
                PemFile.read(authority.path().resolve("ca.pem")).certificates().get(0);
        assertThat(end).isEqualTo(own.getNotAfter().toInstant());
    }

    @Test
    void namesKeepToTheLimitsOfRfc5280() throws Exception {
        CertificateAuthority longName = CertificateAuthority.create("c".repeat(64), YEAR, now);
        String host = "h".repeat(60) + ".example.com";
        X509Certificate qualified = issue(longName, host);

        assertThat(qualified.getIssuerX500Principal().getName()).hasSize("CN=".length() + 64);
        assertThat(qualified.getSubjectX500Principal().getName()).hasSize("CN=".length() + 64);
        assertThat(qualified.getSubjectAlternativeNames()).containsExactly(List.of(2, host));
        assertThat(issue(longName, "web_1").getSubjectAlternativeNames()).isNull();
    }

    @Test
    void replacesNoKeyWithoutBeingTold() throws IOException {
        assertThatThrownBy(() -> authority.create("banyan", YEAR, now))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("ca.key already exists");
        byte[] key = Files.readAllBytes(issue("a").key());
        assertThatThrownBy(() -> issue("a")).hasMessageContaining("key.pem already exists; replace it with --replace");
        assertThat(temporary.resolve("a/key.pem")).hasBinaryContent(key);
        authority.issue(request("a", YEAR, true), now);
        assertThat(Files.readAllBytes(temporary.resolve("a/key.pem"))).isNotEqualTo(key);
    }

    @Test
    void saysWhatIsWrongWithAnAuthority() throws IOException {
        assertThatThrownBy(() -> new CaDirectory(temporary.resolve("none")).issue(request("a", YEAR, false), now))
                .hasMessageContaining("there is no CA in")
                .hasMessageContaining("create one with 'banyan ca init'");
        assertThatThrownBy(() -> authority.issue(request("a", YEAR, false), now.plus(YEAR.multipliedBy(11))))
                .hasMessageContaining("expired at");
        Files.delete(authority.path().resolve("ca.key"));
        assertThatThrownBy(() -> issue("a")).hasMessageContaining("ca.key").hasMessageContaining("no such file");
    }

    private X509Certificate issue(CertificateAuthority authority, String node) throws IOException {
        return authority
                .issue(
                        new CertificateAuthority.Subject(
                                node, Certificates.newKeyPair().getPublic(), false),
                        now,
                        now.plus(YEAR))
                .get(0);
    }
}
