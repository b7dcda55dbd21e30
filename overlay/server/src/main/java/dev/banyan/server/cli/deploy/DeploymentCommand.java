package dev.banyan.server.cli.deploy;

import dev.banyan.overlay.DeploymentStatus;
import dev.banyan.overlay.MigrationDecision;
import dev.banyan.server.access.Permissions;
import dev.banyan.server.admin.json.DeploymentReport;
import dev.banyan.server.admin.request.EmptyRequest;
import dev.banyan.server.admin.request.RemoveDeploymentRequest;
import dev.banyan.server.admin.request.ResumeRequest;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.JvmSignals;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.client.DeploymentClient;
import dev.banyan.server.cli.options.AdminCommand;
import dev.banyan.server.cli.options.WaitArguments;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/** {@code banyan deployment}: shows and controls deployments. */
@Command(
        name = "deployment",
        description = {
            "Show, verify and control deployments.",
            "'banyan deploy' creates or updates a deployment, and 'banyan rollback' returns it to an earlier version."
        },
        footer = {"banyan deployment list", "banyan deployment status shop"},
        subcommands = PromoteCommand.class)
public final class DeploymentCommand extends AdminCommand {
    private static final String EXIT_CODE_HELP =
            "With --verify or --repair, the exit code is 1 unless every target was verified and is intact and healthy.";

    static final String NAME_HELP = "The name of the deployment.";

    /** Members in these states have not verified their files. Offline members are handled separately. */
    private static final List<DeploymentStatus.MemberState> UNVERIFIED_STATES = List.of(
            DeploymentStatus.MemberState.REFUSED,
            DeploymentStatus.MemberState.WAITING,
            DeploymentStatus.MemberState.FETCHING,
            DeploymentStatus.MemberState.ACTIVATING);

    @Option(
            names = "--environment",
            paramLabel = "ENV",
            scope = ScopeType.INHERIT,
            description = "The environment; required for a change if the name has several.")
    private @Nullable String environment;

    @Option(names = "--json", scope = ScopeType.INHERIT, description = "Print the result as a JSON object.")
    private boolean json;

    static final class CheckOptions {
        @Option(names = "--verify", description = "Have the members compare their files with the version ID.")
        private boolean verify;

        @Option(
                names = "--repair",
                description =
                        "Have the members verify their files, replace a modified copy, and activate the version again if it has failed or is unhealthy.")
        private boolean repair;

        @Option(
                names = "--ignore-offline",
                description = "With --verify or --repair, succeed although some targets are offline.")
        private boolean ignoreOffline;
    }

    /** The name of the deployment, from the command line or the project file. */
    static final class NameArgument {
        @Parameters(
                paramLabel = "NAME",
                arity = "0..1",
                description = "The name of the deployment (default: that in the project file).")
        private @Nullable String givenName;

        @Mixin
        private final ProjectFile.Locator projectLocator = new ProjectFile.Locator();

        String name() {
            return projectLocator.name(givenName);
        }

        Optional<ProjectFile> project() {
            return projectLocator.find(givenName);
        }
    }

    AdminClient admin() {
        return node.localOrRemoteClient(console);
    }

    DeploymentClient client() {
        return admin().deployments().inEnvironment(environment);
    }

    boolean environmentDiffersFrom(String expected) {
        return environment != null && !environment.equalsIgnoreCase(expected);
    }

    /** Returns the environments of a deployment, or an empty list if there is only one or {@code --environment} is given. */
    private List<String> environmentsToShow(String deployment) {
        List<String> all = environment == null ? client().environments(deployment) : List.of();
        return all.size() > 1 ? all : List.of();
    }

    RolloutMonitor monitor() {
        return new RolloutMonitor(console, new JvmSignals(), node, json);
    }

    @Command(
            name = "list",
            description = {
                "List the deployments.",
                "Shows each deployment with its version and the number of members that are current, staged, unhealthy, failed, drifted or offline.",
                EXIT_CODE_HELP
            },
            footer = {"banyan deployment list", "banyan deployment list --verify"})
    void list(@Mixin CheckOptions checks) {
        showAndCheck(null, checks);
    }

