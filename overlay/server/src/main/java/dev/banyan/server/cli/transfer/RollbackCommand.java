package dev.banyan.server.cli.transfer;

import dev.banyan.overlay.SendOptions;
import dev.banyan.server.cli.JvmSignals;
import dev.banyan.server.cli.Signals;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.client.DeploymentClient;
import dev.banyan.server.cli.deploy.RollbackArguments;
import dev.banyan.server.cli.deploy.RolloutMonitor;
import dev.banyan.server.cli.options.AdminCommand;
import dev.banyan.server.cli.options.TargetOptions;
import dev.banyan.server.cli.options.WaitArguments;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan rollback}: switches members to another version of a directory or deployment. */
@Command(
        name = "rollback",
        description = {
            "Roll a directory or deployment back.",
            "Undoes the latest release that is current on a selected member. Each member verifies its"
                    + " copy, switches to it and runs its hook. A member that lacks the version downloads it from"
                    + " another. 'banyan release list NAME' lists the versions.",
            "In a deployment, each member returns to the last stable version that was deployed to it: unhealthy members at once, the others in batches, and offline ones later. 'banyan deployment history NAME' lists its versions.",
            "Repeating the command continues an unfinished rollback. Going back further requires --version-id."
        },
        footer = {
            "banyan rollback app",
            "banyan rollback shop --environment live --now",
            "banyan rollback app --version-id 3f2a9c1b --where role=web"
        })
public final class RollbackCommand extends AdminCommand implements Runnable {
    private final Signals signals;

    @Parameters(
            paramLabel = "NAME",
            arity = "0..1",
            description = "The name of the directory or deployment on the members (default: that in the project file).")
    private @Nullable String nameArgument;

    @Option(
            names = "--version-id",
            paramLabel = "DIGITS",
            description = "Switch to this version, older or newer. Give its leading digits, as shown by"
                    + " 'banyan release list'.")
    private @Nullable String versionId;

    @Mixin
    private final TargetOptions targets = new TargetOptions();

    @Mixin
    private final RollbackArguments deploymentArguments = new RollbackArguments();

    @Option(
            names = "--wait",
            paramLabel = "COUNT",
            defaultValue = "all",
            converter = WaitTarget.Converter.class,
            description = "The members to wait for: 'all' or a number (default: ${DEFAULT-VALUE}). For a deployment,"
                    + " a number means all.")
    private WaitTarget waitTarget = WaitTarget.NONE;

    @Mixin
    private final WaitArguments waitArguments = new WaitArguments();

    @Option(
            names = "--allow-unreachable",
            description = "For a sent directory, do not count the members that were down before the rollback.")
    private boolean allowUnreachable;

    @Option(names = "--json", description = "Print the final state as a JSON object.")
    private boolean json;

    RollbackCommand() {
        this(new JvmSignals());
    }

    RollbackCommand(Signals signals) {
        this.signals = signals;
    }

    @Override
    public void run() {
        waitTarget = waitTarget.unlessDetached(waitArguments, spec);
        String name = deploymentArguments.name(nameArgument);
        AdminClient client = node.localOrRemoteClient(console);
        client.setWaitLimit(waitArguments.limit());
        if (deploymentArguments.appliesTo(client, name, targets)) {
            if (!waitTarget.isAll() && !waitTarget.isNone()) {
                console.notice(name + " is a deployment, so --wait " + waitTarget.members()
                        + " waits for all of its members; use --timeout or --detach to return earlier");
            }
            DeploymentClient deployments = client.deployments();
            new RolloutMonitor(console, signals, node, json)
                    .follow(
                            deployments,
                            deploymentArguments.start(
                                    deployments, name, Optional.ofNullable(versionId), targets.where()),
                            waitTarget.isNone()
                                    ? Optional.of(Duration.ZERO)
                                    : client.remainingWait(waitArguments.limit()));
            return;
        }
        SendOptions options = new SendOptions(0, targets.criteria(console, client, true));
        new TransferMonitor(console, signals, node, waitTarget, json)
                .withTimeout(waitArguments.limit())
                .follow(
                        client,
                        client.transfers()
                                .rollback(
                                        name,
                                        Optional.ofNullable(versionId),
                                        allowUnreachable ? options.allowing(SendOptions.Allow.UNREACHABLE) : options));
    }
}
