package dev.banyan.overlay.group.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.group.records.core.DurableRecord;
import dev.banyan.overlay.group.records.core.RecordId;
import dev.banyan.overlay.net.security.Signer;
import dev.banyan.overlay.net.security.TestAuthority;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A new node receives the records of a deployer whose certificate expired a week ago. */
class ExpiredAuthorTest {
    private final Instant now = Instant.now();
    private final Instant expiry = now.minus(Duration.ofDays(7));

    @TempDir
    private Path directory;

    private TestAuthority authority;
    private Signer expired;
    private RecordService node;

    @BeforeEach
    void start() throws Exception {
        authority = new TestAuthority(directory, "ca");
        expired = authority.expiredSigner("ci", expiry);
        node = new RecordService("web", Optional.of(authority.tls("web", "jdk")), Optional.empty(), List.of(), null);
    }

    @AfterEach
    void stop() {
        node.stop();
    }

    private static DurableRecord record(Signer signer, long sequence) {
        return RecordSignatures.sign(signer, new RecordId("ci", "shop"), sequence, new byte[] {1});
    }

    private boolean accepts(DurableRecord record) {
        return node.submit(record).join();
    }

    @Test
    void afterTheCutoffOnlyTheRecordsThatTheIssuerKnewAreAccepted() throws Exception {
        DurableRecord earlier = record(expired, 1);
        assertThat(Endorsements.signCutoff(List.of(earlier), authority.signer(), now))
                .allMatch(this::accepts);

        assertThat(accepts(earlier)).isTrue();
        assertThat(accepts(record(expired, 2))).isFalse();
        assertThat(accepts(record(authority.tls("ci", "jdk").signer(), 2))).isTrue();
    }

    @Test
    void aRecordStaysValidIfItsCertificateOutlivedTheLastCutoff() {
        assertThat(Endorsements.signCutoff(List.of(), authority.signer(), expiry.minusSeconds(60)))
                .allMatch(this::accepts);

        assertThat(accepts(record(expired, 1))).isTrue();
    }

    @Test
    void aCutoffInTheFutureRejectsNoValidCertificateAndGetsItsRecordsEndorsed() throws Exception {
        List<DurableRecord> known = new ArrayList<>(
                Endorsements.signCutoff(List.of(), authority.signer(), now.plus(Duration.ofDays(10_000))));
        known.add(record(authority.tls("ci", "jdk").signer(), 1));

        assertThat(known).allMatch(this::accepts);
        assertThat(Endorsements.signMissing(known, authority.signer())).hasSize(1);
    }
}
