package dev.banyan.overlay.deploy;

import dev.banyan.overlay.bulk.disk.StoreException;
import dev.banyan.overlay.bulk.transfer.DirectoryHeader;
import dev.banyan.overlay.bulk.transfer.HookRun;
import dev.banyan.overlay.bulk.transfer.TransferHeader;
import dev.banyan.overlay.bulk.transfer.TransferKind;
import dev.banyan.overlay.deploy.core.Content;
import dev.banyan.overlay.deploy.core.Follower;
import dev.banyan.overlay.deploy.core.Generation;
import dev.banyan.overlay.deploy.core.Inspection;
import dev.banyan.overlay.deploy.core.Installed;
import dev.banyan.overlay.deploy.core.Intent;
import dev.banyan.overlay.deploy.core.Ledger;
import dev.banyan.overlay.deploy.core.Lineage;
import dev.banyan.overlay.deploy.core.Permits;
import dev.banyan.overlay.deploy.core.Report;
import dev.banyan.overlay.deploy.core.SupplyPlan;
import dev.banyan.overlay.group.Callbacks;
import dev.banyan.overlay.release.VersionSupply;
import dev.banyan.overlay.release.core.VersionId;
import dev.banyan.overlay.release.receive.ReceivedDirectories;
import dev.banyan.tree.protocol.TreeProtocol;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link Follower} of one name: executes its effects, and publishes its state. On the {@link DeployThread}, unless a method states otherwise. */
final class FollowerRunner implements Follower.Actions {
    private static final Logger LOG = LoggerFactory.getLogger(FollowerRunner.class);

    /** The state that other threads read. */
    private record Published(
            Report report, Map<Content, SupplyPlan.Demand> demands, List<Content> lacking, boolean isTarget) {}

    private final DeployContext context;
    private final RootRequests root;
    private final String name;
    private final DeployedName versions;
    private final Follower follower;
    private final Set<String> receiving = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean verifyRequested = new AtomicBoolean();

    /** Set if the name is deployed in another group that shares the receive directory. */
    private final Optional<String> conflict;

    private DeploymentFile stored;
    private List<Content> deployed = List.of();

    private long wakeNanos = TreeProtocol.NEVER;
    private volatile Published published =
            new Published(Report.of(Report.State.BEHIND, ""), Map.of(), List.of(), false);

    FollowerRunner(DeployContext context, RootRequests root, String name, DeployedName versions) throws IOException {
        this.context = context;
        this.root = root;
        this.name = name;
        this.versions = versions;
        String group = context.host().group();
        Optional<DeploymentFile> file = versions.state();
        this.conflict = file.filter(other -> other.isInUse() && !other.group().equals(group))
                .map(other -> name + " is deployed in group " + other.group()
                        + " too; remove that deployment, or use another receive directory");
        this.stored = file.filter(own -> own.group().equals(group))
                .orElseGet(() -> DeploymentFile.of(group, List.of(), Optional.empty(), Lineage.NONE));
        DeploySettings settings = context.settings();
        this.follower = new Follower(
                now(),
                context.self(),
                new Follower.Programs(
                        settings.hasHook(), !settings.healthCheck().isEmpty()),
                stored.installed(),
                stored.lineage(),
                this);
    }

    private long now() {
        return context.host().nowNanos();
    }

    Path path() {
        return versions.path();
    }

    /** Applies the records and labels as they are now. */
    void update(Ledger followed, List<Generation> heads, Predicate<String> matches) {
        // A deployer retains its versions for the others, even if it is no target.
        Ledger trusted = context.trusted(name);
        deployed = trusted.retained();
        follower.update(followed, heads, matches);
        // Copies that were only stored, such as a deployer's, are of no use after a removal.
        boolean wasOnlyStored = stored.isInUse() && stored.installed().isEmpty();
        reconcile();
        if (wasOnlyStored
                && trusted.head().filter(head -> head.intent().removes()).isPresent()) {
            delete(false);
        }
    }

    /** Any thread. */
    boolean isTarget() {
        return published.isTarget();
    }

    /** Checks the link and the presence of the versions. */
    void refresh() {
        follower.refresh(false);
        reconcile();
    }

    /** Has the member read its files. Any thread. */
    void verify() {
        if (verifyRequested.compareAndSet(false, true)) {
            context.thread().execute(() -> {
                follower.refresh(true);
                reconcile();
                verifyRequested.set(false);
            });
        }
    }

    /** Any thread. */
    Report report() {
        boolean isRequested = verifyRequested.get();
        return published.report().with(Report.Flag.VERIFYING, isRequested);
    }

    /** Any thread. */
    SupplyPlan.Demand demand(Content content) {
        SupplyPlan.Demand demand = published.demands().getOrDefault(content, SupplyPlan.Demand.NONE);
        return receiving.contains(content.digest())
                ? new SupplyPlan.Demand(SupplyPlan.Need.RECEIVING, demand.failedHolders())
                : demand;
    }

