package dev.banyan.server.cli.download;

import dev.banyan.overlay.fetch.origin.OriginSettings;
import dev.banyan.overlay.node.NodeConfig;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.options.NodeOptions;
import dev.banyan.server.mirror.ClientSetup;
import dev.banyan.server.mirror.MirrorSettings;
import dev.banyan.tree.config.Section;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan mirror}: the client side of a node's registry mirror. */
@Command(
        name = "mirror",
        description = {
            "Configure container runtimes to pull through a node.",
            "A node can act as a pull-through cache for container registries. Enable it with the"
                    + " banyan.mirror settings, then point the runtime at it."
        },
        footer = {"banyan mirror setup containerd"})
public final class MirrorCommand {
    private final Console console;

    MirrorCommand(Console console) {
        this.console = console;
    }

    @Command(
            name = "setup",
            description = {
                "Print the mirror configuration for a container runtime.",
                "Prints the path and content of each file that the runtime needs, and writes nothing. The"
                        + " node does not have to be running."
            },
            footer = {"banyan mirror setup containerd", "banyan mirror setup podman --node /etc/banyan/node.conf"})
    void setup(
            @Parameters(
                            paramLabel = "CLIENT",
                            description = "The runtime, in upper or lower case: ${COMPLETION-CANDIDATES}.")
                    ClientSetup.Client client,
            @Option(
                            names = "--node",
                            paramLabel = "CONFIG",
                            defaultValue = NodeOptions.DEFAULT,
                            description = "The node's configuration file (default: ${DEFAULT-VALUE}).")
                    Path config) {
        Section banyan = Section.at(NodeConfig.load(config, List.of()).config(), "banyan");
        MirrorSettings settings = MirrorSettings.from(banyan.section("mirror"));
        if (!settings.isOn()) {
            throw new CommandFailedException("the registry mirror is not enabled in " + config
                    + "; set banyan.mirror.port and banyan.mirror.registries, or banyan.mirror.ports");
        }
        Optional<Path> caFile =
                OriginSettings.from(banyan.section("origin"), Optional.empty()).caFile();
        ClientSetup.of(client, settings, caFile, Path.of("/etc")).forEach(console::print);
    }
}
