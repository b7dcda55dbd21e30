package dev.banyan.overlay.node;

import dev.banyan.overlay.group.enrol.IdentityDirectory;
import dev.banyan.overlay.group.enrol.Renewal;
import dev.banyan.overlay.net.link.EnrolmentPort;
import dev.banyan.overlay.net.security.CertificateWatch;
import dev.banyan.overlay.net.security.Certificates;
import dev.banyan.overlay.net.security.NodeTls;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Optional;

/**
 * The TLS material of a node that has certificates. The material is read before any port opens.
 *
 * @param renewal renews the certificate at the issuer, the node that signs certificates; empty without a state
 *     directory
 * @param enrolment serves requests for certificates; empty unless the node starts as the issuer
 */
record NodeCredentials(
        NodeTls tls, CertificateWatch watch, Optional<Renewal> renewal, Optional<EnrolmentPort> enrolment) {
    /** Returns empty if the node has no certificates. Blocks. */
    static Optional<NodeCredentials> read(Section banyan, NodeSettings settings, Optional<EnrolmentPort> enrolment)
            throws IOException {
        Section security = banyan.section("security");
        Optional<Renewal> renewal = settings.stateDirectory().isEmpty()
                        || settings.security().credentials().isEmpty()
                ? Optional.empty()
                : Optional.of(new Renewal(
                        settings.name(),
                        IdentityDirectory.in(settings.stateDirectory().get()),
                        settings.link().proxy(),
                        InstantSource.system()));
        Optional<NodeTls> tls = NodeTls.of(security, settings.name());
        if (tls.isPresent()
                && !settings.edge().isEdge()
                && Certificates.isEdge(tls.get().signer().certificate())) {
            tls.get().close();
            throw banyan.invalid(
                    "role",
                    "must be edge, because the node's certificate is that of an edge node, was core; to run a core node, join with a token from 'banyan token create --core'");
        }
        return tls.map(own -> new NodeCredentials(
                own, new CertificateWatch(own, security, settings.name(), InstantSource.system()), renewal, enrolment));
    }
}
