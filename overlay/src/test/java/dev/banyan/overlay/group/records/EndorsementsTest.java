package dev.banyan.overlay.group.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.group.records.core.DurableRecord;
import dev.banyan.overlay.group.records.core.RecordCore;
import dev.banyan.overlay.group.records.core.RecordId;
import dev.banyan.overlay.group.records.core.RecordTable;
import dev.banyan.overlay.net.security.PeerTrust;
import dev.banyan.overlay.net.security.Revocation;
import dev.banyan.overlay.net.security.Signer;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EndorsementsTest {
    private final X509Bundle former = authority("former");
    private final X509Bundle next = authority("next");
    private final Signer deployer = node(former);
    private final PeerTrust trust = new PeerTrust(List.of(next.getCertificate()));
    private final DurableRecord ledger = record(deployer, "shop", 1);

    EndorsementsTest() throws Exception {}

    private static X509Bundle authority(String name) throws Exception {
        return new CertificateBuilder()
                .ecp256()
                .subject("CN=" + name)
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
    }

    private static Signer node(X509Bundle authority) throws Exception {
        return signer(new CertificateBuilder().ecp256().subject("CN=ci").buildIssuedBy(authority));
    }

    private static Signer signer(X509Bundle bundle) {
        return new Signer(bundle.getKeyPair().getPrivate(), List.of(bundle.getCertificate()));
    }

    private static DurableRecord record(Signer signer, String key, long sequence) {
        return RecordSignatures.sign(signer, new RecordId("ci", key), sequence, new byte[] {1});
    }

    private boolean isCovered(DurableRecord record, List<DurableRecord> endorsements) {
        return Endorsements.isEndorsed(record, new RecordCore(endorsements, any -> true, null).table(), trust);
    }

    @Test
    void coversOnlyTheListedVersionWithItsCertificate() throws Exception {
        List<DurableRecord> endorsements = Endorsements.signMissing(List.of(ledger), signer(next));

        assertThat(isCovered(ledger, endorsements)).isTrue();
        assertThat(isCovered(record(deployer, "shop", 2), endorsements)).isFalse();
        assertThat(isCovered(record(node(former), "shop", 1), endorsements)).isFalse();
    }

    @Test
    void theEndorsementOfAnUntrustedCaCoversNothing() throws Exception {
        assertThat(isCovered(ledger, Endorsements.signMissing(List.of(ledger), signer(authority("removed")))))
                .isFalse();
    }

    @Test
    void aRevocationVoidsAnEndorsedRecord() {
        trust.revoke(new Revocation("ci", Instant.EPOCH, Instant.MAX, List.of(), List.of(), false));

        assertThat(isCovered(ledger, Endorsements.signMissing(List.of(ledger), signer(next))))
                .isFalse();
    }

    @Test
    void signsNothingTwiceAndNothingOfItsOwnNodes() {
        Revocation revocation = new Revocation("old", Instant.EPOCH, Instant.EPOCH, List.of(), List.of(), false);
        List<DurableRecord> known =
                new ArrayList<>(List.of(ledger, RecordSignatures.signRevocation(revocation, signer(former))));
        assertThat(Endorsements.signMissing(known, signer(former))).isEmpty();

        known.addAll(Endorsements.signMissing(known, signer(next)));

        assertThat(known).hasSize(4);
        assertThat(Endorsements.signMissing(known, signer(next))).isEmpty();
    }

    @Test
    void coversAFullQuotaAndKeepsEarlierEntries() {
        List<DurableRecord> known = new ArrayList<>(Endorsements.signMissing(List.of(ledger), signer(next)));
        IntStream.range(0, RecordTable.NODE_QUOTA).forEach(i -> known.add(record(deployer, "name-" + i, 1)));

        List<DurableRecord> endorsements = Endorsements.signMissing(known, signer(next));

        assertThat(isCovered(known.get(RecordTable.NODE_QUOTA), endorsements)).isTrue();
        assertThat(isCovered(ledger, endorsements)).isTrue();
    }
}
