package dev.banyan.server.cli;

import com.typesafe.config.ConfigUtil;
import dev.banyan.overlay.node.NodeConfig;
import dev.banyan.overlay.security.SecuritySettings;
import dev.banyan.server.ca.CaDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan ca}: the certificates of a cluster. */
@Command(
        name = "ca",
        description = {
            "Makes the certificates by which the nodes of a cluster know each other. No node need run.",
            "Make an authority once with 'init', then a key and a certificate for each node with 'issue'."
        })
public final class CaCommand {
    private static final String DIRECTORY = "ca";

    private final Console console;

    CaCommand(Console console) {
        this.console = console;
    }

    /** Makes the authority. */
    @Command(
            name = "init",
            description = {
                "Makes the authority of a cluster: ca.key, which signs certificates, and ca.pem, by which nodes know them.",
                "Whoever has ca.key can join the cluster, so keep the directory on a machine that is no node."
            })
    void init(
            @Option(
                            names = "--cluster",
                            paramLabel = "NAME",
                            defaultValue = "banyan",
                            description = "The name of the cluster (default: ${DEFAULT-VALUE}).")
                    String cluster,
            @Option(
                            names = "--directory",
                            paramLabel = "DIR",
                            defaultValue = DIRECTORY,
                            description = "Where to write it (default: ${DEFAULT-VALUE}).")
                    Path directory,
            @Option(
                            names = "--days",
                            paramLabel = "N",
                            defaultValue = "3650",
                            description = "How long it is valid (default: ${DEFAULT-VALUE}).")
                    int days) {
        requireName("--cluster", cluster, NodeConfig.isName(cluster), "");
        Instant end;
        try {
            end = new CaDirectory(directory).create(cluster, lifetime(days), Instant.now());
        } catch (IOException e) {
            throw new CommandFailedException(String.valueOf(e.getMessage()), e);
        }
        console.print("made an authority for cluster " + cluster + " in " + directory + ", valid until " + day(end));
        console.note("next, for each node: banyan ca issue NODE"
                + (directory.equals(Path.of(DIRECTORY)) ? "" : " --directory " + ShellWord.of(directory)));
    }

    /** Makes a key and a certificate for a node. */
    @Command(
            name = "issue",
            description = {
                "Makes a key and a certificate for a node, and prints the settings that name them.",
                "To renew them, give --replace and copy the files to their places at the node: it notices by itself."
            })
    void issue(
            @Parameters(paramLabel = "NODE", description = "The name of the node (banyan.name).") String node,
            @Option(
                            names = "--directory",
                            paramLabel = "DIR",
                            defaultValue = DIRECTORY,
                            description = "Where the authority is (default: ${DEFAULT-VALUE}).")
                    Path directory,
            @Option(
                            names = "--into",
                            paramLabel = "DIR",
                            description = "Where to write the files (default: a directory NODE beside the authority).")
                    @Nullable
                    Path into,
            @Option(
                            names = "--days",
                            paramLabel = "N",
                            defaultValue = "365",
                            description =
                                    "How long the certificate is valid, at most as long as the authority (default: ${DEFAULT-VALUE}).")
                    int days,
            @Option(
                            names = "--trust",
                            paramLabel = "FILE",
                            description =
                                    "Another authority that the node is to trust as well, while a cluster goes over from one to the"
                                            + " other; as often as needed.")
                    @Nullable
                    List<Path> others,
            @Option(names = "--replace", description = "Replace files that are there already.") boolean replace) {
        requireName(
                "NODE", node, NodeConfig.isNodeName(node), ", or a fully qualified host name of up to 128 characters");
        Path target = into == null ? directory.resolve(node) : into;
        CaDirectory.Issued issued;
        try {
            issued = new CaDirectory(directory)
                    .issue(
                            new CaDirectory.Request(
                                    node, lifetime(days), target, others == null ? List.of() : others, replace),
                            Instant.now());
        } catch (IOException e) {
            throw new CommandFailedException(String.valueOf(e.getMessage()), e);
        }
        settings(issued.files()).forEach(console::print);
        console.note(
                "made " + target + ", valid until " + day(issued.validUntil())
                        + ". Copy it to the machine of " + node
                        + ", readable for the node's user alone, and write these settings into its configuration, with the paths there");
    }

    private static List<String> settings(SecuritySettings.Files files) {
        List<String> lines = new ArrayList<>(List.of("banyan.security {"));
        lines.add("  certificate = " + quoted(files.certificate()));
        lines.add("  key = " + quoted(files.key()));
        lines.add("  trusted = " + quoted(files.trusted()));
        lines.add("}");
        return lines;
    }

    private static String quoted(Path file) {
        return ConfigUtil.quoteString(file.toAbsolutePath().normalize().toString());
    }

    private static void requireName(String what, String name, boolean valid, String alternative) {
        if (!valid) {
            throw new CommandFailedException(
                    what + " must be 1 to 64 letters, digits, '_' or '-', the first a letter or digit" + alternative
                            + ", was '" + name + "'",
                    ExitCode.USAGE);
        }
    }

    private static Duration lifetime(int days) {
        if (days < 1 || days > 36_500) {
            throw new CommandFailedException("--days must be 1 to 36500, was " + days, ExitCode.USAGE);
        }
        return Duration.ofDays(days);
    }

    private static LocalDate day(Instant instant) {
        return LocalDate.ofInstant(instant, ZoneOffset.UTC);
    }
}
