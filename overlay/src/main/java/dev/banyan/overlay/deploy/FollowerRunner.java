package dev.banyan.overlay.deploy;

import dev.banyan.overlay.base.platform.FileLinks;
import dev.banyan.overlay.base.platform.NameRules;
import dev.banyan.overlay.deploy.common.DeployContext;
import dev.banyan.overlay.deploy.common.DeployMessages;
import dev.banyan.overlay.deploy.common.DeployThread;
import dev.banyan.overlay.deploy.common.DeployedVersions;
import dev.banyan.overlay.deploy.common.DeploymentFile;
import dev.banyan.overlay.deploy.common.DownloadLog;
import dev.banyan.overlay.deploy.common.RootRequests;
import dev.banyan.overlay.deploy.core.Content;
import dev.banyan.overlay.deploy.core.Environments;
import dev.banyan.overlay.deploy.core.Follower;
import dev.banyan.overlay.deploy.core.FollowerSnapshot;
import dev.banyan.overlay.deploy.core.Generation;
import dev.banyan.overlay.deploy.core.Inspection;
import dev.banyan.overlay.deploy.core.Installed;
import dev.banyan.overlay.deploy.core.Intent;
import dev.banyan.overlay.deploy.core.Ledger;
import dev.banyan.overlay.deploy.core.Permits;
import dev.banyan.overlay.deploy.core.Report;
import dev.banyan.overlay.deploy.core.SupplyPlan;
import dev.banyan.overlay.deploy.image.NeededImages;
import dev.banyan.overlay.deploy.records.DeploymentKey;
import dev.banyan.overlay.engine.bulk.ContentSink;
import dev.banyan.overlay.engine.bulk.disk.SafeName;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.files.release.VersionSupply;
import dev.banyan.overlay.files.release.core.VersionId;
import dev.banyan.overlay.group.Callbacks;
import dev.banyan.tree.protocol.TreeProtocol;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link Follower} of one deployment name: executes its effects, and publishes its state. Confined to the
 * {@link DeployThread}, unless a method states otherwise.
 */
final class FollowerRunner implements Follower.Actions {
    private static final Logger LOG = LoggerFactory.getLogger(FollowerRunner.class);

    /** The pause between inspections of a version whose images are arriving. */
    private static final Duration IMAGE_POLL = Duration.ofMillis(500);

    private final DeployContext context;
    private final RootRequests rootRequests;
    private final NeededImages images;
    private final String name;
    private final DeployedVersions versions;
    private final Follower follower;
    private final MemberPrograms programs;
    private final DownloadLog downloadLog = new DownloadLog();
    private final AtomicBoolean verifyRequested = new AtomicBoolean();

    /** The error message, if the name is deployed in another group that shares the receive directory. */
    private final Optional<String> groupConflict;

    private DeploymentFile stateFile;

    /** Whether the last write of {@link #stateFile} has failed. */
    private boolean writeFailed;

    private List<Content> retainedVersions = List.of();

    private long wakeNanos = TreeProtocol.NEVER;
    private volatile FollowerSnapshot publishedSnapshot;

    FollowerRunner(
            DeployContext context,
            RootRequests rootRequests,
            NeededImages images,
            DeployedVersions versions,
            Environments followed)
            throws IOException {
        this.context = context;
        this.rootRequests = rootRequests;
        this.images = images;
        this.name = String.valueOf(versions.path().getFileName());
        this.versions = versions;
        String group = context.group();
        Optional<DeploymentFile> file = versions.state();
        this.groupConflict = file.filter(
                        other -> other.isInUse() && !other.group().equals(group))
                .map(other -> name + " is deployed in group " + other.group()
                        + " too; remove that deployment, or use another receive directory");
        this.stateFile = file.filter(own -> own.group().equals(group))
                .orElseGet(() -> DeploymentFile.of(group, List.of(), Follower.Stored.NONE));
        Follower.Stored state = file.isPresent() ? stateFile.state() : versions.inferredState(context.self(), followed);
        this.follower = new Follower(
                context.nowNanos(), context.self(), context.settings().programs(name), state, this);
        this.programs = new MemberPrograms(
                context, versions, images, () -> follower.stored().environment());
        this.publishedSnapshot = follower.snapshot(context.nowNanos());
    }

    Path path() {
        return versions.path();
    }

    /** Passes the current ledgers of the name to the follower. Called when the records or the member's labels may have changed. */
    void update(Environments followed) {
        // A deployer retains its versions for other members, even if it is not a target itself.
        retainedVersions = context.trusted(name).values().stream()
                .flatMap(ledger -> ledger.retainedVersions().stream())
                .toList();
        follower.update(
                followed,
                environment -> context.records()
                        .lastGenerationsOfAuthors(context.group(), new DeploymentKey(name, environment)));
        boolean hadOnlyInactiveCopies =
                stateFile.isInUse() && stateFile.installed().isEmpty();
        reconcile();
        if (hadOnlyInactiveCopies) {
            deleteIfRemoved();
        }
    }

