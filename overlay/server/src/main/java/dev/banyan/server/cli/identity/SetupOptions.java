package dev.banyan.server.cli.identity;

import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.ExitCode;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that {@code init} and {@code join} share. */
public final class SetupOptions {
    @Option(names = "--name", paramLabel = "NAME", description = "The node name (default: the host name).")
    @Nullable
    String name;

    @Option(
            names = "--address",
            paramLabel = "HOST[:PORT]",
            description =
                    "Where other nodes reach this one (default: this machine's network address, which is detected again if it has changed at a start; port 7360). A core node also uses the port 10 below it.")
    @Nullable
    String address;

    @Option(
            names = "--label",
            paramLabel = "KEY=VALUE",
            description = "A label of the node, such as site=berlin. Repeatable.")
    Map<String, String> labels = new LinkedHashMap<>();

    @Option(
            names = "--application-hooks",
            paramLabel = "PATTERN",
            split = ",",
            description =
                    "Run the hooks that the deployments with these names bring, such as 'shop*' or '*'. Their deployers can then run any code as the node's user.")
    List<String> applicationHooks = List.of();

    @Option(
            names = "--directory",
            paramLabel = "DIR",
            description =
                    "Where to write node.conf, the node's state and received files (default: where this installation expects them).")
    @Nullable
    Path directory;

    /** Checks the names of {@code --deploy-from}. */
    static void requireDeployers(List<String> names) {
        for (String name : names) {
            if (!NodeConfig.isNodeName(name)) {
                throw new CommandFailedException(
                        "--deploy-from must list node names, such as build-1, but contains '" + name + "'",
                        ExitCode.USAGE);
            }
        }
    }
}
