package dev.banyan.overlay.deploy;

import dev.banyan.overlay.base.platform.NameRules;
import dev.banyan.overlay.base.text.WarningBackoff;
import dev.banyan.overlay.deploy.common.DeployContext;
import dev.banyan.overlay.deploy.common.DeployMessages;
import dev.banyan.overlay.deploy.common.DeployedVersions;
import dev.banyan.overlay.deploy.common.RootRequests;
import dev.banyan.overlay.deploy.core.Environments;
import dev.banyan.overlay.deploy.core.FollowerSnapshot;
import dev.banyan.overlay.deploy.core.Report;
import dev.banyan.overlay.deploy.core.SupplyPlan;
import dev.banyan.overlay.deploy.image.NeededImages;
import dev.banyan.overlay.deploy.records.DeploymentKey;
import dev.banyan.overlay.engine.bulk.disk.SafeName;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.files.release.VersionSupply;
import dev.banyan.overlay.files.release.receive.Reservations;
import dev.banyan.overlay.files.release.store.StoredImages;
import dev.banyan.overlay.group.status.NodeStatus;
import dev.banyan.tree.config.Durations;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This member's part in all deployments of a group: keeps a {@link FollowerRunner} for each name, and responds to queries about them. Thread-safe. */
final class Followers {
    private static final Logger LOG = LoggerFactory.getLogger(Followers.class);

    /** The wait before acting on stored records, so that the neighbours have time to replace outdated ones. */
    private static final Duration STARTUP_DELAY = Duration.ofSeconds(2);

    /** How often to check for drift, retry after errors and renew signatures. Files are verified only on request. */
    private static final Duration REFRESH_INTERVAL = Duration.ofMinutes(1);

    private final DeployContext context;
    private final RootRequests rootRequests;
    private final NeededImages neededImages;
    private final Map<String, FollowerRunner> runners = new ConcurrentHashMap<>();
    private final Set<String> namesToUpdate = ConcurrentHashMap.newKeySet();
    private final Consumer<String> recordListener = this::scheduleUpdate;
    private final Reservations.Source reservedNames = this::followsDeployment;
    private volatile boolean started;

    /** Confined to the {@code DeployThread}. */
    private final WarningBackoff warningBackoff = new WarningBackoff();

    Followers(DeployContext context, RootRequests rootRequests, NeededImages neededImages) {
        this.neededImages = neededImages;
        this.context = context;
        this.rootRequests = rootRequests;
        context.storage().directories().reservations().add(reservedNames);
    }

    /**
     * Starts to follow deployments: at once if there are no stored records, otherwise {@link #STARTUP_DELAY} after the
     * member has attached to the tree and any damaged records have been replaced (or the wait for that has timed out).
     */
    void start(CompletionStage<?> attached) {
        context.records().listen(context.group(), recordListener);
        if (deployedNames().isEmpty()) {
            started = true;
        }
        attached.runAfterBoth(context.records().damageRepaired(), () -> {
            if (!started) {
                context.thread().schedule(STARTUP_DELAY.toNanos(), () -> {
                    started = true;
                    updateAll();
                });
            }
        });
    }

    void stop() {
        context.storage().directories().reservations().remove(reservedNames);
        context.records().unlisten(context.group(), recordListener);
    }

    private List<String> deployedNames() {
        return context.records().trustedNames(context.group());
    }

    /** Reevaluates all names. Called at the start, and after the labels or the receive directory have changed. */
    void updateAll() {
        deployedNames().forEach(this::scheduleUpdate);
    }

    private void scheduleUpdate(String name) {
        if (namesToUpdate.add(name)) {
            context.thread().execute(() -> {
                namesToUpdate.remove(name);
                update(name);
            });
        }
    }

    private void update(String name) {
        if (!started || context.directory().isEmpty() || StoredImages.isRepositoryName(name)) {
            return;
        }
        try {
            DeployedVersions versions = context.versionsOf(name).orElseThrow();
            FollowerRunner runner = runners.get(name);
            if (runner == null || !runner.path().equals(versions.path())) {
                if (runner != null) {
                    runner.update(Environments.NONE);
                }
                runner = new FollowerRunner(context, rootRequests, neededImages, versions, followedEnvironments(name));
            }
            runner.update(followedEnvironments(name));
            if (runner.isFinished()) {
                runners.remove(name);
            } else {
                runners.put(name, runner);
            }
        } catch (IOException | InvalidPathException e) {
            if (warningBackoff.shouldLog(context.nowNanos())) {
                LOG.warn(
                        "cannot follow the deployment of {}: {}; retrying every {}",
                        name,
                        e.toString(),
                        Durations.format(REFRESH_INTERVAL));
            }
        }
        context.thread().coalesce(this, REFRESH_INTERVAL, this::refresh);
    }

    private void refresh() {
        List<DeploymentKey> keys = context.records().trustedKeys(context.group());
        Stream.concat(keys.stream().map(DeploymentKey::name), List.copyOf(runners.keySet()).stream())
                .distinct()
                .forEach(this::update);
        runners.values().forEach(FollowerRunner::refresh);
        keys.forEach(key -> context.records().renewSignatures(context.group(), key));
    }

    private Environments followedEnvironments(String name) {
        return new Environments(context.records().followedLedgers(context.group(), name), this::isSelectedBy);
    }

    private boolean isSelectedBy(String selector) {
        return context.storage().directory().isPresent()
                && DeployContext.matches(selector, context.host().labels());
    }

