package dev.banyan.server.cli.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.net.security.Certificates;
import dev.banyan.overlay.net.security.SecretFiles;
import dev.banyan.overlay.node.OverlayNode;
import dev.banyan.server.identity.ca.CertificateAuthority;
import dev.banyan.server.identity.issuer.IssuerDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RenewalTest {
    @TempDir
    Path directory;

    /** Replaces a node's certificate by one of 90 days that expired some days ago, or expires in some days if the number is negative. */
    private static void expire(TokenCluster cluster, String name, int days) throws IOException {
        X509Certificate current = cluster.identity(name).certificate();
        Instant end = Instant.now().minus(Duration.ofDays(days));
        List<X509Certificate> chain = IssuerDirectory.in(
                        cluster.directory("issuer").resolve("state"))
                .ca()
                .read()
                .issue(
                        new CertificateAuthority.Subject(name, current.getPublicKey(), Certificates.isEdge(current)),
                        end.minus(Duration.ofDays(90)),
                        end);
        SecretFiles.write(SecretFiles.Content.of(cluster.identity(name).files().certificate(), chain));
    }

    @Test
    @Tag("long")
    void machinesThatWereOffRenewWithinTheGracePeriodAndNeedATokenAfterIt() throws Exception {
        try (TokenCluster cluster = new TokenCluster(directory).init()) {
            cluster.join(cluster.token(), "web").succeeds();
            cluster.stop("issuer");
            expire(cluster, "issuer", 1000);
            expire(cluster, "web", 30);
            assertThatThrownBy(() -> cluster.embed("web"))
                    .hasMessageContaining("has expired")
                    .hasMessageContaining("cannot reach the issuer");

            cluster.start("issuer");
            cluster.member("web", "main");
            assertThat(Certificates.isEdge(cluster.identity("web").certificate()))
                    .isTrue();
            cluster.stop("web");

            expire(cluster, "web", 181);
            assertThatThrownBy(() -> cluster.embed("web")).hasMessageContaining("run 'banyan join' with a new token");
            cluster.join(cluster.token(), "web").succeeds();
            cluster.member("web", "main");
        }
    }

    @Test
    @Tag("long")
    void theIssuersOwnRenewalKeepsAnEditOfItsTrustedCas() throws Exception {
        try (TokenCluster cluster = new TokenCluster(directory).init()) {
            cluster.stop("issuer");
            expire(cluster, "issuer", -30);
            Path trusted = cluster.identity("issuer").files().trusted();
            String edited = "# about to be rotated\n" + Files.readString(trusted);
            Files.writeString(trusted, edited);
            X509Certificate due = cluster.identity("issuer").certificate();

            cluster.start("issuer");

            await().until(() -> !due.equals(cluster.identity("issuer").certificate()));
            assertThat(trusted).hasContent(edited);
        }
    }

    @Test
    @Tag("long")
    void aRunningNodeRenewsAndFindsAnIssuerThatWasRestoredAtAnotherAddress() throws Exception {
        try (TokenCluster cluster = new TokenCluster(directory).init()) {
            cluster.join(cluster.token(), "web").succeeds();
            OverlayNode web = cluster.embed("web");
            web.join("other").toCompletableFuture().join();
            cluster.stop("issuer");
            expire(cluster, "web", -30);
            web.certificateWatch().orElseThrow().reload();
            String first = web.certificateStatus().orElseThrow().serial();

            await().until(() -> web.certificateStatus().orElseThrow().renewal().problem() != null);
            assertThat(web.metrics().toCompletableFuture().join())
                    .anyMatch(metric -> metric.name().equals("banyan_certificate_renewal_overdue_seconds"));
            assertThat(web.certificateStatus().orElseThrow().renewal().overdueSeconds())
                    .isGreaterThan(Duration.ofDays(5).toSeconds());
            cluster.start("issuer", "banyan.link.port=" + FreePorts.next());

            await().until(() ->
                    !first.equals(web.certificateStatus().orElseThrow().serial()));
            assertThat(web.certificateStatus().orElseThrow().renewal().problem())
                    .isNull();
        }
    }
}
