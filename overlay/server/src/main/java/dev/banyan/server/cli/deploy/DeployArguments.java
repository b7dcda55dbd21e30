package dev.banyan.server.cli.deploy;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.DirectoryOptions;
import dev.banyan.server.admin.json.DeploymentReport;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.UsageException;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.client.DeploymentClient;
import dev.banyan.server.cli.options.LabelCheck;
import dev.banyan.server.cli.options.TargetOptions;
import dev.banyan.server.cli.options.WaitArguments;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The options and the steps that {@code deploy} and {@code deployment promote} have in common. */
final class DeployArguments {
    @Option(
            names = "--where",
            paramLabel = "SELECTOR",
            description =
                    "Target the members whose labels meet all of these conditions, now or later, such as role=web,zone!=b (default: the last selector; at first, all members).")
    private List<String> where = List.of();

    @Option(names = "--all-members", description = "Target all members, whatever the last selector was.")
    private boolean allMembers;

    @Mixin
    private final CommandSpec rollout = RolloutArguments.mixin();

    @Mixin
    private final ApplicationArguments application = new ApplicationArguments();

    @Option(
            names = "--shared",
            paramLabel = "PATH",
            split = ",",
            description =
                    "Keep these comma-separated paths in NAME.shared, and link them into this and all later versions.")
    private List<String> shared = List.of();

    @Option(
            names = "--unshare",
            paramLabel = "PATH",
            split = ",",
            description = "Stop sharing these comma-separated paths. Their data remains in NAME.shared.")
    private List<String> unshared = List.of();

    @Option(names = "--supersede", description = "Replace a rollout of this name that is in progress or paused.")
    private boolean supersede;

    @Option(names = "--message", paramLabel = "TEXT", description = "A note for the history, such as a commit ID.")
    private String message = "";

    @Option(
            names = "--dry-run",
            description = "Show the version, the targets and the waves, without changing anything.")
    private boolean dryRun;

    @Mixin
    private final WaitArguments wait = new WaitArguments();

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    /**
     * Returns the options, or throws {@link UsageException}.
     *
     * @param project supplies the hooks and images; empty for a promotion, which keeps those of the promoted version
     */
    DeployOptions options(CommandSpec spec, Supplier<DirectoryOptions> directory, Optional<ProjectFile> project) {
        TargetOptions.requireNoSelector(allMembers, spec);
        return UsageException.validating(() -> {
            DeployOptions options = RolloutArguments.apply(
                            rollout, application.applyTo(DeployOptions.defaults(), project))
                    .withShared(shared)
                    .withUnshared(unshared)
                    .withSupersede(supersede)
                    .withMessage(message)
                    .withDirectory(directory.get());
            return allMembers
                    ? options.withAllMembers()
                    : TargetOptions.selector(where).map(options::withSelector).orElse(options);
        });
    }

    /** Checks the selector. Then shows the plan in a dry run, or else confirms, starts and follows the rollout. */
    void execute(
            Console console,
            RolloutMonitor monitor,
            AdminClient admin,
            DeploymentClient client,
            String name,
            DeploymentClient.PreparedRollout request) {
        if (!allMembers) {
            TargetOptions.selector(where).ifPresent(it -> LabelCheck.checkBeforeStoring(it, console, admin));
        }
        admin.setWaitLimit(wait.limit());
        if (dryRun) {
            monitor.show(request.plan().get());
            return;
        }
        // A change of selector needs confirmation. Planning reads all files, so plan only if the selector may change.
        if ((allMembers || !where.isEmpty())
                && confirmation.isNeeded(console)
                && client.currentGeneration(name)
                        .filter(current -> !current.selector().equals(String.join(",", where)))
                        .isPresent()) {
            request.plan().get().selectorChange().ifPresent(change -> {
                confirmation.require(console, change);
                monitor.suppressNote(change);
                // Restart the timeout, so that the time that the operator took to answer does not count.
                admin.setWaitLimit(wait.limit());
            });
        }
        DeploymentReport started = request.start().get();
        monitor.follow(client, started, admin.remainingWait(wait.limit()));
    }
}
