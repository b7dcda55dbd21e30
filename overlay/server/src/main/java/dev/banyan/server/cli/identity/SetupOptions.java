package dev.banyan.server.cli.identity;

import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.cli.CommandFailedException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that {@code init} and {@code join} share. */
public final class SetupOptions {
    private static final String NAME_RULE =
            " must be 1 to 64 letters, digits, '_' or '-', starting with a letter or digit";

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

    /** Checks that the values of {@code --deploy-from} are valid node names. */
    static void requireDeployerNames(List<String> names) {
        for (String name : names) {
            if (!NodeConfig.isNodeName(name)) {
                throw CommandFailedException.usage(
                        "--deploy-from must list node names, such as build-1, but contains '" + name + "'");
            }
        }
    }

    /** Checks the value of {@code --cluster}, if there is one. */
    public static void requireClusterName(@Nullable String name) {
        if (name != null && !NodeConfig.isClusterOrGroupName(name)) {
            throw CommandFailedException.usage("--cluster" + NAME_RULE + ", was '" + name + "'");
        }
    }

    /** Checks that {@code name}, unless null, is a valid node name. The error mentions {@code argument}. */
    public static void requireNodeName(String argument, @Nullable String name) {
        if (name != null && !NodeConfig.isNodeName(name)) {
            throw CommandFailedException.usage(argument + NAME_RULE
                    + ", or a fully qualified host name of up to 128 characters, was '" + name + "'");
        }
    }
}
