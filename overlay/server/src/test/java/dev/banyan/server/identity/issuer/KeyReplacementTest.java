package dev.banyan.server.identity.issuer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.group.enrol.Declaration;
import dev.banyan.overlay.group.enrol.EnrolRequest;
import dev.banyan.overlay.group.enrol.EnrolResponse;
import dev.banyan.overlay.group.enrol.IdentityDirectory;
import dev.banyan.overlay.group.enrol.JoinToken;
import dev.banyan.overlay.group.enrol.KeyReplacement;
import dev.banyan.overlay.group.enrol.Renewal;
import dev.banyan.overlay.group.records.RecordSignatures;
import dev.banyan.overlay.group.records.core.DurableRecord;
import dev.banyan.overlay.net.proxy.ProxySettings;
import dev.banyan.overlay.net.security.Certificates;
import dev.banyan.overlay.net.security.NodeTls;
import dev.banyan.overlay.net.security.PeerTrust;
import dev.banyan.overlay.net.security.Revocation;
import dev.banyan.overlay.net.security.SecretFiles;
import dev.banyan.overlay.net.security.SecuritySettings;
import dev.banyan.overlay.net.security.Signer;
import dev.banyan.overlay.net.security.TestAuthority;
import dev.banyan.server.identity.kubernetes.PodIdentity;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Renewals at an issuer without a node. */
@Tag("long")
class KeyReplacementTest {
    private static final Declaration NOTHING = new Declaration("", List.of());

    @TempDir
    Path root;

    private Instant now = Instant.now();
    private IssuerDirectory directory;
    private IdentityDirectory identity;
    private SecuritySettings.Files files;
    private PeerTrust trust;
    private Issuer issuer;
    private JoinToken token;
    private Signer first;

    private record Host(String name, String cluster, String linkAddress, List<String> seedNodes, PeerTrust trust)
            implements Issuer.Host {
        @Override
        public boolean isMember(String node) {
            return false;
        }

        @Override
        public Optional<PodIdentity> podOf(String token) {
            return Optional.empty();
        }

        @Override
        public List<String> recordDigestsOf(String node) {
            return List.of();
        }

        @Override
        public void publish(DurableRecord record) {
            trust.revoke(RecordSignatures.revocationIn(record).orElseThrow());
        }
    }

    @BeforeEach
    void enrol() throws IOException {
        directory = IssuerDirectory.in(root);
        directory.create("c", now);
        trust = new PeerTrust(List.of(directory.ca().read().certificate()));
        startIssuer();
        identity = IdentityDirectory.in(root);
        files = identity.files();
        token = directory.createToken(
                new TokenEntry.Terms(0, false, List.of(), false, List.of()),
                Duration.ZERO,
                List.of("127.0.0.1:7360"),
                now);
        identity.store("web", (EnrolResponse.Granted) join(Optional.empty()), token.issuer(), NOTHING);
        first = stored();
    }

    private EnrolResponse join(Optional<KeyPair> next) throws IOException {
        KeyPair keys = identity.loadOrCreateKeys();
        return handle(EnrolRequest.join(token, "web", keys.getPublic(), NOTHING).encode(keys.getPrivate(), next));
    }

    private void startIssuer() throws IOException {
        issuer = new Issuer(
                directory,
                IssuerSettings.from(Section.at(ConfigFactory.defaultReference(), "banyan.issuer")),
                new Host("issuer", "c", "127.0.0.1:7360", List.of(), trust),
                () -> now);
    }

    private EnrolResponse handle(byte[] request) {
        return issuer.handle("here", request);
    }

    private EnrolResponse request(Signer own, Optional<KeyPair> next) {
        now = now.plus(Duration.ofDays(1));
        return handle(EnrolRequest.of(EnrolRequest.Purpose.RENEW, token.issuer().keyId(), "web", own, NOTHING)
                .encode(own.key(), next));
    }

    private Signer stored() throws IOException {
        return Signer.read(files.key(), files.certificate());
    }

