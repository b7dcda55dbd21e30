package dev.banyan.server.cli.download;

import dev.banyan.overlay.files.fetch.origin.OriginSettings;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.cli.BaseCommand;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.options.NodeOptions;
import dev.banyan.server.mirror.config.MirrorSettings;
import dev.banyan.server.mirror.setup.ClientSetup;
import dev.banyan.server.mirror.setup.ContainerdSetup;
import dev.banyan.server.mirror.setup.RuntimeSurvey;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan mirror}: configures container runtimes and package managers to use a node's mirrors. */
@Command(
        name = "mirror",
        description = {
            "Configure clients to download through a node.",
            "A node can act as a pull-through cache for container registries and HTTP origins. Enable it with the"
                    + " banyan.mirror settings, then point the client at it."
        },
        footer = {"banyan mirror setup containerd"})
public final class MirrorCommand extends BaseCommand {

    @Command(
            name = "setup",
            description = {
                "Print the mirror configuration for a client.",
                "Prints the files or variables that the client needs, and writes nothing without --write or --undo. The"
                        + " node does not have to be running."
            },
            footer = {"banyan mirror setup containerd", "banyan mirror setup podman --node /etc/banyan/node.conf"})
    void setup(
            @Parameters(
                            paramLabel = "CLIENT",
                            description = "The client, in upper or lower case: ${COMPLETION-CANDIDATES}.")
                    ClientSetup.Client client,
            @Option(
                            names = "--node",
                            paramLabel = "CONFIG",
                            defaultValue = NodeOptions.DEFAULT,
                            description = "The node's configuration file (default: ${DEFAULT-VALUE}).")
                    Path config,
            @Option(
                            names = "--write",
                            paramLabel = "DIR",
                            description =
                                    "For containerd: write the files into this directory, usually /etc/containerd/certs.d, instead of printing them. Existing settings stay in effect.")
                    @Nullable
                    Path writeDirectory,
            @Option(
                            names = "--undo",
                            paramLabel = "DIR",
                            description =
                                    "For containerd: remove what --write has added to this directory. Needs no node configuration.")
                    @Nullable
                    Path undoDirectory) {
        if (undoDirectory != null) {
            if (writeDirectory != null || client != ClientSetup.Client.CONTAINERD) {
                throw CommandFailedException.usage(
                        "--undo is supported only for containerd, and not together with --write");
            }
            changeContainerd(undoDirectory, ContainerdSetup::undo);
            return;
        }
        Section banyan = Section.at(NodeConfig.load(config, List.of()).config(), "banyan");
        MirrorSettings settings = MirrorSettings.from(banyan.section("mirror"));
        if (!client.pullsImages() && settings.http().isEmpty()) {
            throw new CommandFailedException("the HTTP mirror is not enabled in " + config
                    + "; name an origin, such as banyan.mirror.http { \"5010\" = \"https://huggingface.co\" }");
        }
        if (client.pullsImages() && !settings.hasRegistryPort()) {
            throw new CommandFailedException("the registry mirror is not enabled in " + config
                    + "; set banyan.mirror.port and banyan.mirror.registries, or banyan.mirror.ports");
        }
        Optional<Path> caFile =
                OriginSettings.from(banyan.section("origin"), Optional.empty()).caFile();
        if (writeDirectory == null) {
            ClientSetup.generate(client, settings, caFile, Path.of("/etc")).forEach(console::printExact);
        } else if (client == ClientSetup.Client.CONTAINERD) {
            changeContainerd(writeDirectory, setup -> setup.write(settings, caFile));
            RuntimeSurvey.warningIfUnused(writeDirectory, Path.of("/")).ifPresent(console::notice);
        } else {
            throw CommandFailedException.usage(
                    "--write is supported only for containerd, whose mirrors have files of their own");
        }
    }

    private interface Change {
        void apply(ContainerdSetup setup) throws IOException;
    }

    private void changeContainerd(Path directory, Change change) {
        if (directory.toString().isEmpty()) {
            throw CommandFailedException.usage("DIR is empty; name containerd's config_path");
        }
        try {
            change.apply(new ContainerdSetup(directory, console::print, console::notice));
        } catch (IOException e) {
            throw new CommandFailedException(
                    ContainerdSetup.describeFailure(e) + (Files.isWritable(directory) ? "" : "; run this as root"), e);
        }
    }
}
