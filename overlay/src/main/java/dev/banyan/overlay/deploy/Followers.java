package dev.banyan.overlay.deploy;

import dev.banyan.overlay.bulk.transfer.TransferHeader;
import dev.banyan.overlay.deploy.core.Generation;
import dev.banyan.overlay.deploy.core.Ledger;
import dev.banyan.overlay.deploy.core.Report;
import dev.banyan.overlay.deploy.core.SupplyPlan;
import dev.banyan.overlay.release.VersionSupply;
import dev.banyan.overlay.release.receive.Reservations;
import dev.banyan.overlay.status.NodeStatus;
import dev.banyan.tree.config.Durations;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This member's part in all deployments of a group: keeps a {@link FollowerRunner} for each name, and responds for them. Thread-safe. */
final class Followers {
    private static final Logger LOG = LoggerFactory.getLogger(Followers.class);

    /** After a start, the neighbours get this long to replace stored records that are out of date. */
    private static final Duration SETTLE = Duration.ofSeconds(2);

    /** The interval at which links and versions are checked for drift. Files are read only on request. */
    private static final Duration REFRESH = Duration.ofMinutes(1);

    private final DeployContext context;
    private final RootRequests root;
    private final Map<String, FollowerRunner> runners = new ConcurrentHashMap<>();
    private final Set<String> changed = ConcurrentHashMap.newKeySet();
    private final Consumer<String> listener = this::changed;
    private final Reservations.Source reserved = this::follows;
    private volatile boolean started;

    /** Confined to the thread. */
    private boolean refreshing;

    Followers(DeployContext context, RootRequests root) {
        this.context = context;
        this.root = root;
        context.storage().directories().reservations().add(reserved);
    }

    /** Starts to follow when the member has a position in the tree. */
    void start(CompletionStage<?> placed) {
        context.records().listen(context.host().group(), listener);
        if (names().isEmpty()) {
            started = true;
        }
        placed.thenRun(() -> {
            if (!started) {
                context.thread().later(SETTLE.toNanos(), () -> {
                    started = true;
                    updateAll();
                });
            }
        });
    }

    void stop() {
        context.storage().directories().reservations().remove(reserved);
        context.records().unlisten(context.host().group(), listener);
    }

    private Set<String> names() {
        return context.records().trustedNames(context.host().group());
    }

    /** The labels or the receive directory have changed. */
    void updateAll() {
        names().forEach(this::changed);
    }

    private void changed(String name) {
        if (changed.add(name)) {
            context.thread().execute(() -> {
                changed.remove(name);
                update(name);
            });
        }
    }

    private void update(String name) {
        if (!started || context.directory().isEmpty()) {
            return;
        }
        try {
            DeployedName versions = context.versionsOf(name).orElseThrow();
            FollowerRunner runner = runners.get(name);
            if (runner == null || !runner.path().equals(versions.path())) {
                if (runner != null) {
                    runner.update(Ledger.EMPTY, List.of(), selector -> false);
                }
                runner = new FollowerRunner(context, root, name, versions);
                runners.put(name, runner);
            }
            Ledger followed = followed(name);
            runner.update(followed, context.records().heads(context.host().group(), name), this::matches);
        } catch (IOException | InvalidPathException e) {
            LOG.warn(
                    "cannot follow the deployment of {}: {}; retrying in {}",
                    name,
                    e.toString(),
                    Durations.text(REFRESH));
        }
        if (!refreshing) {
            refreshing = true;
            context.thread().later(REFRESH.toNanos(), this::refresh);
        }
    }

    private void refresh() {
        refreshing = false;
        names().forEach(this::update);
        runners.values().forEach(FollowerRunner::refresh);
        names().forEach(name -> context.records().renewSignatures(context.host().group(), name));
    }

    private Ledger followed(String name) {
        return context.records().followed(context.host().group(), name);
    }