    private Signer renew() throws IOException {
        now = now.plus(Duration.ofDays(45));
        Renewal renewal = new Renewal("web", identity, ProxySettings.DIRECT, () -> now);
        renewal.useLocalIssuer(this::handle);
        renewal.renew(files, NOTHING);
        assertThat(Files.readString(files.key())).containsOnlyOnce("BEGIN PRIVATE KEY");
        return stored();
    }

    @Test
    @Tag("smoke")
    void eachRenewalHasANewKeyAndTheFormerOneCannotRenew() throws IOException {
        assertThat(List.of(first.key(), renew().key(), renew().key())).doesNotHaveDuplicates();
        assertThat(request(first, Optional.of(Certificates.newKeyPair())).toString())
                .contains("revoked or replaced");
    }

    @Test
    void aRenewalWhoseResponseWasLostIsRepeatedWithTheSameKey() throws IOException {
        Optional<KeyPair> next = KeyReplacement.begin(files).next();
        request(first, next);
        startIssuer();

        assertThat(stored()).isEqualTo(first);
        assertThat(renew().key()).isEqualTo(next.orElseThrow().getPrivate());
    }

    @Test
    void aResponseThatArrivesAfterTheNodeHasStoppedIsLeftToTheNextStart() throws IOException {
        now = now.plus(Duration.ofDays(1));
        Renewal renewal = new Renewal("web", identity, ProxySettings.DIRECT, () -> now);
        renewal.useLocalIssuer(request -> {
            renewal.stop();
            return handle(request);
        });

        assertThatThrownBy(() -> renewal.renew(files, NOTHING)).hasMessage("the node has stopped");

        assertThat(stored()).isEqualTo(first);
        assertThat(renew().key()).isNotEqualTo(first.key());
    }

    @Test
    void aMachineWhoseResponseWasLostCanJoinAgainUnderItsName() throws IOException {
        Optional<KeyPair> next = KeyReplacement.begin(files).next();
        request(first, next);

        assertThat(join(Optional.empty())).isInstanceOf(EnrolResponse.Refused.class);
        assertThat(join(next)).isInstanceOf(EnrolResponse.Granted.class);
    }

    @Test
    void aCrashBetweenTheTwoFilesLeavesTheNewKeyInUse() throws IOException {
        KeyPair next = KeyReplacement.begin(files).next().orElseThrow();
        now = now.minus(Duration.ofDays(1));
        SecretFiles.write(SecretFiles.Content.of(
                files.certificate(), ((EnrolResponse.Granted) request(first, Optional.of(next))).chain()));

        Section security = TestAuthority.section(Map.of(
                "key",
                files.key().toString(),
                "certificate",
                files.certificate().toString(),
                "trusted",
                files.trusted().toString()));
        try (NodeTls tls = NodeTls.of(security, "web").orElseThrow()) {
            assertThat(tls.signer().key()).isEqualTo(next.getPrivate());
        }
        assertThat(identity.loadOrCreateKeys().getPublic()).isEqualTo(next.getPublic());
        assertThat(renew().key()).isNotIn(first.key(), next.getPrivate());
    }

    @Test
    void aFileWithKeyAndCertificateKeepsBoth() throws IOException {
        Path both = root.resolve("both.pem");
        SecretFiles.write(SecretFiles.Content.of(both, first));
        files = new SecuritySettings.Files(both, both, files.trusted());

        assertThat(renew().key()).isNotEqualTo(first.key());
    }

    @Test
    void aKeyFileThatCannotBeWrittenDoesNotPreventTheRenewal() throws IOException {
        Files.createDirectories(Path.of(files.key() + AtomicFile.TEMPORARY_SUFFIX, "obstacle"));

        assertThat(renew()).isNotEqualTo(first).extracting(Signer::key).isEqualTo(first.key());
    }

    @Test
    void aCertificateForTheCurrentKeyDiscardsTheNextOne() throws IOException {
        String before = Files.readString(files.key());

        KeyReplacement.begin(files).finish(((EnrolResponse.Granted) request(first, Optional.empty())).chain());

        assertThat(files.key()).hasContent(before);
        assertThat(stored()).isNotEqualTo(first);
    }