    private FollowerSnapshot snapshot(String name) {
        FollowerRunner runner = runners.get(name);
        return runner != null
                ? runner.snapshot()
                : new FollowerSnapshot(
                        new Environments(new TreeMap<>(), this::isSelectedBy),
                        "",
                        false,
                        context.settings()
                                .programs(name)
                                .addFlagsTo(Report.of(
                                        Report.State.BEHIND,
                                        SafeName.refusal(NameRules.current(), name)
                                                .orElse(""))));
    }

    private boolean followsDeployment(Path directory, String name) {
        return context.storage()
                        .directory()
                        .filter(own -> own.toAbsolutePath().normalize().equals(directory))
                        .isPresent()
                && followsDeployment(name);
    }

    private boolean followsDeployment(String name) {
        Environments followed = followedEnvironments(name);
        FollowerSnapshot snapshot = snapshot(name);
        return !followed.selecting().isEmpty()
                || (snapshot.isTarget()
                        && !snapshot.report().is(Report.Flag.STRANDED)
                        && followed.ledger(snapshot.environment()).liveHead().isPresent());
    }

    /** Responds to a survey. Also verifies this member's files, if a followed author asks for that. */
    Report report(DeployMessages.Probe probe) {
        DeploymentKey key = probe.key();
        boolean selectsAllMembers = probe.selector().isEmpty();
        if (context.storage().directory().isEmpty()) {
            return selectsAllMembers
                            || !DeployContext.matches(
                                    probe.selector(), context.host().labels())
                    ? Report.of(Report.State.OTHER, "")
                    : Report.of(Report.State.REFUSED, "banyan.bulk.receive-directory is not set there; set it");
        }
        boolean followsAuthor = context.settings().follows(probe.author());
        // One snapshot decides both whether to verify and what to respond, so that no target responds unverified.
        FollowerSnapshot snapshot = snapshot(key.name());
        FollowerRunner runner = runners.get(key.name());
        if (probe.verify()
                && followsAuthor
                && runner != null
                && snapshot.reportIfTargetIn(key.environment()).isPresent()) {
            runner.verify();
        }
        Report report = snapshot.respond(key.environment(), probe.selector(), probe.scope());
        if (followsAuthor || report.state() == Report.State.OTHER) {
            return report;
        }
        boolean isDeployer = probe.author().equals(context.self())
                || context.trusted(key).generations().stream()
                        .anyMatch(one -> one.intent().author().equals(context.self()));
        return selectsAllMembers && isDeployer && !followsDeployment(key.name())
                ? Report.of(Report.State.OTHER, "")
                : new Report(
                        Report.State.REFUSED,
                        "",
                        snapshot.reportIfTargetIn(key.environment())
                                .map(Report::version)
                                .orElse(""),
                        "banyan.deploy.from does not name " + probe.author() + " there; add it",
                        List.of(),
                        Set.of());
    }

    /** Returns this member's own need for a version that any member has requested. */
    SupplyPlan.Demand demand(DeployMessages.Want want) {
        FollowerRunner runner = runners.get(want.name());
        SupplyPlan.Demand demand = runner == null ? SupplyPlan.Demand.NONE : runner.demand(want.content());
        boolean isUndecided = demand.need() == SupplyPlan.Need.NONE
                && !context.settings().from().isEmpty()
                && (runner == null
                        || namesToUpdate.contains(want.name())
                        || followedEnvironments(want.name()).ledgers().values().stream()
                                .allMatch(
                                        ledger -> ledger.find(want.generation()).isEmpty()));
        return isUndecided ? new SupplyPlan.Demand(SupplyPlan.Need.UNDECIDED, List.of()) : demand;
    }

    /** Accepts an announced supply; returns empty if no deployment is waiting for it. */
    Optional<VersionSupply.Arrival> accept(TransferHeader header) {
        return runners.values().stream()
                .flatMap(runner -> runner.accept(header).stream())
                .findFirst();
    }

    /** This member's state in the deployments that it follows, by name. */
    List<NodeStatus.Deployment> summary() {
        return new TreeMap<>(runners)
                .entrySet().stream()
                        .flatMap(runner ->
                                summary(runner.getKey(), runner.getValue().snapshot()).stream())
                        .toList();
    }

    private static Optional<NodeStatus.Deployment> summary(String name, FollowerSnapshot snapshot) {
        List<String> selecting = snapshot.environments().selecting();
        boolean overlaps = selecting.size() > 1;
        String environment =
                overlaps && !selecting.contains(snapshot.environment()) ? selecting.getFirst() : snapshot.environment();
        Report report = snapshot.report();
        Report.State state = overlaps ? Report.State.REFUSED : report.state();
        return snapshot.environments()
                .ledger(environment)
                .liveHead()
                .filter(_ -> snapshot.isTarget() || overlaps)
                .map(head -> {
                    boolean isUnhealthy = report.is(Report.Flag.UNHEALTHY);
                    boolean isAsDesired = state == Report.State.CURRENT
                            || isUnhealthy
                            || (state == Report.State.UNCHANGED && !report.is(Report.Flag.STRANDED))
                            || (state == Report.State.STAGED && !head.phase().isFinal());
                    return new NodeStatus.Deployment(
                            name,
                            head.intent().number(),
                            state.name(),
                            report.version(),
                            !isAsDesired,
                            !head.phase().isFinal(),
                            environment,
                            isUnhealthy);
                });
    }
}
