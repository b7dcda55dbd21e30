package dev.banyan.server.cli.deploy;

import dev.banyan.overlay.Selector;
import dev.banyan.server.admin.json.DeploymentReport;
import dev.banyan.server.admin.json.GenerationLine;
import dev.banyan.server.admin.request.DeploymentRollbackRequest;
import dev.banyan.server.cli.UsageException;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.client.DeploymentClient;
import dev.banyan.server.cli.options.TargetOptions;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code rollback} that apply only to deployments. */
public final class RollbackArguments {
    @Option(
            names = "--environment",
            paramLabel = "ENV",
            description = "The environment of a deployment; required if it has several.")
    private @Nullable String environment;

    @Option(
            names = "--now",
            description =
                    "Switch all members of a deployment at once, without draining them. Ends running hooks immediately.")
    private boolean now;

    @Option(names = "--message", paramLabel = "TEXT", description = "A note for the history of a deployment.")
    private @Nullable String message;

    /** Accepted and ignored, because scripts pass it to all commands that change a deployment. */
    @Option(names = "--yes", hidden = true)
    @SuppressWarnings("UnusedVariable")
    private boolean yes;

    @Mixin
    private final ProjectFile.Locator projectLocator = new ProjectFile.Locator();

    /** The name from the command line, or else the name in the project file. */
    public String name(@Nullable String nameArgument) {
        return projectLocator.name(nameArgument);
    }

    /** Whether to roll back a deployment, not a sent directory. Which of the two a name denotes can vary by member. */
    public boolean appliesTo(AdminClient client, String name, TargetOptions targets) {
        if (!targets.to().isEmpty()) {
            if (environment != null || now) {
                throw new UsageException(
                        "the members of a deployment are selected by their labels; use --where instead of --to");
            }
            return false;
        }
        return environment != null
                || (client.deployments().isDeployed(name)
                        && targets.where()
                                .map(selector -> selectsDeployedMembers(client, name, selector))
                                .orElse(true));
    }

    private static boolean selectsDeployedMembers(AdminClient client, String name, Selector selector) {
        List<String> deployedSelectors = client.deployments().environments(name).stream()
                .flatMap(environmentName ->
                        client.deployments().inEnvironment(environmentName).history(name).generations().stream()
                                .takeWhile(generation -> !generation.action().equals("remove")))
                .map(GenerationLine::selector)
                .distinct()
                .toList();
        return deployedSelectors.contains(selector.toString())
                || client.members().stream()
                        .anyMatch(member -> selector.matches(member.labels())
                                && deployedSelectors.stream()
                                        .anyMatch(text -> text.isEmpty()
                                                || Selector.parse(text).matches(member.labels())));
    }

    /** Starts or continues the rollback. */
    public DeploymentReport start(
            DeploymentClient deployments, String name, Optional<String> version, Optional<Selector> where) {
        return deployments
                .inEnvironment(environment)
                .command(
                        name,
                        "rollback",
                        DeploymentRollbackRequest.of(now, version, where, Optional.ofNullable(message)));
    }
}