    @Command(
            name = "status",
            description = {
                "Show, verify or repair a deployment.",
                "Shows the version and the waves, names the members that are not current, and gives the causes of failures.",
                EXIT_CODE_HELP
            },
            footer = {"banyan deployment status shop --json", "banyan deployment status shop --verify"})
    void status(@Mixin NameArgument nameArgument, @Mixin CheckOptions checks) {
        showAndCheck(nameArgument.name(), checks);
    }

    /** Shows one deployment in detail, or lists all if the name is null. Verifies or repairs first if requested. */
    private void showAndCheck(@Nullable String name, CheckOptions checks) {
        DeploymentClient client = client();
        List<DeploymentReport> reports = (name == null ? client.list() : statuses(client, name))
                .stream()
                        .map(report -> verifyOrRepairIfRequested(client, report, checks))
                        .toList();
        if (json) {
            // If a named deployment has a default environment (whose name is empty), print only that report, so that
            // scripts that are unaware of environments keep working.
            console.printJson(
                    name == null
                                    || (reports.size() > 1
                                            && !reports.getFirst().environment().isEmpty())
                            ? Map.of("deployments", reports)
                            : reports.getFirst());
        } else if (name != null) {
            for (DeploymentReport report : reports) {
                if (!report.equals(reports.getFirst())) {
                    console.print("");
                }
                DeploymentText.details(report).forEach(console::print);
            }
        } else if (reports.isEmpty()) {
            console.notice("there are no deployments; start one with 'banyan deploy'");
        } else {
            console.print(DeploymentText.table(reports));
        }
        reports.stream().flatMap(report -> report.notes().stream()).distinct().forEach(console::notice);
        if (checks.verify || checks.repair) {
            reports.forEach(report -> requireIntact(report, checks));
        }
    }

    private List<DeploymentReport> statuses(DeploymentClient client, String deployment) {
        List<String> all = environmentsToShow(deployment);
        return all.isEmpty()
                ? List.of(client.status(deployment))
                : all.stream()
                        .map(one -> client.inEnvironment(one).status(deployment))
                        .toList();
    }

    private DeploymentReport verifyOrRepairIfRequested(
            DeploymentClient client, DeploymentReport report, CheckOptions checks) {
        // The default environment is named too, because a node refuses to choose among several for a repair.
        DeploymentClient scoped = client.inEnvironment(
                report.environment().isEmpty() ? Permissions.DEFAULT_ENVIRONMENT : report.environment());
        if (checks.repair) {
            return monitor()
                    .await(scoped, scoped.command(report.name(), "repair", new EmptyRequest()), Optional.empty());
        }
        return checks.verify ? scoped.command(report.name(), "verify", new EmptyRequest()) : report;
    }

    private void requireIntact(DeploymentReport report, CheckOptions checks) {
        if (report.generation().action().equals("remove")) {
            throw new CommandFailedException(
                    DeploymentText.title(report) + " was not verified, because it has been removed");
        }
        if (report.targets() > 0 && report.targets() == report.count(DeploymentStatus.MemberState.OFFLINE)) {
            throw new CommandFailedException(
                    report.name() + " was not verified, because no target responds; check 'banyan member list"
                            + node.asArguments() + "'");
        }
        List<DeploymentReport.Member> troubled = DeploymentText.troubledMembers(report);
        if (!troubled.isEmpty()) {
            throw new CommandFailedException(DeploymentText.title(report)
                    + (troubled.stream().allMatch(DeploymentReport.Member::unhealthy)
                            ? " is unhealthy on "
                            : " is not intact on ")
                    + DeploymentText.formatNames(troubled) + " ("
                    + DeploymentText.cause(troubled.getFirst()) + ")"
                    + (checks.repair
                            ? ""
                            : "; 'banyan deployment status " + DeploymentText.commandArguments(report) + " --repair"
                                    + node.asArguments() + "' restores it"));
        }
        requireVerified(report, checks.ignoreOffline);
    }