    private boolean matches(String selector) {
        return context.storage().directory().isPresent()
                && DeployContext.matches(selector, context.host().labels());
    }

    private boolean isTarget(String name, Generation head) {
        FollowerRunner runner = runners.get(name);
        return matches(head.selector()) || (head.reverts() && runner != null && runner.isTarget());
    }

    private boolean follows(Path directory, String name) {
        return context.storage()
                        .directory()
                        .filter(own -> own.toAbsolutePath().normalize().equals(directory))
                        .isPresent()
                && follows(name);
    }

    /** Whether this member follows a deployment of the name. */
    private boolean follows(String name) {
        return !context.settings().from().isEmpty()
                && followed(name).live().filter(head -> isTarget(name, head)).isPresent();
    }

    Report report(DeployMessages.Probe probe) {
        boolean isForAll = probe.selector().isEmpty();
        if (!DeployContext.matches(probe.selector(), context.host().labels())
                && followed(probe.name())
                        .live()
                        .filter(head -> head.selector().equals(probe.selector()) && isTarget(probe.name(), head))
                        .isEmpty()) {
            return Report.of(Report.State.OTHER, "");
        }
        if (context.storage().directory().isEmpty()) {
            return isForAll
                    ? Report.of(Report.State.OTHER, "")
                    : Report.of(Report.State.REFUSED, "banyan.bulk.receive-directory is not set there; set it");
        }
        if (!context.settings().follows(probe.author())) {
            boolean isDeployer = probe.author().equals(context.self())
                    || context.trusted(probe.name()).generations().stream()
                            .anyMatch(one -> one.intent().author().equals(context.self()));
            return isForAll && isDeployer && !follows(probe.name())
                    ? Report.of(Report.State.OTHER, "")
                    : Report.of(
                            Report.State.REFUSED,
                            "banyan.deploy.from does not name " + probe.author() + " there; add it");
        }
        FollowerRunner runner = runners.get(probe.name());
        if (runner == null) {
            return Report.of(Report.State.BEHIND, "")
                    .with(Report.Flag.CHECKED, context.settings().runsPrograms());
        }
        if (probe.verify()) {
            runner.verify();
        }
        return runner.report();
    }

    SupplyPlan.Demand demand(DeployMessages.Want want) {
        FollowerRunner runner = runners.get(want.name());
        SupplyPlan.Demand demand = runner == null ? SupplyPlan.Demand.NONE : runner.demand(want.content());
        boolean isUndecided = demand.need() == SupplyPlan.Need.NONE
                && !context.settings().from().isEmpty()
                && (runner == null
                        || changed.contains(want.name())
                        || followed(want.name()).find(want.generation()).isEmpty());
        return isUndecided ? new SupplyPlan.Demand(SupplyPlan.Need.UNDECIDED, List.of()) : demand;
    }

    Optional<VersionSupply.Arrival> accept(TransferHeader header) {
        return runners.values().stream()
                .map(runner -> runner.accept(header))
                .filter(Optional::isPresent)
                .findFirst()
                .orElse(Optional.empty());
    }

    /** This member's state in the deployments that it follows, by name. */
    List<NodeStatus.Deployment> summary() {
        List<NodeStatus.Deployment> all = new ArrayList<>();
        new TreeMap<>(runners)
                .forEach((name, runner) -> followed(name)
                        .live()
                        .filter(head -> isTarget(name, head))
                        .ifPresent(head -> {
                            Report report = runner.report();
                            boolean awaitsWave = report.state() == Report.State.STAGED
                                    && !head.phase().isFinal();
                            all.add(new NodeStatus.Deployment(
                                    name,
                                    head.intent().number(),
                                    report.state().name(),
                                    report.version(),
                                    report.state() != Report.State.CURRENT
                                            && report.state() != Report.State.UNCHANGED
                                            && !awaitsWave,
                                    !head.phase().isFinal()));
                        }));
        return all;
    }
}