    /** Accepts the transfer of a version that the member lacks, if everything that its header announces agrees with the record. Any thread. */
    Optional<VersionSupply.Arrival> accept(TransferHeader header) {
        DirectoryHeader announced = TransferKind.Directory.of(header).directory();
        Content content = published.lacking().stream()
                .filter(one -> header.fileName().equals(ReceivedDirectories.supplyName(name, DeployedName.idOf(one)))
                        && announced.version().equals(one.manifest())
                        && announced.withOwners() == one.withOwners()
                        && header.fileBytes() == one.streamBytes())
                .findFirst()
                .orElse(null);
        if (content == null || !receiving.add(content.digest())) {
            return Optional.empty();
        }
        input(() -> follower.receiving(content));
        return Optional.of(new VersionSupply.Arrival() {
            @Override
            public Optional<String> contentId() {
                return Optional.of(content.digest());
            }

            @Override
            public void ended(Optional<String> failure) {
                context.thread().execute(() -> {
                    failure.ifPresent(cause -> LOG.warn(
                            "cannot download version {} of {}: {}",
                            VersionId.abbreviate(content.version()),
                            name,
                            cause));
                    follower.received(now(), content, header.source().name(), failure);
                    reconcile();
                    receiving.remove(content.digest());
                });
            }
        });
    }

    private void input(Runnable input) {
        context.thread().execute(() -> {
            input.run();
            reconcile();
        });
    }

    private void reconcile() {
        long nowNanos = now();
        long nextNanos = follower.reconcile(nowNanos);
        store(stored.installed());
        Map<Content, SupplyPlan.Demand> demands = new HashMap<>();
        follower.pinned().forEach(content -> demands.put(content, follower.demand(nowNanos, content.version())));
        published = new Published(follower.report(nowNanos), demands, follower.lacking(), follower.isTarget());
        if (nextNanos < wakeNanos) {
            wakeNanos = nextNanos;
            context.thread().later(nextNanos - nowNanos, () -> {
                if (wakeNanos == nextNanos) {
                    wakeNanos = TreeProtocol.NEVER;
                    reconcile();
                }
            });
        }
    }

    private void store(Optional<Installed> installed) {
        DeploymentFile next = DeploymentFile.of(
                stored.group(),
                Stream.concat(deployed.stream(), follower.pinned().stream())
                        .distinct()
                        .toList(),
                installed,
                follower.lineage());
        if (!next.equals(stored)) {
            stored = next;
            write();
        }
    }

    private void write() {
        try {
            if (conflict.isEmpty()) {
                versions.store(stored);
            }
        } catch (IOException e) {
            LOG.warn(
                    "cannot store the deployment state of {}, so its hook may run again after a restart: {}",
                    versions.path(),
                    e.toString());
        }
    }

    @Override
    public void inspect(long number, Content content, boolean verify) {
        Callbacks.POOL.execute(() -> {
            Inspection result = inspection(content, verify);
            input(() -> {
                // The pins could not be stored while the name had no version.
                if (stored.installed().isEmpty() && result.presence() == Inspection.Presence.INTACT) {
                    write();
                }
                follower.inspected(number, result);
            });
        });
    }

    private Inspection inspection(Content content, boolean verify) {
        try {
            return conflict.isPresent()
                    ? blocked(conflict.get())
                    : versions.inspect(content, verify, context.settings().hasHook());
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
            root.content(new DeployMessages.Want(name, content, generation));
        }
    }

    @Override
    public void permit(Permits.Request request) {
        root.permit(request, reply -> input(() -> follower.permitted(now(), request, reply)));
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
        store(Optional.of(installed));
    }

    @Override
    public void activate(Installed installed, Intent intent) {
        String version = installed.content().version();
        Consumer<Follower.Result> done = result -> input(() -> follower.activated(now(), result));
        LOG.info(
                "activating version {} of {} (generation {} from {})",
                VersionId.abbreviate(version),
                name,
                intent.number(),
                intent.author());
        Callbacks.POOL.execute(() -> {
            try {
                Path linked = versions.activate(
                        installed.content(),
                        intent.strategy().keepVersions(),
                        intent.author() + "/deployment/" + UUID.randomUUID());
                if (installed.run().isEmpty() || !context.settings().hasHook()) {
                    done.accept(Follower.Result.OK);
                } else {
                    context.storage()
                            .hooks()
                            .runDeployed(
                                    installed.run(),
                                    intent.author(),
                                    versions.path(),
                                    linked,
                                    version,
                                    run -> done.accept(result("the hook", run)));
                }
            } catch (IOException e) {
                done.accept(new Follower.Result(
                        String.valueOf(StoreException.of("activate", versions.path(), e)
                                .getMessage()),
                        List.of()));
            } catch (RuntimeException e) {
                LOG.error("cannot activate {}", versions.path(), e);
                done.accept(new Follower.Result("cannot activate " + versions.path() + ": " + e, List.of()));
            }
        });
    }

    @Override
    public void check(Installed installed, Intent intent) {
        context.storage()
                .hooks()
                .check(
                        context.settings().healthCheck(),
                        intent.author(),
                        versions.path(),
                        installed.content().version(),
                        run -> input(() -> follower.checked(now(), result("the health check", run))));
    }

    private static Follower.Result result(String program, HookRun run) {
        return run.worked()
                ? Follower.Result.OK
                : new Follower.Result(
                        program + " failed" + (run.exitCode() < 0 ? "" : " with exit code " + run.exitCode()),
                        run.output());
    }

    @Override
    public void forget(boolean deleteFiles) {
        LOG.info("the deployment of {} has been removed{}", name, deleteFiles ? "; deleting its versions" : "");
        if (deleteFiles) {
            delete(true);
        }
        store(Optional.empty());
    }

    /** @param evenIfCurrent false to delete only copies that were stored but never activated, such as a deployer's */
    private void delete(boolean evenIfCurrent) {
        try {
            if (conflict.isEmpty()) {
                versions.delete(evenIfCurrent);
            }
        } catch (IOException e) {
            LOG.warn("cannot delete {}: {}; delete it manually", versions.path(), e.toString());
        }
    }
}
