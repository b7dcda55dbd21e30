package dev.banyan.overlay.node;

import com.typesafe.config.ConfigException;
import dev.banyan.overlay.group.enrol.Declaration;
import dev.banyan.overlay.group.enrol.EnrolResponse;
import dev.banyan.overlay.group.enrol.IssuerLocation;
import dev.banyan.overlay.group.enrol.Renewal;
import dev.banyan.overlay.group.records.core.DurableRecord;
import dev.banyan.overlay.net.security.NodeTls;
import dev.banyan.overlay.net.security.Proof;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.overlay.topic.signing.TopicPermissions;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Renews a node's certificate at the issuer and loads it. Does nothing on a node that cannot renew. Thread-safe. */
final class CertificateRenewal {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateRenewal.class);

    private final String nodeName;
    private final Optional<NodeTls> tls;
    private final Optional<Renewal> renewal;
    private final Declaration declaration;

    CertificateRenewal(NodeTrust.Wiring wiring) {
        NodeSettings settings = wiring.settings();
        this.nodeName = settings.name();
        this.tls = wiring.tls();
        this.renewal = wiring.credentials().flatMap(NodeCredentials::renewal);
        TopicPermissions topics = settings.topic().permissions();
        this.declaration = Declaration.of(
                wiring.linkAddress(),
                settings.hook().from(),
                settings.sources().from().patterns(),
                settings.deploy().from(),
                Stream.of(topics.publishers(), topics.stores(), topics.purgers())
                        .flatMap(rules -> rules.rules().stream())
                        .flatMap(rule -> rule.nodes().patterns().stream())
                        .toList());
    }

    /** The state of renewal; empty if the node knows no issuer. */
    Optional<Renewal.Status> status() {
        return renewal.flatMap(it -> it.status(tls.orElseThrow().signer().certificate()));
    }

    /** Renews and reloads the certificate if due, or else sends the issuer a changed {@link Declaration}. Blocks. */
    void renewIfDue(NodeCredentials credentials) {
        if (renewal.isPresent()
                && renewal.get()
                        .renewOrDeclareIfDue(
                                credentials.tls().signer(), credentials.watch().files(), declaration)) {
            try {
                credentials.watch().reload();
            } catch (ConfigException e) {
                LOG.error("node {} cannot use its renewed certificate: {}", nodeName, e.getMessage());
            }
        }
    }

    /** Directs all later renewal requests to an issuer that runs in this process. */
    void useLocalIssuer(Function<byte[], EnrolResponse> issuer) {
        renewal.ifPresent(it -> it.useLocalIssuer(issuer));
    }

    /** Handles a record in which the issuer announces its {@link IssuerLocation}. */
    void issuerAnnounced(DurableRecord record) {
        renewal.ifPresent(it -> it.issuerAnnounced(
                IssuerLocation.decode(record.body()),
                Proof.decode(record.proof()).signer(),
                tls.orElseThrow().signer().certificate()));
    }

    void stop() {
        renewal.ifPresent(Renewal::stop);
    }
}
