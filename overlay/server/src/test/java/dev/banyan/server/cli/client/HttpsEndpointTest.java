package dev.banyan.server.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import org.junit.jupiter.api.Test;

class HttpsEndpointTest {
    /** As the JDK nests the causes of a failed handshake. */
    private static String described(Exception cause) {
        return HttpsEndpoint.describe(new IOException("PKIX failed", new CertificateException("PKIX failed", cause)));
    }

    @Test
    void aRejectedCertificateIsExplainedWithTheNextStep() {
        assertThat(described(new CertPathBuilderException("no path")))
                .contains("set SSL_CERT_FILE")
                .doesNotContain("PKIX");
        assertThat(described(
                        new CertPathValidatorException("invalid", new CertificateExpiredException("NotAfter: May 1"))))
                .contains("has expired", "May 1", "clock")
                .doesNotContain("PKIX");
    }
}
