package dev.banyan.server.cli.identity;

import com.typesafe.config.Config;
import dev.banyan.overlay.group.enrol.Declaration;
import dev.banyan.overlay.group.enrol.EnrolResponse;
import dev.banyan.overlay.group.enrol.LocalMachine;
import dev.banyan.overlay.net.link.ListenSettings;
import dev.banyan.server.cli.BaseCommand;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.DurationConverter;
import dev.banyan.server.identity.issuer.IssuerDirectory;
import dev.banyan.server.identity.issuer.IssuerSettings;
import dev.banyan.tree.config.Durations;
import dev.banyan.tree.config.Section;
import java.io.Closeable;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code banyan init}: sets up the first node of a cluster. */
@Command(
        name = "init",
        description = {
            "Set up the first node of a cluster.",
            "Creates a CA, the node's certificate and node.conf. The node is a core node and the issuer, which signs certificates for machines that present a join token. Repeating the command changes nothing, unless the machine has lost its address."
        },
        footer = {"banyan init", "banyan init --cluster shop --address 10.0.0.7 --label site=berlin"})
public final class InitCommand extends BaseCommand implements Runnable {

    @Option(names = "--cluster", paramLabel = "NAME", description = "The cluster name (default: banyan).")
    private @Nullable String cluster;

    @Option(
            names = "--certificate-lifetime",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "How long certificates are valid (default: 90d). Nodes renew them after half this time.")
    private @Nullable Duration lifetime;

    @Option(
            names = "--deploy-from",
            paramLabel = "NAME",
            split = ",",
            description =
                    "The nodes whose deployments this node follows (default: this node). By default, machines that join follow the same nodes.")
    private List<String> deployers = List.of();

    @Mixin
    private final SetupOptions options = new SetupOptions();

    @Override
    public void run() {
        SetupOptions.requireClusterName(cluster);
        if (lifetime != null
                && (lifetime.compareTo(IssuerSettings.LIFETIME_MIN) < 0
                        || lifetime.compareTo(IssuerSettings.LIFETIME_MAX) > 0)) {
            throw CommandFailedException.usage(
                    "--certificate-lifetime must be 10s to 3650d, was " + Durations.format(lifetime));
        }
        SetupOptions.requireDeployerNames(deployers);
        NodeSetup setup = NodeSetup.of(options);
        setup.checkLabelsAndHooks();
        ListenSettings link = setup.linkSettings();
        IssuerDirectory issuer = IssuerDirectory.in(setup.stateDirectory());
        try (Closeable ignored = setup.lock()) {
            boolean isNew = !setup.identity().hasCertificate();
            if (isNew) {
                createIssuerAndIdentity(setup, issuer, link);
            } else {
                requireSameCluster(setup, issuer);
            }
            setup.writeConfig(
                    link,
                    isNew,
                    lifetime == null ? List.of() : List.of("issuer.certificate-lifetime = " + toHocon(lifetime)));
            setup.printSummary(console, isNew ? "initialised" : "already initialised", Optional.empty());
            requireOptionsApplied(NodeSetup.of(options).existingConfig());
        } catch (IOException e) {
            throw new CommandFailedException(e);
        }
        console.print("add machines with:");
        console.print("  " + NodeSetup.launcherCommand() + " token create" + setup.nodeOption());
        console.note("back up the issuer, because the CA's key in " + issuer.path() + " cannot be recreated:");
        console.note("  " + NodeSetup.launcherCommand() + " ca backup FILE" + setup.nodeOption());
    }

    private void requireOptionsApplied(Config banyanConfig) {
        Section settings = Section.at(banyanConfig, "");
        List<String> unappliedOptions = new ArrayList<>();
        if (!deployers.isEmpty()
                && !(settings.has("deploy.from")
                        && settings.texts("deploy.from").containsAll(deployers))) {
            unappliedOptions.add(
                    "--deploy-from was not applied to the existing configuration; set banyan.deploy.from there");
        }
        if (lifetime != null
                && lifetime.toSeconds()
                        != IssuerSettings.from(settings.section("issuer"))
                                .certificateLifetime()
                                .toSeconds()) {
            unappliedOptions.add(
                    "--certificate-lifetime was not applied to the existing configuration; set banyan.issuer.certificate-lifetime there");
        }
        if (!unappliedOptions.isEmpty()) {
            throw new CommandFailedException(String.join("; ", unappliedOptions));
        }
    }

    private static String toHocon(Duration duration) {
        return duration.equals(Duration.ofDays(duration.toDays()))
                ? duration.toDays() + "d"
                : duration.toSeconds() + "s";
    }

    private void createIssuerAndIdentity(NodeSetup setup, IssuerDirectory issuer, ListenSettings link)
            throws IOException {
        Instant now = Instant.now();
        String clusterName = cluster != null ? cluster : setup.existingConfig().getString("cluster");
        String name = setup.givenName().orElseGet(() -> LocalMachine.defaultNodeName(link.advertisedHost()));
        Declaration declaration = setup.declaration(link);
        Duration validity = lifetime != null
                ? lifetime
                : IssuerSettings.from(Section.at(setup.existingConfig(), "issuer"))
                        .certificateLifetime();
        if (issuer.exists()) {
            console.notice("warning: reusing the CA and the tokens in " + issuer.path()
                    + "; for a new CA, remove that directory and "
                    + setup.identity().path() + ", and run this again");
        }
        issuer.create(clusterName, now);
        List<X509Certificate> chain =
                issuer.issueToSelf(name, setup.identity().loadOrCreateKeys().getPublic(), declaration, validity, now);
        ListenSettings control = setup.controlSettings(link);
        List<String> linkAddresses = List.of(declaration.linkAddress());
        setup.identity()
                .store(
                        name,
                        new EnrolResponse.Granted(
                                chain,
                                List.of(issuer.ca().read().certificate()),
                                clusterName,
                                List.of(control.advertisedAddress(control.port())),
                                linkAddresses,
                                now,
                                deployers.isEmpty() ? List.of(name) : deployers),
                        issuer.locationAt(linkAddresses),
                        declaration);
    }

    private void requireSameCluster(NodeSetup setup, IssuerDirectory issuer) throws IOException {
        Config enrolment = setup.identity().enrolmentSettings();
        String existingCluster = enrolment.getString("cluster");
        if (!issuer.exists() || (cluster != null && !cluster.equals(existingCluster))) {
            throw new CommandFailedException("this machine is already " + enrolment.getString("name") + " in cluster "
                    + existingCluster + ", and its identity in "
                    + setup.identity().path()
                    + " is never replaced; for a new cluster, pass --directory");
        }
        setup.requireUnchanged();
    }
}
