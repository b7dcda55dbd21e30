package dev.banyan.overlay.deploy;

import dev.banyan.overlay.RolloutTakeover;
import dev.banyan.overlay.deploy.common.ContentSupply;
import dev.banyan.overlay.deploy.common.DeployContext;
import dev.banyan.overlay.deploy.common.DeployHost;
import dev.banyan.overlay.deploy.common.DeployMessages;
import dev.banyan.overlay.deploy.common.DeployThread;
import dev.banyan.overlay.deploy.common.MemberSurveys;
import dev.banyan.overlay.deploy.common.PatchBases;
import dev.banyan.overlay.deploy.common.RootRequests;
import dev.banyan.overlay.deploy.common.SavingsSurvey;
import dev.banyan.overlay.deploy.core.Report;
import dev.banyan.overlay.deploy.core.SupplyPlan;
import dev.banyan.overlay.deploy.image.ImageCommands;
import dev.banyan.overlay.deploy.image.ImageFollowers;
import dev.banyan.overlay.deploy.image.ImageSurveys;
import dev.banyan.overlay.deploy.image.MemberImages;
import dev.banyan.overlay.deploy.image.NeededImages;
import dev.banyan.overlay.deploy.image.TagChecks;
import dev.banyan.overlay.deploy.records.DeploymentRecords;
import dev.banyan.overlay.engine.state.QueryService;
import dev.banyan.overlay.files.release.VersionSupply;
import dev.banyan.overlay.files.release.receive.ReceiveStorage;
import dev.banyan.overlay.group.status.NodeStatus;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Runs the deployments and pushed images of one group on this node. The instance is kept when the node rejoins the
 * group after an error. Thread-safe.
 */
public final class DeploymentService {
    /** The subdirectory of the state directory for each group's versions, if a deployer has no receive directory. */
    public static final String DEPLOYER_VERSIONS_DIRECTORY = "deployed";

    /** The subdirectory of the state directory in which uploaded blobs wait for their manifest. It counts towards the storage limit. */
    public static final String REGISTRY_UPLOADS = "registry-uploads";

    private final DeployContext context;
    private final PatchBases patchBases;
    private final Followers followers;
    private final Rollouts rollouts;
    private final StatusQueries queries;
    private final OperatorCommands commands;
    private final SavingsSurvey savings;
    private final ImageFollowers imageFollowers;
    private final ImageCommands imageCommands;

    /** A separate thread, because copying and verifying images is slow and must not delay rollouts. */
    private final DeployThread imageThread;

    public record Wiring(
            DeployHost host,
            DeploymentRecords records,
            QueryService queries,
            ReceiveStorage storage,
            VersionSupply transfers,
            Optional<Path> stateDirectory,
            boolean makesPatches) {}

    /** Creates the service, which responds to other members' queries even before {@link #start}. */
    public DeploymentService(Wiring wiring) {
        DeployHost host = wiring.host();
        this.context = new DeployContext(
                host,
                wiring.records(),
                wiring.storage(),
                wiring.stateDirectory()
                        .map(directory ->
                                directory.resolve(DEPLOYER_VERSIONS_DIRECTORY).resolve(host.group())),
                new DeployThread(host.self().name()));
        ContentSupply supply = new ContentSupply(context, wiring.queries(), this::demandFor);
        this.savings = new SavingsSurvey(host, wiring.queries());
        RootRequests rootRequests = new RootRequests(host, wiring.queries(), supply::planTransfers);
        this.patchBases = new PatchBases(context, rootRequests, supply, wiring.transfers(), wiring.makesPatches());
        this.imageThread = new DeployThread(host.self().name() + "-image");
        DeployContext imageContext = context.withThread(imageThread);
        this.imageFollowers = new ImageFollowers(imageContext, rootRequests, new TagChecks(context, wiring.queries()));
        this.followers = new Followers(context, rootRequests, new NeededImages(context, imageFollowers));
        MemberSurveys surveys = new MemberSurveys(context, wiring.queries(), this::answerProbe);
        this.rollouts = new Rollouts(context, surveys);
        this.queries = new StatusQueries(context, surveys);
        this.commands = new OperatorCommands(context, surveys, rollouts, supply, patchBases);

        this.imageCommands = new ImageCommands(
                imageContext,
                new ImageSurveys(imageContext, wiring.queries(), imageFollowers::state),
                savings,
                patchBases,
                imageFollowers::copyOf);
        wiring.transfers()
                .setDeploymentAcceptor(
                        header -> followers.accept(header).or(() -> imageFollowers.acceptTransfer(header)));
    }

    private SupplyPlan.Demand demandFor(DeployMessages.Want want) {
        return patchBases
                .demand(want)
                .orElseGet(() -> want.purpose() == DeployMessages.Purpose.IMAGE
                        ? imageFollowers.demand(want)
                        : followers.demand(want));
    }

    private Report answerProbe(DeployMessages.Probe probe) {
        Report report = followers.report(probe);
        return probe.position()
                .map(position -> position.addComparisonTo(report, context.trusted(probe.key())))
                .orElse(report)
                .withFlagIf(Report.Flag.DRIVES, rollouts.drives(probe.key()))
                .withFlagIf(Report.Flag.FORMAT_2, true)
                .withFlagIf(Report.Flag.APPLICATIONS, true);
    }

    /** Starts to apply deployments and take over driverless rollouts. Stored records wait for {@code attached}. */
    public void start(CompletionStage<?> attached) {
        followers.start(attached);
        rollouts.watch(attached);
    }

    /** Reevaluates the deployments and images after this member's labels or receive directory have changed. */
    public void memberChanged() {
        followers.updateAll();
        imageFollowers.scheduleUpdate();
    }

    /** Stops all deployment work without blocking. An activation in progress continues at the next start. */
    public void stop() {
        followers.stop();
        rollouts.stop();
        imageFollowers.stop();
        imageThread.stop();
        context.thread().stop();
    }

    /** Waits until any disk write in progress has finished. Call it after {@link #stop}. */
    public void awaitStop() {
        context.thread().awaitStop();
        imageThread.awaitStop();
    }

    public List<NodeStatus.Deployment> summary() {
        return followers.summary();
    }

    public List<RolloutTakeover> takeovers() {
        return rollouts.takeovers();
    }

    public UploadedDeployments uploads() {
        return new UploadedDeployments(context);
    }

    public ClientDeployments api() {
        return new DeploymentsView(context, commands, queries, savings, Optional.empty(), Optional.empty(), "");
    }

    /**
     * Starts to store pushed images, which only a standalone node does. Call it once.
     *
     * @param mirrorPort the port on which this member serves the images; with 0, the member stores only the images that it pushes
     */
    public ImageCommands startImages(int mirrorPort) {
        imageFollowers.start(mirrorPort);
        return imageCommands;
    }

    public ImageCommands imageCommands() {
        return imageCommands;
    }

    public MemberImages memberImages() {
        return imageFollowers;
    }
}
