package dev.banyan.server.cli;

import dev.banyan.overlay.fetch.origin.OriginSettings;
import dev.banyan.overlay.node.NodeConfig;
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
@Command(name = "mirror", description = "Set up container clients to pull through a node.")
public final class MirrorCommand {
    private final Console console;

    MirrorCommand(Console console) {
        this.console = console;
    }

    /** Prints the files that a client reads. */
    @Command(name = "setup", description = "Print the configuration files for a container client.")
    void setup(
            @Parameters(paramLabel = "CLIENT", description = "One of: ${COMPLETION-CANDIDATES}.")
                    ClientSetup.Client client,
            @Option(
                            names = "--node",
                            paramLabel = "CONFIG",
                            defaultValue = NodeOptions.DEFAULT,
                            description = "The configuration of the node (default: ${DEFAULT-VALUE}).")
                    Path config) {
        Section banyan = Section.at(NodeConfig.load(config, List.of()).config(), "banyan");
        MirrorSettings settings = MirrorSettings.from(banyan.section("mirror"));
        if (!settings.isOn()) {
            throw new CommandFailedException("the node of " + config
                    + " has no mirror; set banyan.mirror.port and banyan.mirror.registries, or banyan.mirror.ports");
        }
        Optional<Path> caFile =
                OriginSettings.from(banyan.section("origin"), Optional.empty()).caFile();
        ClientSetup.of(client, settings, caFile, Path.of("/etc")).forEach(console::print);
    }
}
