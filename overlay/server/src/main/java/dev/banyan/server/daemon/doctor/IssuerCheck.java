package dev.banyan.server.daemon.doctor;

import com.typesafe.config.ConfigException;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.group.enrol.EnrolException;
import dev.banyan.overlay.group.enrol.EnrolResponse;
import dev.banyan.overlay.group.enrol.IdentityDirectory;
import dev.banyan.overlay.group.enrol.IssuerClient;
import dev.banyan.overlay.group.enrol.IssuerLocation;
import dev.banyan.overlay.group.enrol.JoinSettings;
import dev.banyan.overlay.group.status.NodeStatus;
import dev.banyan.overlay.net.proxy.ProxySettings;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.server.daemon.ServerSettings;
import dev.banyan.server.identity.issuer.IssuerDirectory;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Checks that a node can obtain or renew its certificate. */
final class IssuerCheck {
    private static final String CHECK_NAME = "issuer";

    /** A renewal overdue by less than this is only a warning, as failures are normal while the issuer restarts. */
    private static final Duration OVERDUE_TOLERANCE = Duration.ofHours(1);

    private IssuerCheck() {}

    /** Checks a node that has a join token but no certificate yet. */
    static List<Finding> beforeJoining(OverlaySettings settings) {
        try {
            ServerSettings.validate(settings);
            new IssuerClient(
                            new JoinSettings(Section.at(settings.config(), "banyan.join"), System.getenv())
                                    .token()
                                    .issuer(),
                            ProxySettings.from(Section.at(settings.config(), "banyan.link")))
                    .probe();
            return List.of(Finding.warning(
                    CHECK_NAME, "the node has not joined yet; start it, and run this again for the other checks"));
        } catch (ConfigException | IOException e) {
            return List.of(Finding.problem(CHECK_NAME, "the node cannot join: " + e.getMessage()));
        }
    }

    /** Whether an issuer renews the node's certificate. */
    static boolean hasIssuer(NodeSettings settings) {
        try {
            return issuer(settings).isPresent();
        } catch (IOException e) {
            return false;
        }
    }

    private static Optional<IssuerLocation> issuer(NodeSettings settings) throws IOException {
        return settings.stateDirectory().isEmpty()
                        || settings.security().credentials().isEmpty()
                ? Optional.empty()
                : IdentityDirectory.in(settings.stateDirectory().get()).issuer();
    }

    static List<Finding> run(Section banyan, NodeSettings settings, Optional<NodeStatus> runningStatus) {
        List<Finding> findings = new ArrayList<>();
        runningStatus
                .map(NodeStatus::certificate)
                .map(NodeStatus.Certificate::renewal)
                .filter(renewal -> renewal.problem() != null)
                .ifPresent(renewal -> findings.add(new Finding(
                        CHECK_NAME,
                        renewal.overdueSeconds() > OVERDUE_TOLERANCE.toSeconds(),
                        "the certificate has been due for renewal since " + renewal.due() + ": " + renewal.problem())));
        try {
            Optional<IssuerLocation> issuer = issuer(settings);
            if (issuer.isPresent() && hasTokenOfAnotherIssuer(banyan, issuer.get())) {
                findings.add(foreignIdentity("its join token is from another issuer", runningStatus));
            }
            if (issuer.isPresent() && findings.isEmpty()) {
                Path certificate = settings.security()
                        .credentials()
                        .orElseThrow()
                        .certificate()
                        .toRealPath();
                if (!Files.isWritable(Objects.requireNonNull(certificate.getParent()))) {
                    findings.add(
                            Finding.warning(
                                    CHECK_NAME,
                                    "the node cannot renew " + certificate
                                            + ", because its directory is not writable; move the file, for example to the state directory"));
                }
                if (runningStatus.isPresent()
                        || !IssuerDirectory.in(settings.stateDirectory().orElseThrow())
                                .exists()) {
                    new IssuerClient(issuer.get(), settings.link().proxy()).probe();
                }
            }
        } catch (EnrolException e) {
            findings.add(
                    e.kind() == EnrolResponse.Cause.DENIED
                            ? foreignIdentity("the server at its issuer's address has another key", runningStatus)
                            : issuerUnreachable(settings, e));
        } catch (IOException e) {
            findings.add(Finding.problem(CHECK_NAME, String.valueOf(e.getMessage())));
        }
        return findings;
    }

    private static Finding issuerUnreachable(NodeSettings settings, EnrolException failure) {
        if (settings.stateDirectory()
                .filter(state -> IssuerDirectory.in(state).exists())
                .isPresent()) {
            return Finding.warning(
                    CHECK_NAME,
                    "this issuer cannot reach its own address; if a router forwards that address, enable hairpin NAT on it so that machines on this network can join: "
                            + failure.getMessage());
        }
        // Kind RETRY without mayRetry means that a proxy refuses this node, which also blocks the node's transfers.
        return failure.kind() == EnrolResponse.Cause.RETRY && !failure.mayRetry()
                ? Finding.problem(CHECK_NAME, String.valueOf(failure.getMessage()))
                : Finding.warning(
                        CHECK_NAME,
                        "joins and renewals are waiting, but transfers do not need the issuer: "
                                + failure.getMessage());
    }

    private static boolean hasTokenOfAnotherIssuer(Section banyan, IssuerLocation issuer) {
        try {
            JoinSettings join = new JoinSettings(banyan.section("join"), System.getenv());
            return join.hasToken() && !join.token().issuer().keyId().equals(issuer.keyId());
        } catch (ConfigException e) {
            // A node that has joined does not depend on its token.
            return false;
        }
    }

    /**
     * Reports an identity from another cluster. If other nodes accept this node, the finding is only a warning, because
     * the same cluster may merely have a new issuer.
     */
    private static Finding foreignIdentity(String evidence, Optional<NodeStatus> runningStatus) {
        boolean isAccepted = runningStatus
                .filter(status -> (status.place().attached() && status.place().parent() != null)
                        || status.membership().members().size() > 1)
                .isPresent();
        return new Finding(
                "identity",
                !isAccepted,
                "the node's identity appears to belong to another cluster: " + evidence
                        + "; if the cluster was set up again, stop the node, run 'banyan node reset', and join with a new token; if the issuer has only moved, run 'banyan join' with a new token");
    }
}
