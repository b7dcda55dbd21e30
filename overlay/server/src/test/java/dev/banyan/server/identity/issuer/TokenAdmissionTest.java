package dev.banyan.server.identity.issuer;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.group.enrol.Declaration;
import dev.banyan.overlay.group.enrol.EnrolRequest;
import dev.banyan.overlay.group.enrol.EnrolResponse;
import dev.banyan.overlay.group.enrol.IdentityDirectory;
import dev.banyan.overlay.group.enrol.JoinToken;
import dev.banyan.overlay.group.records.RecordSignatures;
import dev.banyan.overlay.group.records.core.DurableRecord;
import dev.banyan.overlay.net.security.PeerTrust;
import dev.banyan.overlay.net.security.Revocation;
import dev.banyan.server.identity.kubernetes.PodIdentity;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokenAdmissionTest {
    private static final String GRANTED = "granted";

    /** By service account token. */
    private static final Map<String, PodIdentity> PODS = Map.of(
            "edge-on-m1", new PodIdentity("ns:edge", "edge-a", "m1"),
            "edge-on-m2", new PodIdentity("ns:edge", "edge-b", "m2"),
            "core-on-m2", new PodIdentity("ns:core", "core-1", "m2"));

    @TempDir
    Path root;

    private Instant now = Instant.now();
    private IssuerDirectory directory;
    private PeerTrust trust;
    private Issuer issuer;

    private record Host(String name, String cluster, String linkAddress, List<String> seedNodes, PeerTrust trust)
            implements Issuer.Host {
        @Override
        public boolean isMember(String node) {
            return false;
        }

        @Override
        public Optional<PodIdentity> podOf(String token) {
            return Optional.ofNullable(PODS.get(token));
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
    void start() throws IOException {
        directory = IssuerDirectory.in(root);
        directory.create("c", now);
        trust = new PeerTrust(List.of(directory.ca().read().certificate()));
        issuer = new Issuer(
                directory,
                IssuerSettings.from(Section.at(ConfigFactory.defaultReference(), "banyan.issuer")),
                new Host("issuer", "c", "127.0.0.1:7360", List.of(), trust),
                () -> now);
    }

    private JoinToken token(boolean core, String serviceAccount) throws IOException {
        return directory.createToken(
                new TokenEntry.Terms(0, core, List.of(), true, List.of(), serviceAccount),
                Duration.ZERO,
                List.of("127.0.0.1:7360"),
                now);
    }

    /** Joins with a new key, and returns {@link #GRANTED} or the refusal. */
    private String join(JoinToken token, String proof, String name) throws IOException {
        now = now.plusSeconds(2);
        KeyPair keys =
                IdentityDirectory.in(Files.createTempDirectory(root, name)).loadOrCreateKeys();
        JoinToken presented = JoinToken.parse(token.withProof(proof).text());
        byte[] request = EnrolRequest.join(presented, name, keys.getPublic(), new Declaration("", List.of()))
                .encode(keys.getPrivate(), Optional.empty());
        return issuer.handle("here", request) instanceof EnrolResponse.Refused refused ? refused.text() : GRANTED;
    }

    /** As a revocation that arrives through the admin API or from another node. */
    private void revoke(String name) {
        trust.revoke(new Revocation(name, now, now, List.of(), List.of(), false));
    }

    @Test
    void aHostOfTheChartCannotTakeAnothersName() throws IOException {
        JoinToken token = token(false, "ns:edge");
        assertThat(join(token, "edge-on-m2", "m2")).isEqualTo(GRANTED);

        assertThat(join(token, "edge-on-m1", "m2")).contains("only as m1");
        assertThat(List.of(join(token, "", "m2"), join(token, "expired", "m2"), join(token, "core-on-m2", "m2")))
                .allMatch(refusal -> refusal.contains("only the pods of the Helm chart"));
        assertThat(trust.revocations()).isEmpty();
    }

    @Test
    void aRebuiltHostOfTheChartRegainsItsName() throws IOException {
        JoinToken token = token(false, "ns:edge");
        join(token, "edge-on-m2", "m2");

        assertThat(join(token, "edge-on-m2", "m2")).isEqualTo(GRANTED);
        assertThat(trust.revocationsOf("m2")).hasSize(1);
    }

    @Test
    void aCorePodJoinsOnlyUnderItsOwnName() throws IOException {
        JoinToken token = token(true, "ns:core");

        assertThat(join(token, "core-on-m2", "core-2")).contains("only as core-1");
        assertThat(join(token, "core-on-m2", "core-1")).isEqualTo(GRANTED);
    }

    @Test
    void aRevokedHostOfTheChartStaysOutWhileOthersJoin() throws IOException {
        JoinToken token = token(false, "ns:edge");
        join(token, "edge-on-m2", "m2");

        revoke("m2");

        assertThat(join(token, "edge-on-m2", "m2")).contains("has been revoked");
        assertThat(join(token, "edge-on-m2", "alias")).contains("only as m2");
        assertThat(join(token, "edge-on-m1", "m1")).isEqualTo(GRANTED);
    }

    @Test
    void aRevocationDeletesTheTokenOfItsNodeButAReplacementDoesNot() throws IOException {
        JoinToken token = token(false, "");
        join(token, "", "web");
        join(token, "", "web");
        assertThat(join(token, "", "thief")).isEqualTo(GRANTED);

        revoke("thief");

        assertThat(join(token, "", "alias")).contains("--keep-token");
        assertThat(directory.tokens()).isEmpty();
    }
}