    /** Deletes the versions if the name has been removed from all environments and none of them is active here. */
    private void deleteIfRemoved() {
        Collection<Ledger> ledgers = context.trusted(name).values();
        if (!ledgers.isEmpty()
                && ledgers.stream().allMatch(ledger -> ledger.liveHead().isEmpty())) {
            delete(false);
        }
    }

    /** Whether the name is not deployed, and nothing remains to be done for it. */
    boolean isFinished() {
        return retainedVersions.isEmpty()
                && follower.isIdle()
                && !follower.downloads().isReceiving()
                && !writeFailed;
    }

    /** Retries a failed write of the state file, and starts a check of the symbolic link and the versions' presence. */
    void refresh() {
        if (writeFailed) {
            writeStateFile();
        }
        follower.inspectAgain(false);
        reconcile();
    }

    /** Starts a verification of the files. May be called on any thread. */
    void verify() {
        if (verifyRequested.compareAndSet(false, true)) {
            context.thread().execute(() -> {
                follower.inspectAgain(true);
                reconcile();
                verifyRequested.set(false);
            });
        }
    }

    /** Returns the state that was last published. May be called on any thread. */
    FollowerSnapshot snapshot() {
        boolean isRequested = verifyRequested.get();
        FollowerSnapshot last = publishedSnapshot;
        return new FollowerSnapshot(
                last.environments(),
                last.environment(),
                last.isTarget(),
                last.report().withFlagIf(Report.Flag.VERIFYING, isRequested).withNote(programs.note()));
    }

    /** Returns whether this member needs a transfer of the version. May be called on any thread. */
    SupplyPlan.Demand demand(Content content) {
        return follower.downloads().demand(context.nowNanos(), content).orElse(SupplyPlan.Demand.NONE);
    }

    /**
     * Accepts the transfer of a version that the member lacks, if the transfer's header agrees with the signed record. May be
     * called on any thread.
     */
    Optional<VersionSupply.Arrival> accept(TransferHeader header) {
        return follower.downloads()
                .acceptTransfer(content -> DeployedVersions.isSupplyHeaderFor(header, name, content))
                .map(content -> {
                    context.thread().execute(this::reconcile);
                    return new VersionSupply.Arrival(
                            Optional.of(content.digest()),
                            ContentSink.NONE,
                            failure -> context.thread()
                                    .execute(() -> onTransferEnded(
                                            content, header.source().name(), failure)));
                });
    }

    private void onTransferEnded(Content content, String holder, Optional<String> failure) {
        downloadLog.downloadEnded(
                context.nowNanos(), "version " + VersionId.abbreviate(content.version()) + " of " + name, failure);
        follower.transferEnded(context.nowNanos(), content, holder, failure);
        reconcile();
        deleteIfRemoved();
    }

    private void submitInput(Runnable input) {
        context.thread().execute(() -> {
            input.run();
            reconcile();
        });
    }

    private void reconcile() {
        long nowNanos = context.nowNanos();
        long nextNanos = follower.reconcile(nowNanos);
        storeIfChanged();
        FollowerSnapshot snapshot = follower.snapshot(nowNanos);
        logHealth(publishedSnapshot.report(), snapshot.report());
        publishedSnapshot = snapshot;
        if (nextNanos < wakeNanos) {
            wakeNanos = nextNanos;
            context.thread().schedule(nextNanos - nowNanos, () -> {
                if (wakeNanos == nextNanos) {
                    wakeNanos = TreeProtocol.NEVER;
                    reconcile();
                }
            });
        }
    }

    private void logHealth(Report before, Report after) {
        if (after.is(Report.Flag.UNHEALTHY) && !before.is(Report.Flag.UNHEALTHY)) {
            LOG.warn("{} is unhealthy: {} {}", name, after.detail(), after.output());
        } else if (before.is(Report.Flag.UNHEALTHY) && after.state().hasPassedGate()) {
            LOG.info("{} is healthy again", name);
        }
    }

    private void storeIfChanged() {
        DeploymentFile next = DeploymentFile.of(
                stateFile.group(),
                Stream.concat(retainedVersions.stream(), follower.pinnedVersions().stream())
                        .distinct()
                        .toList(),
                follower.stored());
        if (!next.equals(stateFile)) {
            stateFile = next;
            writeStateFile();
        }
    }

    private void writeStateFile() {
        try {
            if (groupConflict.isEmpty()) {
                versions.storeState(stateFile);
            }
            writeFailed = false;
        } catch (IOException e) {
            writeFailed = true;
            LOG.warn(
                    "cannot store the deployment state of {}, so its hook may run again after a restart: {}",
                    versions.path(),
                    e.toString());
        }
    }

    @Override
    public void inspect(long number, Content content, boolean verify) {
        Consumer<Boolean> inspectAndReport = isFallback -> {
            Inspection result = runInspection(content, verify, isFallback);
            submitInput(() -> {
                // Store the pins now: the state file, which holds them, cannot be written before a version is on disk.
                if (stateFile.installed().isEmpty() && result.presence() == Inspection.Presence.INTACT) {
                    writeStateFile();
                }
                follower.inspectionEnded(number, result);
                if (result.presence() == Inspection.Presence.AWAITS_IMAGE) {
                    context.thread().coalesce(this, IMAGE_POLL, this::refresh);
                }
            });
        };
        // Queued so that the calling reconcile() first stores the version's pin. Otherwise the version could be pruned
        // after the inspection.
        context.thread().execute(() -> {
            boolean isFallback = isFallback(content);
            Callbacks.POOL.execute(() -> inspectAndReport.accept(isFallback));
        });
    }

