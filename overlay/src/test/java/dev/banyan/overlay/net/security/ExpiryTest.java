package dev.banyan.overlay.net.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExpiryTest {
    private final Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);

    private CertificateBuilder authority(int days) {
        return new CertificateBuilder()
                .subject("CN=ca")
                .setIsCertificateAuthority(true)
                .notBefore(now.minus(Duration.ofDays(100)))
                .notAfter(now.plus(Duration.ofDays(days)));
    }

    @Test
    void isThatOfTheLatestCertificateOfTheIssuingKey() throws Exception {
        X509Bundle expired = authority(-1).buildSelfSigned();
        X509Certificate renewed = authority(10)
                .keyPair(expired.getKeyPair())
                .buildIssuedBy(expired)
                .getCertificate();
        X509Certificate namesake = authority(20).buildSelfSigned().getCertificate();
        X509Certificate own = new CertificateBuilder()
                .subject("CN=a")
                .notAfter(now.plus(Duration.ofDays(30)))
                .buildIssuedBy(expired)
                .getCertificate();

        NodeTls.Expiries ends = Expiry.expiries(
                List.of(own, expired.getCertificate()), List.of(expired.getCertificate(), renewed, namesake));

        assertThat(ends.earliest().daysLeft(now)).isEqualTo(10);
        assertThat(ends.own().daysLeft(now)).isEqualTo(30);
    }
}
