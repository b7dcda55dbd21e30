package dev.banyan.server.cli.deploy;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.DirectoryOptions;
import dev.banyan.server.cli.BaseCommand;
import dev.banyan.server.cli.UsageException;
import dev.banyan.server.cli.client.DeploymentClient;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code banyan deployment promote}: deploys the version of one environment to another. */
@Command(
        name = "promote",
        description = {
            "Deploy one environment's version to another.",
            "Members supply the tested bytes, so the build is not needed. Omitted options keep their last values in the target environment. To continue after canaries, use 'resume' instead."
        },
        footer = {"banyan deployment promote shop --from test --to live"})
final class PromoteCommand extends BaseCommand implements Runnable {

    @Mixin
    private final DeploymentCommand.NameArgument nameArgument = new DeploymentCommand.NameArgument();

    @Option(
            names = "--from",
            paramLabel = "ENV",
            required = true,
            description = "The environment that runs the version.")
    private String from = "";

    @Option(names = "--to", paramLabel = "ENV", required = true, description = "The environment that is to run it.")
    private String to = "";

    @Option(
            names = "--version-id",
            paramLabel = "DIGITS",
            description =
                    "Promote this version, which was stable in the first environment (default: its current one, if that has succeeded and is healthy).")
    private @Nullable String version;

    @Mixin
    private final DeployArguments arguments = new DeployArguments();

    @Option(
            names = "--keep-versions",
            paramLabel = "N",
            description = "How many previous versions each member retains (default: the last value; at first, 1).")
    private @Nullable Integer keepVersions;

    @ParentCommand
    @SuppressWarnings("NullAway.Init") // picocli sets it before any method runs
    private DeploymentCommand parent;

    @Override
    public void run() {
        if (parent.environmentDiffersFrom(to)) {
            throw new UsageException("--environment differs from --to; omit it");
        }
        String deploymentName = nameArgument.name();
        nameArgument.project().ifPresent(project -> project.applyTo(spec, to));
        DeployOptions options = arguments.options(
                spec,
                () -> keepVersions == null
                        ? DirectoryOptions.defaults()
                        : DirectoryOptions.defaults().withKeepVersions(keepVersions),
                Optional.empty());

        DeploymentClient client = parent.client().inEnvironment(to);
        arguments.execute(
                console,
                parent.monitor(),
                parent.admin(),
                client,
                deploymentName,
                client.preparePromotion(deploymentName, from, Optional.ofNullable(version), options));
    }
}
