package dev.banyan.server.cli.deploy;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.server.cli.JvmSignals;
import dev.banyan.server.cli.UsageException;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.client.DeploymentClient;
import dev.banyan.server.cli.options.AdminCommand;
import dev.banyan.server.cli.options.DirectoryArguments;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan deploy}: declares the version that members should run, and follows its rollout. */
@Command(
        name = "deploy",
        description = {
            "Roll out a version, and keep members on it.",
            "All targets download FILE at once, and then switch to it and run their hooks in waves. If too many fail, the activated members return to the previous version. Members that are offline, or match the selector later, catch up on their own, even if this node is gone.",
            "Members follow only the nodes in their banyan.deploy.from. The node copies FILE, so it must be readable by the node's user; with BANYAN_TOKEN or 'banyan login', FILE is uploaded. The exit code is 0 only if the rollout has succeeded. Interrupting this command does not stop the rollout."
        },
        footer = {
            "banyan deploy ./dist --name shop --where role=web --canary 1 --batch 25%%",
            "banyan deploy ./dist --name shop --shared logs,uploads --message 'Fix login'",
            "banyan deploy ./dist --name shop --environment test --where stage=test",
            "# Show the waves, without changing anything",
            "banyan deploy app.jar --batch 2 --dry-run"
        })
public final class DeployCommand extends AdminCommand implements Runnable {

    @Parameters(
            paramLabel = "FILE",
            arity = "0..1",
            description = "The directory or file (default: the path in the project file).")
    private @Nullable Path file;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description =
                    "The name of the deployment, under which members store it (default: the name in the project file, or that of FILE).")
    private @Nullable String name;

    @Option(
            names = "--environment",
            paramLabel = "ENV",
            description = "The environment, such as test or live. Each has its own members, history and rollout.")
    private @Nullable String environment;

    @Mixin
    private final DeployArguments arguments = new DeployArguments();

    @Mixin
    private final DirectoryArguments directoryArguments = new DirectoryArguments();

    @Mixin
    private final ProjectFile.Locator projectLocator = new ProjectFile.Locator();

    @Option(names = "--json", description = "Print the final state as a JSON object.")
    private boolean json;

    @Override
    public void run() {
        Optional<ProjectFile> project = projectLocator.find(name);
        Path path = contentPath(project.flatMap(ProjectFile::path));
        if (project.isEmpty()) {
            projectLocator.find(null).ifPresent(other -> ignore(other, path));
        }
        String deploymentName =
                name != null ? name : project.map(ProjectFile::name).orElse(String.valueOf(path.getFileName()));
        // Without --name, the project file supplies the name. Refuse if FILE might not be that project's content.
        boolean isAmbiguous = name == null
                && (!path.endsWith(deploymentName)
                        || project.flatMap(ProjectFile::path)
                                .filter(projectContent -> projectContent.startsWith(path))
                                .isPresent())
                && project.filter(found -> found.path()
                                .map(projectContent -> !projectContent.equals(path))
                                .orElse(environment == null))
                        .isPresent();
        if (isAmbiguous) {
            throw new UsageException("the project file describes " + deploymentName + ", and " + path
                    + " is not its 'path'; add --name to say what it is");
        }
        if (name == null && project.isEmpty()) {
            directoryArguments.refuseGenericName(path);
        }
        project.ifPresent(found -> environment = found.applyTo(spec, environment));
        DeployOptions options = arguments.options(spec, directoryArguments::options, project);
        AdminClient admin = node.localOrRemoteClient(console);

        DeploymentClient client = admin.deployments().inEnvironment(environment);
        arguments.execute(
                console,
                new RolloutMonitor(console, new JvmSignals(), node, json),
                admin,
                client,
                deploymentName,
                client.prepareDeployment(path, deploymentName, options));
    }

    /** Refuses to ignore the hooks of the very content that is deployed, because the rollout would have no health check. */
    private void ignore(ProjectFile other, Path content) {
        String mismatch = other.file() + ", which describes " + other.name() + ", not " + name;
        if (other.hasHooksFor(content) && !spec.commandLine().getParseResult().hasMatchedOption("--no-hooks")) {
            throw new UsageException("the hooks of " + content + " are in " + mismatch
                    + "; pass that file as --project to use them, or pass --no-hooks");
        }
        console.notice("ignoring " + mismatch);
    }

    private Path contentPath(Optional<Path> projectPath) {
        if (file == null) {
            return projectPath.orElseThrow(
                    () -> new UsageException("FILE is missing; name it, or set 'path' in " + ProjectFile.FILE_NAME));
        }
        if (file.toString().isEmpty() || file.toString().equals("-")) {
            throw new UsageException(
                    "FILE must be a directory or a file, was '" + file + "'; use . for the working directory");
        }
        if (Set.of("status", "list", "history").contains(file.toString()) && Files.notExists(file)) {
            console.notice("'" + file
                    + "' is taken as a file to deploy; 'banyan deployment list' shows the existing deployments");
        }
        return file.toAbsolutePath().normalize();
    }
}
