package dev.banyan.server.cli.identity;

import dev.banyan.overlay.group.enrol.IdentityDirectory;
import dev.banyan.overlay.net.security.Certificates;
import dev.banyan.overlay.net.security.PemFile;
import dev.banyan.overlay.net.security.SecretFiles;
import dev.banyan.overlay.net.security.SecuritySettings;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.options.AdminCommand;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.identity.ca.CaDirectory;
import dev.banyan.server.identity.ca.CertificateAuthority;
import dev.banyan.server.identity.issuer.IssuerDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code banyan ca adopt}: makes a core node the issuer, which signs certificates with the cluster's existing CA. */
@Command(
        name = "adopt",
        description = {
            "Make a core node the issuer for an existing CA.",
            "Copies the CA's key into the node's state directory, and reserves the names that the CA has issued. No node is restarted. From then on, machines can join with tokens, and nodes renew this CA's certificates themselves."
        },
        footer = {"banyan ca adopt --directory /secure/ca"})
public final class AdoptCommand extends AdminCommand implements Runnable {

    @Option(
            names = "--directory",
            paramLabel = "DIR",
            defaultValue = "ca",
            description = "The directory of the CA (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of("");

    @Override
    public void run() {
        NodeSettings settings = NodeSettings.of(node.settings().config());
        SecuritySettings.Files credentials = settings.security().credentials().orElse(null);
        if (credentials == null || settings.edge().isEdge()) {
            throw new CommandFailedException("node " + settings.name()
                    + " cannot be the issuer; choose a core node that has certificates with --node");
        }
        CaDirectory caDirectory = new CaDirectory(directory);
        IssuerDirectory issuerDirectory = IssuerDirectory.in(node.stateDirectory());
        try {
            CertificateAuthority authority = caDirectory.read();
            if (!Certificates.isAnchored(authority.signer().chain(), PemFile.readCertificates(credentials.trusted()))) {
                throw new CommandFailedException("node " + settings.name() + " does not trust the CA in " + directory
                        + "; name the cluster's CA, or add this one to banyan.security.trusted on all nodes first");
            }
            if (issuerDirectory.exists()
                    && !issuerDirectory.ca().read().certificate().equals(authority.certificate())) {
                throw new CommandFailedException(
                        "node " + settings.name()
                                + " is already the issuer for another CA, whose key is never overwritten; the manual describes how to rotate it");
            }
            if (!issuerDirectory.exists()) {
                IdentityDirectory.in(node.stateDirectory())
                        .issuer()
                        .ifPresent(former -> console.notice("warning: this node takes over from the issuer at "
                                + String.join(", ", former.addresses())
                                + "; stop that one, and remove the directory 'issuer' in its state directory"));
            }
            SecretFiles.createDirectory(node.stateDirectory());
            int importedCount = issuerDirectory.adopt(caDirectory, Instant.now());
            console.print("node " + settings.name() + " is the issuer; imported "
                    + Format.count(importedCount, "name", "names") + " from " + directory);
        } catch (IOException e) {
            throw new CommandFailedException(e);
        }
        node.runningClient()
                .ifPresentOrElse(
                        AdminClient::reload,
                        () -> console.note("the node is not running; it serves joins and renewals once it starts"));
        console.note("add machines with 'banyan token create" + node.asArguments() + "'");
    }
}