    private void requireVerified(DeploymentReport report, boolean ignoreOffline) {
        String unverified = DeploymentText.title(report) + " was not verified on ";
        for (DeploymentStatus.MemberState state : UNVERIFIED_STATES) {
            List<DeploymentReport.Member> members = report.membersIn(state);
            if (!members.isEmpty()) {
                throw new CommandFailedException(unverified
                        + DeploymentText.formatNames(members)
                        + (state == DeploymentStatus.MemberState.REFUSED
                                ? ": " + members.getFirst().detail()
                                : " (" + state.name().toLowerCase(Locale.ROOT) + "); try again later"));
            }
        }
        List<DeploymentReport.Member> listedOffline = report.membersIn(DeploymentStatus.MemberState.OFFLINE);
        int offline = report.count(DeploymentStatus.MemberState.OFFLINE);
        if (offline > 0) {
            String text = unverified
                    + (listedOffline.size() == offline
                            ? DeploymentText.formatNames(listedOffline)
                            : offline + " members")
                    + " (offline)";
            if (!ignoreOffline) {
                throw new CommandFailedException(text + "; try again later, or pass --ignore-offline");
            }
            console.notice(text);
        }
    }

    @Command(
            name = "pause",
            description = {"Pause a rollout.", "The current wave finishes, and no other starts."},
            footer = {"banyan deployment pause shop"})
    void pause(@Mixin NameArgument nameArgument) {
        String deployment = nameArgument.name();
        showSummary(client().command(deployment, "pause", new EmptyRequest()));
    }

    @Command(
            name = "resume",
            description = {
                "Continue a rollout that is paused or held.",
                "This node takes over the rollout and follows it, as 'banyan deploy' does. After a failure, the failed members try again."
            },
            footer = {"banyan deployment resume shop"})
    void resume(
            @Mixin NameArgument nameArgument,
            @Option(
                            names = "--ignore-offline",
                            description = "Stop counting the targets that are offline now towards --min-reachable.")
                    boolean ignoreOffline,
            @Option(
                            names = "--migration",
                            paramLabel = "ACTION",
                            description =
                                    "If the migration has failed or its outcome is unknown: 'retry' runs it again, 'skip' counts it as done.")
                    @Nullable
                    MigrationDecision migration,
            @Mixin WaitArguments wait) {
        String deployment = nameArgument.name();
        ResumeRequest request =
                new ResumeRequest(ignoreOffline, Optional.ofNullable(migration).map(MigrationDecision::name));
        DeploymentClient client = client();
        admin().setWaitLimit(wait.limit());
        DeploymentReport resumed = client.command(deployment, "resume", request);
        monitor().follow(client, resumed, admin().remainingWait(wait.limit()));
    }

    @Command(
            name = "history",
            description = {
                "List the last 20 generations of a deployment.",
                "Each deployment, rollback and removal is a generation. Two with the same number were started on different sides of a partition; the first one listed has won."
            },
            footer = {"banyan deployment history shop"})
    void history(@Mixin NameArgument nameArgument) {
        String deployment = nameArgument.name();
        if (json) {
            console.printJson(client().history(deployment));
            return;
        }
        List<String> all = environmentsToShow(deployment);
        if (all.isEmpty()) {
            console.print(DeploymentText.history(client().history(deployment)));
        }
        for (String one : all) {
            console.print("environment " + one);
            console.print(DeploymentText.history(client().inEnvironment(one).history(deployment)));
        }
    }

    @Command(
            name = "remove",
            description = {
                "End a deployment.",
                "Members stop following the name, also those that are offline now. No hook runs, so services keep running."
            },
            footer = {"banyan deployment remove shop"})
    void remove(
            @Parameters(paramLabel = "NAME", description = NAME_HELP) String deployment,
            @Option(
                            names = "--delete-files",
                            description = "Also delete the name and its versions on the targets. Shared paths remain.")
                    boolean deleteFiles,
            @Mixin Confirmation confirmation) {
        Optional<String> shown = Optional.empty();
        if (deleteFiles && confirmation.isNeeded(console)) {
            shown = client().currentState(deployment);
            DeploymentReport report = client().status(deployment);
            confirmation.require(
                    console,
                    "this deletes all versions of " + DeploymentText.title(report) + ", including the running one"
                            + (report.members().isEmpty()
                                    ? ""
                                    : ", on " + DeploymentText.formatNames(report.members())));
        }
        DeploymentReport removed =
                client().command(deployment, "remove", new RemoveDeploymentRequest(deleteFiles), shown);
        String selector = removed.generation().selector();
        if (deleteFiles && !selector.isEmpty()) {
            console.notice("the files are deleted where " + selector
                    + " matches; members that only earlier selectors matched keep theirs");
        }
        showSummary(removed);
    }

    private void showSummary(DeploymentReport report) {
        console.printResult(json, report, () -> List.of(DeploymentText.summary(report)));
    }
}
