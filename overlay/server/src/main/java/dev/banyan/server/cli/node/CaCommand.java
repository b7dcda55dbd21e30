package dev.banyan.server.cli.node;

import com.typesafe.config.ConfigUtil;
import dev.banyan.overlay.net.security.SecuritySettings;
import dev.banyan.server.cli.BaseCommand;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.identity.AdoptCommand;
import dev.banyan.server.cli.identity.BackupCommand;
import dev.banyan.server.cli.identity.EndorseCommand;
import dev.banyan.server.cli.identity.RestoreCommand;
import dev.banyan.server.cli.identity.SetupOptions;
import dev.banyan.server.cli.text.ShellWord;
import dev.banyan.server.identity.ca.CaDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan ca}: creates a CA and issues node certificates. */
@Command(
        name = "ca",
        description = {
            "Create a CA and issue node certificates.",
            "Nodes authenticate each other with mutual TLS. Run 'init' once for the cluster, then"
                    + " 'issue' for each node. These commands do not need a running node. For a new cluster, 'banyan init' is simpler."
        },
        subcommands = {AdoptCommand.class, EndorseCommand.class, BackupCommand.class, RestoreCommand.class},
        footer = {"banyan ca init --cluster shop", "banyan ca issue web-1"})
public final class CaCommand extends BaseCommand {
    private static final String DEFAULT_DIRECTORY = "ca";

    @Command(
            name = "init",
            description = {
                "Create the certificate authority of a cluster.",
                "Writes the signing key ca.key and the CA certificate ca.pem. Anyone who has ca.key can join"
                        + " the cluster, so store the directory on a machine that is not a node."
            },
            footer = {"banyan ca init --cluster shop --directory /secure/ca"})
    void init(
            @Option(
                            names = "--cluster",
                            paramLabel = "NAME",
                            defaultValue = "banyan",
                            description = "The cluster name (default: ${DEFAULT-VALUE}).")
                    String cluster,
            @Option(
                            names = "--directory",
                            paramLabel = "DIR",
                            defaultValue = DEFAULT_DIRECTORY,
                            description = "The directory for the CA files (default: ${DEFAULT-VALUE}).")
                    Path directory,
            @Option(
                            names = "--days",
                            paramLabel = "N",
                            defaultValue = "3650",
                            description = "Validity of the CA in days (default: ${DEFAULT-VALUE}).")
                    int days) {
        SetupOptions.requireClusterName(cluster);
        Instant validUntil;
        try {
            validUntil = new CaDirectory(directory).create(cluster, lifetime(days), Instant.now());
        } catch (IOException e) {
            throw new CommandFailedException(e);
        }
        console.print("created a CA for cluster " + cluster + " in " + directory + ", valid until " + day(validUntil));
        console.note("next, for each node: banyan ca issue NODE"
                + (directory.equals(Path.of(DEFAULT_DIRECTORY)) ? "" : " --directory " + ShellWord.of(directory)));
    }

    @Command(
            name = "issue",
            description = {
                "Issue a key and a certificate for a node.",
                "Prints the settings that refer to the new files. To renew a certificate, pass --replace and"
                        + " copy the files over the old ones on the node, which reloads them automatically."
            },
            footer = {"banyan ca issue web-1", "# Renew the certificate", "banyan ca issue web-1 --replace --days 90"})
    void issue(
            @Parameters(paramLabel = "NODE", description = "The node name (banyan.name).") String node,
            @Option(
                            names = "--directory",
                            paramLabel = "DIR",
                            defaultValue = DEFAULT_DIRECTORY,
                            description = "The directory of the CA (default: ${DEFAULT-VALUE}).")
                    Path directory,
            @Option(
                            names = "--into",
                            paramLabel = "DIR",
                            description = "The output directory (default: NODE in the CA's directory).")
                    @Nullable
                    Path into,
            @Option(
                            names = "--days",
                            paramLabel = "N",
                            defaultValue = "365",
                            description = "Validity in days, limited to that of the CA (default: ${DEFAULT-VALUE}).")
                    int days,
            @Option(
                            names = "--trust",
                            paramLabel = "FILE",
                            description =
                                    "An additional CA certificate to trust while the cluster migrates to a new CA."
                                            + " Repeatable.")
                    @Nullable
                    List<Path> additionalTrusted,
            @Option(names = "--edge", description = "Restrict the certificate to the edge role.") boolean edge,
            @Option(names = "--replace", description = "Overwrite existing files.") boolean replace) {
        SetupOptions.requireNodeName("NODE", node);
        Path target = into == null ? directory.resolve(node) : into;
        CaDirectory.Issued issued;
        try {
            issued = new CaDirectory(directory)
                    .issue(
                            new CaDirectory.Request(
                                    node,
                                    lifetime(days),
                                    target,
                                    additionalTrusted == null ? List.of() : additionalTrusted,
                                    replace,
                                    edge),
                            Instant.now());
        } catch (IOException e) {
            throw new CommandFailedException(e);
        }
        settings(issued.files()).forEach(console::print);
        console.note(
                "created " + target + ", valid until " + day(issued.validUntil())
                        + ". Copy it to the machine of " + node
                        + ", make it readable only by the node's user, and add these settings to its configuration, adjusting the paths");
    }

    private static List<String> settings(SecuritySettings.Files files) {
        return List.of(
                "banyan.security {",
                "  certificate = " + quoted(files.certificate()),
                "  key = " + quoted(files.key()),
                "  trusted = " + quoted(files.trusted()),
                "}");
    }

    private static String quoted(Path file) {
        return ConfigUtil.quoteString(file.toAbsolutePath().normalize().toString());
    }

    private static Duration lifetime(int days) {
        if (days < 1 || days > 36_500) {
            throw CommandFailedException.usage("--days must be 1 to 36500, was " + days);
        }
        return Duration.ofDays(days);
    }

    private static LocalDate day(Instant instant) {
        return LocalDate.ofInstant(instant, ZoneOffset.UTC);
    }
}
