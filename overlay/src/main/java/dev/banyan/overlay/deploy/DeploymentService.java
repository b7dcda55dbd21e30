package dev.banyan.overlay.deploy;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.DeploymentGeneration;
import dev.banyan.overlay.DeploymentPlan;
import dev.banyan.overlay.DeploymentStatus;
import dev.banyan.overlay.Deployments;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.deploy.core.CommandRefusedException;
import dev.banyan.overlay.deploy.core.Commands;
import dev.banyan.overlay.deploy.core.Generation;
import dev.banyan.overlay.deploy.core.Report;
import dev.banyan.overlay.deploy.core.SupplyPlan;
import dev.banyan.overlay.group.Callbacks;
import dev.banyan.overlay.release.VersionSupply;
import dev.banyan.overlay.release.receive.ReceiveStorage;
import dev.banyan.overlay.state.QueryService;
import dev.banyan.overlay.status.NodeStatus;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** The deployments of one group on this node, which outlive its sessions. Thread-safe. */
public final class DeploymentService implements Deployments {
    private final DeployContext context;
    private final RootRequests root;
    private final Followers followers;
    private final Rollouts rollouts;
    private final StatusQueries queries;
    private final OperatorCommands commands;

    /**
     * The resources that a group provides.
     *
     * @param stateDirectory the node's
     */
    public record Wiring(
            DeployHost host,
            DeploymentRecords records,
            QueryService queries,
            ReceiveStorage storage,
            VersionSupply transfers,
            Optional<Path> stateDirectory) {}

    /** Responds to the other members from now on. */
    public DeploymentService(Wiring wiring) {
        DeployHost host = wiring.host();
        this.context = new DeployContext(
                host,
                wiring.records(),
                wiring.storage(),
                wiring.stateDirectory()
                        .map(directory -> directory.resolve("deployed").resolve(host.group())),
                new DeployThread(host.self().name()));
        ContentSupply supply = new ContentSupply(context, wiring.queries(), this::demand);
        this.root = new RootRequests(host, wiring.queries(), supply::wanted);
        this.followers = new Followers(context, root);
        MemberSurveys surveys = new MemberSurveys(context, wiring.queries(), this::report);
        this.rollouts = new Rollouts(context, surveys);
        this.queries = new StatusQueries(context, surveys);
        this.commands = new OperatorCommands(context, surveys, rollouts, supply);

        wiring.transfers().acceptDeployed(followers::accept);
    }

    private SupplyPlan.Demand demand(DeployMessages.Want want) {
        return followers.demand(want);
    }

    private Report report(DeployMessages.Probe probe) {
        return followers.report(probe).with(Report.Flag.DRIVES, rollouts.drives(probe.name()));
    }

    /** Starts to follow deployments. */
    public void start(CompletionStage<?> placed) {
        followers.start(placed);
    }

    /** This member's labels or its receive directory have changed. */
    public void memberChanged() {
        followers.updateAll();
    }

    /** This node has become the root of the tree. */
    public void becameRoot() {
        root.becameRoot();
    }

    /** Stops following and driving, without blocking. An activation in progress continues at the next start. */
    public void stop() {
        followers.stop();
        context.thread().stop();
    }

    /** Waits for a write in progress, after {@link #stop}. */
    public void awaitStop() {
        context.thread().awaitStop();
    }

    /** This member's state in the deployments that it follows. */
    public List<NodeStatus.Deployment> summary() {
        return followers.summary();
    }

    @Override
    public CompletionStage<DeploymentStatus> deploy(Path source, String name, DeployOptions options) {
        return result(commands.deploy(source, name, options)
                .thenCompose(started -> queries.status(name, started.generation())
                        .thenApply(status -> withNotes(status, started.notes()))));
    }

    private static DeploymentStatus withNotes(DeploymentStatus status, List<String> notes) {
        return new DeploymentStatus(
                status.name(),
                status.generation(),
                status.reason(),
                status.driver(),
                status.wave(),
                status.waveSizes(),
                status.members(),
                status.unnamedOffline(),
                status.failures(),
                status.settled(),
                notes);
    }

    @Override
    public CompletionStage<DeploymentPlan> plan(Path source, String name, DeployOptions options) {
        return result(commands.plan(source, name, options));
    }

    @Override
    public CompletionStage<DeploymentStatus> completion(DeploymentStatus started) {
        return result(queries.poll(
                () -> queries.status(started.name(), started.generation().id()), DeploymentStatus::finished));
    }

    @Override
    public CompletionStage<DeploymentStatus> status(String name) {
        return result(queries.status(name));
    }

    @Override
    public CompletionStage<DeploymentStatus> status(String name, String generation) {
        return result(queries.status(name, generation));
    }

    @Override
    public CompletionStage<List<DeploymentStatus>> list() {
        return result(queries.list());
    }

    @Override
    public List<DeploymentGeneration> history(String name) {
        return StatusView.history(queries.ledger(name));
    }

    @Override
    public boolean isDeployed(String name) {
        return context.trusted(name).live().isPresent();
    }

    @Override
    public CompletionStage<DeploymentStatus> pause(String name) {
        return statusAfter(name, commands.execute(name, Commands::pause));
    }

    @Override
    public CompletionStage<DeploymentStatus> resume(String name, boolean ignoreOffline) {
        return statusAfter(name, commands.execute(name, rules -> rules.resume(ignoreOffline)));
    }

    @Override
    public CompletionStage<DeploymentStatus> rollback(String name, Optional<String> version) {
        return statusAfter(name, commands.rollback(name, version));
    }

    @Override
    public CompletionStage<DeploymentStatus> verify(String name) {
        return result(queries.verify(name));
    }

    @Override
    public CompletionStage<DeploymentStatus> repair(String name) {
        return statusAfter(name, commands.execute(name, Commands::repair));
    }

    @Override
    public CompletionStage<DeploymentStatus> remove(String name, boolean deleteFiles) {
        return statusAfter(
                name, commands.execute(name, rules -> rules.remove(OperatorCommands.stamp(""), deleteFiles)));
    }

    private CompletionStage<DeploymentStatus> statusAfter(String name, CompletableFuture<Generation> command) {
        return result(command.thenCompose(generation -> queries.status(name, generation.id())));
    }

    /** Hands a result to the application, with a refused command or invalid name as an {@link OverlayException}. */
    private static <T> CompletionStage<T> result(CompletableFuture<T> stage) {
        return Callbacks.handOver(stage.exceptionallyCompose(failure -> {
            Throwable cause =
                    failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
            return CompletableFuture.failedFuture(
                    cause instanceof CommandRefusedException || cause instanceof IllegalArgumentException
                            ? new OverlayException(String.valueOf(cause.getMessage()), cause)
                            : cause);
        }));
    }
}
