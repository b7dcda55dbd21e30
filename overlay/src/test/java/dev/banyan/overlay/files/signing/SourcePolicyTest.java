package dev.banyan.overlay.files.signing;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.FileDamage;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.engine.bulk.transfer.TransferSignature;
import dev.banyan.overlay.net.security.Certificates;
import dev.banyan.overlay.net.security.NodeNames;
import dev.banyan.overlay.net.security.NodeTls;
import dev.banyan.overlay.net.security.Revocation;
import dev.banyan.overlay.net.security.TestAuthority;
import dev.banyan.tree.protocol.NodeId;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SourcePolicyTest {
    private static final SourceSettings STRICT =
            new SourceSettings(new NodeNames(List.of("*")), List.of(), Duration.ZERO);
    private static final byte[] DIGEST = new byte[32];

    @TempDir
    Path directory;

    private TestAuthority authority;
    private NodeTls web;
    private Instant now = Instant.now();
    private int commits;

    @BeforeEach
    void createCa() throws Exception {
        authority = new TestAuthority(directory, "ours");
        web = authority.tls("web", "jdk");
    }

    private SourcePolicy policy(NodeTls tls) {
        return new SourcePolicy(STRICT, "c", Optional.of(tls), Optional.of(directory.resolve("signed")), () -> now);
    }

    private static TransferHeader header(long incarnation, long number, RecipientSet recipients) {
        return new TransferHeader(
                new TransferId("build", incarnation, number),
                new NodeId("build", incarnation, "b:1"),
                "app",
                5,
                FileMetadata.UNKNOWN,
                16_384,
                1,
                recipients,
                new TransferKind.File(0));
    }

    /** Each call is a restart of the recipient. */
    private void receive(NodeTls source, TransferHeader sent, TransferHeader received) throws StoreException {
        SourcePolicy.Verification check =
                policy(web).verification("g", received, () -> false).orElseThrow();
        check.addSignature(policy(source).sign("g", sent, DIGEST).orElseThrow());
        check.commitIfAuthentic(received, DIGEST, () -> commits++);
    }

    private void receive(NodeTls source, long incarnation, long number) throws StoreException {
        receive(source, header(incarnation, number, RecipientSet.ALL), header(incarnation, number, RecipientSet.ALL));
    }

    @Test
    void theSameOrAnEarlierTransferIsRejectedAfterARestart() throws Exception {
        NodeTls build = authority.tls("build", "jdk");
        receive(build, 5, 2);

        assertThatThrownBy(() -> receive(build, 5, 2)).hasMessageContaining("replay");
        assertThatThrownBy(() -> receive(build, 5, 1)).hasMessageContaining("replay");
        assertThatThrownBy(() -> receive(build, 4, 9)).hasMessageContaining("replay");
        receive(build, 6, 1);
        assertThat(commits).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"empty", "zeros", "later", "not UTF-8"})
    @Tag("long")
    void aDamagedPositionDoesNotBlockItsName(String damage) throws Exception {
        NodeTls build = authority.tls("build", "jdk");
        receive(build, 5, 2);
        Path file = FileDamage.onlyFile(directory.resolve("signed"));
        String text = Files.readString(file);
        String damaged = switch (damage) {
            case "empty" -> "";
            case "zeros" -> "\0".repeat(text.length());
            case "later" -> text.replace("build/5/", "build/7/");
            default -> text.replace("build/5/", "build/\u00b5/");
        };
        Files.writeString(file, damaged, StandardCharsets.ISO_8859_1);

        receive(build, 5, 3);

        assertThatThrownBy(() -> receive(build, 5, 2)).hasMessageContaining("rejected as a replay");
    }

    private static TransferHeader sentAt(String name, long number, Instant time) {
        return header(5, number, RecipientSet.ALL).withNameAndKind(name, new TransferKind.File(time.toEpochMilli()));
    }

    @Test
    @Tag("long")
    void oldNamesBeyondTheLimitLoseTheirFilesAndStillRejectAReplay() throws Exception {
        NodeTls build = authority.tls("build", "jdk");
        TransferHeader old = sentAt("old", 1, now.minus(Duration.ofDays(2)));
        receive(build, old, old);
        Path signed = directory.resolve("signed");
        Path file = FileDamage.onlyFile(signed);
        for (int name = 0; name < ReplayGuard.NAMES_MAX; name++) {
            Files.createLink(signed.resolve(Integer.toString(name)), file);
        }

        TransferHeader recent = sentAt("recent", 3, now);
        receive(build, recent, recent);

        await().untilAsserted(
                        () -> assertThat(signed.toFile().list()).hasSize(2).contains("merged"));
        assertThatThrownBy(() -> receive(build, old, old)).hasMessageContaining("rejected as a possible replay");
        assertThatThrownBy(() -> receive(build, recent, recent)).hasMessageContaining("rejected as a replay");
        TransferHeader beforeClockChange =
                header(4, 9, RecipientSet.ALL).withNameAndKind("old", new TransferKind.File(now.toEpochMilli()));
        assertThatThrownBy(() -> receive(build, beforeClockChange, beforeClockChange))
                .hasMessageContaining("rejected as a possible replay");
        TransferHeader slow = sentAt("old", 2, now.minus(Duration.ofHours(23)));
        receive(build, slow, slow);
        assertThat(commits).isEqualTo(3);
    }

    @Test
    void positionsOfALaterFormatAreNotTakenForDamage() throws Exception {
        NodeTls build = authority.tls("build", "jdk");
        receive(build, 5, 2);
        Files.writeString(FileDamage.onlyFile(directory.resolve("signed")), "banyan-signed 2\nunknown\n");

        assertThatThrownBy(() -> receive(build, 5, 2)).hasMessageContaining("later format");
    }

    @Test
    void aPositionWithoutAChecksumStillRejectsAReplay() throws Exception {
        NodeTls build = authority.tls("build", "jdk");
        receive(build, 5, 2);
        Path file = FileDamage.onlyFile(directory.resolve("signed"));
        Files.writeString(file, Files.readString(file).replaceAll(" crc32c:.*", ""));

        assertThatThrownBy(() -> receive(build, 5, 2)).hasMessageContaining("rejected as a replay");
    }

    @Test
    void aRevokedKeyNeitherSignsNorBlocksItsSuccessor() throws Exception {
        NodeTls stolen = authority.tls("build", "jdk");
        receive(stolen, Long.MAX_VALUE, 1);
        web.trust()
                .revoke(new Revocation(
                        "build",
                        now,
                        Instant.EPOCH,
                        List.of(Certificates.keyId(stolen.signer().certificate().getPublicKey())),
                        List.of(),
                        false));

        assertThatThrownBy(() -> receive(stolen, Long.MAX_VALUE, 2)).hasMessageContaining("has been revoked");
        receive(authority.tls("build", "jdk"), 7, 1);
        assertThat(commits).isEqualTo(2);
    }

    @Test
    void aSignatureExpiresWithTheCertificateThatItWasMadeWith() throws Exception {
        NodeTls build = authority.tls("build", "jdk");
        TransferHeader header = header(1, 1, RecipientSet.ALL);
        byte[] old = TransferStatement.of("c", "g", header, DIGEST, now.minus(Duration.ofDays(2)))
                .encode();
        SourcePolicy.Verification check =
                policy(web).verification("g", header, () -> false).orElseThrow();
        check.addSignature(new TransferSignature(old, build.signer().sign(old).encode()));

        assertThatThrownBy(() -> check.commitIfAuthentic(header, DIGEST, () -> commits++))
                .hasMessageContaining("expired at");
    }

    @Test
    void aRelayCannotAddARecipient() throws Exception {
        NodeTls build = authority.tls("build", "jdk");
        TransferHeader selection = header(1, 1, RecipientSet.selection(List.of("canary", "web"), "role=web"));
        RecipientSet announced = selection.recipients().announced();

        assertThatThrownBy(() -> receive(build, selection, selection.withRecipients(announced.plus("db"))))
                .hasMessageContaining("recipient list");
        assertThatThrownBy(() -> receive(
                        build, header(1, 1, new RecipientSet(List.of("canary"))), header(1, 1, RecipientSet.ALL)))
                .hasMessageContaining("recipient list");
        receive(build, selection, selection.withRecipients(announced.plus("web")));
        assertThat(commits).isEqualTo(1);
    }

    @Test
    void aSignatureFromARemovedCaWaitsForItsSuccessorAndIsRejectedWithoutOne() throws Exception {
        TransferHeader header = header(1, 1, RecipientSet.ALL);
        TransferSignature former = policy(new TestAuthority(directory, "removed").tls("build", "jdk"))
                .sign("g", header, DIGEST)
                .orElseThrow();
        SourceSettings patient = new SourceSettings(new NodeNames(List.of("*")), List.of(), Duration.ofHours(1));
        SourcePolicy.Verification check = new SourcePolicy(patient, "c", Optional.of(web), Optional.empty(), () -> now)
                .verification("g", header, () -> false)
                .orElseThrow();

        check.addSignature(former);
        CompletableFuture<?> ready = check.whenReady();
        assertThat(ready).isNotDone();
        assertThatThrownBy(() -> check.commitIfAuthentic(header, DIGEST, () -> commits++))
                .hasMessageContaining("does not trust");

        policy(authority.tls("build", "jdk"))
                .keepSigned(
                        "g",
                        header,
                        DIGEST,
                        new SourcePolicy.Outgoing(Optional.of(former), check::addSignature, ready));
        assertThat(ready).succeedsWithin(SOON);
        check.commitIfAuthentic(header, DIGEST, () -> commits++);
        assertThat(commits).isEqualTo(1);
    }
}
