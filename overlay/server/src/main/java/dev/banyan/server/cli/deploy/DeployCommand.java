package dev.banyan.server.cli.deploy;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.DeploymentPlan;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.JvmSignals;
import dev.banyan.server.cli.client.DeploymentClient;
import dev.banyan.server.cli.options.DirectoryArguments;
import dev.banyan.server.cli.options.NodeOptions;
import dev.banyan.server.cli.options.TargetOptions;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code banyan deploy}: declares the version that members should run, and follows its rollout. */
@Command(
        name = "deploy",
        description = {
            "Roll out a version, and keep members on it.",
            "All targets download FILE at once, and then switch to it and run their hooks in waves. If too many fail, the activated members return to the previous version. Members that are offline, or match the selector later, catch up on their own, even if this node is gone.",
            "Members follow only the nodes in their banyan.deploy.from. The node copies FILE, so it must be readable by the node's user. The exit code is 0 only if the rollout has succeeded. Interrupting this command does not stop the rollout."
        },
        footer = {
            "banyan deploy ./dist --name shop --where role=web --canary 1 --batch 25%%",
            "banyan deploy ./dist --name shop --shared logs,uploads --message 'Fix login'",
            "# Show the waves, without changing anything",
            "banyan deploy app.jar --batch 2 --dry-run"
        })
public final class DeployCommand implements Runnable {
    private final Console console;

    @Parameters(paramLabel = "FILE", description = "The directory or file.")
    private Path file = Path.of("");

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "The name of the deployment, under which members store it (default: that of FILE).")
    private @Nullable String name;

    @Option(
            names = "--where",
            paramLabel = "SELECTOR",
            description =
                    "Target the members whose labels meet all of these conditions, now or later, such as stage=test,role!=db (default: all members).")
    private List<String> where = List.of();

    @Mixin
    private final RolloutArguments rollout = new RolloutArguments();

    @Option(
            names = "--shared",
            paramLabel = "PATH",
            split = ",",
            description = "Keep these comma-separated paths in NAME.shared, and link them into each version.")
    private List<String> shared = List.of();

    @Option(names = "--supersede", description = "Replace a rollout of this name that is in progress or paused.")
    private boolean supersede;

    @Option(names = "--message", paramLabel = "TEXT", description = "A note for the history, such as a commit ID.")
    private String message = "";

    @Mixin
    private final DirectoryArguments directories = new DirectoryArguments();

    @Option(
            names = "--dry-run",
            description = "Show the version, the targets and the waves, without changing anything.")
    private boolean dryRun;

    @Mixin
    private final WaitArguments wait = new WaitArguments();

    @Option(names = "--json", description = "Print the final state as a JSON object.")
    private boolean json;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before any method runs
    private CommandSpec spec;

    @Mixin
    private final NodeOptions node = new NodeOptions();

    DeployCommand(Console console) {
        this.console = console;
    }

    @Override
    public void run() {
        if (file.toString().isEmpty() || file.toString().equals("-")) {
            throw new ParameterException(
                    spec.commandLine(),
                    "FILE must be a directory or a file, was '" + file + "'; use . for the working directory");
        }
        Path path = file.toAbsolutePath().normalize();
        String deployed = name != null ? name : String.valueOf(path.getFileName());
        DeployOptions options = options();
        DeploymentClient client = node.client().deployments();
        if (!dryRun) {
            new RolloutMonitor(console, new JvmSignals(), node, json)
                    .follow(client, client.deploy(path, deployed, options), wait.limit());
            return;
        }
        DeploymentPlan plan = client.plan(path, deployed, options);
        plan.notes().forEach(note -> console.note("banyan: " + note));
        if (json) {
            console.printJson(plan);
        } else {
            DeploymentText.plan(plan).forEach(console::print);
        }
    }

    private DeployOptions options() {
        try {
            DeployOptions options = rollout.applyTo(DeployOptions.defaults())
                    .withShared(shared)
                    .withSupersede(supersede)
                    .withMessage(message)
                    .withDirectory(directories.options());
            return TargetOptions.selector(where, spec)
                    .map(options::withSelector)
                    .orElse(options);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()));
        }
    }
}