    @Test
    void theNextKeyMustSignTheRequest() throws IOException {
        KeyPair claimed = new KeyPair(renew().certificate().getPublicKey(), first.key());

        assertThat(request(first, Optional.of(claimed))).isInstanceOf(EnrolResponse.Refused.class);
    }

    @Test
    void aRevocationThatWasSignedBeforeARenewalCoversTheNewKey() throws IOException {
        String key = Certificates.keyId(renew().certificate().getPublicKey());
        assertCoversTheNextKey(new Revocation("web", Instant.EPOCH, now, List.of(key), List.of(), false));
    }

    @Test
    void aRegistryOfAnEarlierReleaseTracesRenewalsBackToItsKey() throws IOException {
        String key = Certificates.keyId(first.certificate().getPublicKey());
        Files.writeString(directory.path().resolve("nodes/web.json"), """
                {"format":1,"name":"web","keyId":"%s","edge":true,"validFromMillis":1000,"token":"","byName":false,
                "declaration":{"linkAddress":"","senders":[]}}
                """.formatted(key));
        startIssuer();

        assertCoversTheNextKey(new Revocation("web", Instant.EPOCH, Instant.EPOCH, List.of(key), List.of(), false));
    }

    private void assertCoversTheNextKey(Revocation revocation) throws IOException {
        X509Certificate renewed = renew().certificate();
        startIssuer();
        trust.revoke(revocation);
        assertThatThrownBy(this::renew).hasMessageContaining("revoked or replaced");

        issuer.extendRevocations();

        assertThat(trust.revocationsCovering(renewed)).hasSize(1);
    }

    private EnrolResponse joinAs(String name, List<String> allowed) throws IOException {
        JoinToken fresh = directory.createToken(
                new TokenEntry.Terms(1, false, allowed, false, List.of()),
                Duration.ZERO,
                List.of("127.0.0.1:7360"),
                now);
        KeyPair keys = Certificates.newKeyPair();
        return handle(
                EnrolRequest.join(fresh, name, keys.getPublic(), NOTHING).encode(keys.getPrivate(), Optional.empty()));
    }

    @Test
    void aDamagedEntryOfAnotherNodeKeepsItsNameAndThoseThatItMayHaveReserved() throws IOException {
        Path file = Files.writeString(directory.path().resolve("nodes/db.json"), "{");
        startIssuer();

        assertThat(renew()).isNotEqualTo(first);
        assertThat(joinAs("named", List.of("named"))).isInstanceOf(EnrolResponse.Granted.class);
        assertThat(joinAs("DB", List.of("db")).toString()).contains("RETRY");
        assertThat(joinAs("sender", List.of()).toString()).contains("RETRY");

        Files.delete(file);
        assertThat(joinAs("sender", List.of())).isInstanceOf(EnrolResponse.Granted.class);
    }

    @Test
    void aNodeWithADamagedEntryCannotRenewUntilItIsRestored() throws IOException {
        renew();
        Path file = directory.path().resolve("nodes/web.json");
        byte[] intact = Files.readAllBytes(file);
        Files.writeString(file, "{");
        startIssuer();

        assertThat(request(first, Optional.empty()).toString()).contains("RETRY");

        Files.write(file, intact);
        assertThat(request(first, Optional.empty()).toString()).contains("revoked or replaced");
        assertThat(request(stored(), Optional.empty())).isInstanceOf(EnrolResponse.Granted.class);
    }

    @Test
    void aDamagedTokenAffectsNoOther() throws IOException {
        Files.writeString(directory.path().resolve("tokens/" + token.id() + ".json"), "{");

        assertThat(joinAs("other", List.of())).isInstanceOf(EnrolResponse.Granted.class);
        assertThat(join(Optional.empty())).isInstanceOf(EnrolResponse.Refused.class);
        assertThat(directory.hasToken(token)).isFalse();
    }

    @Test
    void anIssuerThatWasRestoredFromABackupAcceptsALaterKey() throws IOException {
        EnrolledNode backup = directory.node("web").orElseThrow();
        Signer second = renew();
        directory.write(backup);
        startIssuer();

        assertThat(renew().key()).isNotEqualTo(second.key());
    }
}