    /** Whether the member has installed this version, or must return to it from another because the head reverts. */
    private boolean isFallback(Content content) {
        Follower.Stored state = follower.stored();
        return state.installed()
                .filter(last -> last.content().equals(content)
                        || context.trusted(new DeploymentKey(name, state.environment()))
                                .head()
                                .filter(Generation::reverts)
                                .isPresent())
                .isPresent();
    }

    private Inspection runInspection(Content content, boolean verify, boolean isFallback) {
        try {
            Optional<String> obstacle = groupConflict
                    .or(() -> FileLinks.system().whyUnsupported(versions.path().resolveSibling("")))
                    .or(() -> SafeName.refusal(NameRules.current(), content.file()))
                    .or(() -> programs.refusal(content, isFallback));
            if (obstacle.isPresent()) {
                return blocked(obstacle.get());
            }
            Inspection files =
                    versions.inspect(content, verify, context.settings().hasHook());
            // Report missing files at once, so that their download does not wait for the images.
            if (files.presence() == Inspection.Presence.MISSING) {
                return files;
            }
            return images.inspect(content.application(), files, verify);
        } catch (IOException e) {
            return blocked(String.valueOf(
                    StoreException.of("inspect", versions.path(), e).getMessage()));
        } catch (RuntimeException e) {
            LOG.error("cannot inspect {}", versions.path(), e);
            return blocked("cannot inspect " + versions.path() + ": " + e);
        }
    }

    private static Inspection blocked(String reason) {
        return new Inspection(Inspection.Presence.BLOCKED, false, reason, Optional.empty());
    }

    @Override
    public void request(Content content, String generation) {
        if (!content.digest().isEmpty()) {
            rootRequests.requestContent(DeployMessages.Want.ofDeployment(name, content, generation));
        }
    }

    @Override
    public void requestPermit(Permits.Request request) {
        rootRequests.requestPermit(
                request, reply -> submitInput(() -> follower.permitReplied(context.nowNanos(), request, reply)));
    }

    @Override
    public void save(Installed installed) {
        if (installed.outcome() == Installed.Outcome.FAILED) {
            LOG.warn(
                    "version {} of {} has failed: {} {}",
                    VersionId.abbreviate(installed.content().version()),
                    name,
                    installed.detail(),
                    installed.output());
        }
        storeIfChanged();
    }

    @Override
    public void activate(Installed installed, Intent intent) {
        programs.activate(installed, intent, this::onActivationStepEnded);
    }

    @Override
    public void run(Follower.Program hook, Installed installed, Intent intent) {
        programs.run(hook, installed, intent, this::onActivationStepEnded);
    }

    private void onActivationStepEnded(Follower.Result result) {
        submitInput(() -> follower.activationStepEnded(context.nowNanos(), result));
    }

    @Override
    public void cancelHook() {
        programs.cancelHook();
    }

    @Override
    public void migrate(Intent intent, String previousVersion) {
        storeIfChanged();
        if (writeFailed) {
            submitInput(() -> follower.migrationEnded(
                    new Follower.Result(
                            "the migration did not run, because its start cannot be recorded in " + versions.path()
                                    + ".versions",
                            List.of()),
                    true));
        } else {
            programs.migrate(
                    intent,
                    previousVersion,
                    (result, isOutcomeKnown) -> submitInput(() -> follower.migrationEnded(result, isOutcomeKnown)));
        }
    }

    @Override
    public void checkHealth(long number, Installed installed, Intent intent) {
        Consumer<Follower.Result> report =
                result -> submitInput(() -> follower.healthCheckEnded(context.nowNanos(), number, result));
        programs.checkHealth(
                installed,
                intent,
                result -> submitInput(() -> {
                    long nowNanos = context.nowNanos();
                    // Checks often fail while a service starts, so collect output only for a failure that is reported.
                    if (!result.failure().isEmpty() && follower.wouldReportCheckFailure(nowNanos)) {
                        programs.addFailureOutput(installed, intent, result, report);
                    } else {
                        follower.healthCheckEnded(nowNanos, number, result);
                    }
                }));
    }

    @Override
    public void forgetDeployment(boolean deleteFiles) {
        LOG.info("the deployment of {} has been removed{}", name, deleteFiles ? "; deleting its versions" : "");
        if (deleteFiles) {
            delete(true);
        }
        storeIfChanged();
    }

    /** @param evenIfCurrent false to delete the versions only if none is active, as on a deployer that is no target */
    private void delete(boolean evenIfCurrent) {
        try {
            if (groupConflict.isEmpty()) {
                versions.delete(evenIfCurrent);
            }
        } catch (IOException e) {
            LOG.warn("cannot delete {}: {}; delete it manually", versions.path(), e.toString());
        }
    }
}
