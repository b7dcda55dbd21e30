package dev.banyan.overlay.deploy;

import dev.banyan.overlay.bulk.disk.CommitGuard;
import dev.banyan.overlay.bulk.disk.StoreException;
import dev.banyan.overlay.bulk.transfer.HookRun;
import dev.banyan.overlay.deploy.core.Environments;
import dev.banyan.overlay.deploy.core.Follower;
import dev.banyan.overlay.deploy.core.Installed;
import dev.banyan.overlay.deploy.core.Intent;
import dev.banyan.overlay.group.Callbacks;
import dev.banyan.overlay.hook.Invocation;
import dev.banyan.overlay.release.core.VersionId;
import dev.banyan.overlay.release.store.StoredVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Switches one name, and runs the member's hooks and health check for it. Called on the {@link DeployThread}, without blocking it. Results arrive on other
 * threads, unless the node stops first.
 */
final class MemberPrograms {
    private static final Logger LOG = LoggerFactory.getLogger(MemberPrograms.class);

    /** The exit codes of a program that SIGHUP, SIGINT, SIGKILL or SIGTERM has ended. */
    private static final Set<Integer> KILLED = Set.of(129, 130, 137, 143);

    private final DeployContext context;
    private final DeployedName versions;
    private final Supplier<String> environment;

    private volatile String note = "";

    /** The last hook of an activation. */
    private @Nullable Invocation cancellable;

    /** @param environment the one that the member follows */
    MemberPrograms(DeployContext context, DeployedName versions, Supplier<String> environment) {
        this.context = context;
        this.versions = versions;
        this.environment = environment;
    }

    private Map<String, String> variables(String previous, boolean isRollback) {
        return Map.of(
                "BANYAN_ENVIRONMENT",
                Environments.text(environment.get()),
                "BANYAN_PREVIOUS_DIGEST",
                previous,
                "BANYAN_ROLLBACK",
                String.valueOf(isRollback));
    }

    private Invocation invocation(Installed installed, Intent intent) {
        return new Invocation(
                intent.author(),
                versions.path(),
                installed.content().version(),
                variables(installed.previous(), installed.rollback()));
    }

    private List<String> command(Follower.Program program) {
        return Objects.requireNonNull(context.settings().commands().get(program));
    }

    /** The warning of the last successful activation; empty if there is none. Any thread. */
    String note() {
        return note;
    }

    void activate(Installed installed, Intent intent, Consumer<Follower.Result> done) {
        note = "";
        LOG.info(
                "activating version {} of {} (generation {} from {})",
                VersionId.abbreviate(installed.content().version()),
                versions.path().getFileName(),
                intent.number(),
                intent.author());
        Invocation invocation = invocation(installed, intent);
        cancellable = invocation;
        inBackground("activate", done, () -> {
            Optional<StoredVersion> replaced = versions.current();
            // After the hook, so that the switch is not delayed and the application has stopped writing.
            Consumer<Follower.Result> noting = result -> Callbacks.POOL.execute(() -> {
                try {
                    note = replaced.filter(any -> result.failure().isEmpty())
                            .map(versions::unsharedNote)
                            .orElse("");
                } finally {
                    done.accept(result);
                }
            });
            Path linked = versions.activate(
                    installed.content(), intent, intent.author() + "/deployment/" + UUID.randomUUID());
            if (installed.run().isEmpty() || !context.settings().hasHook()) {
                noting.accept(Follower.Result.OK);
            } else {
                context.storage()
                        .hooks()
                        .runDeployed(
                                installed.run(), invocation, linked, run -> noting.accept(result("the hook", run)));
            }
        });
    }

    void run(Follower.Program hook, Installed installed, Intent intent, Consumer<Follower.Result> done) {
        cancellable = invocation(installed, intent);
        run(hook, cancellable, run -> done.accept(result("the " + DeploySettings.key(hook) + " hook", run)));
    }

    private void run(Follower.Program hook, Invocation invocation, Consumer<HookRun> done) {
        LOG.info("running the {} hook for {}", DeploySettings.key(hook), versions.path());
        context.storage().hooks().programs().runLifecycle(command(hook), invocation, run -> {
            if (!run.worked()) {
                LOG.warn(
                        "the {} hook for {} failed (exit code {}): {}",
                        DeploySettings.key(hook),
                        versions.path(),
                        run.exitCode(),
                        run.output());
            }
            done.accept(run);
        });
    }

    void cancel() {
        LOG.info("ending the running hook for {}, which delays a switch", versions.path());
        Objects.requireNonNull(cancellable).cancel();
    }

    void check(Installed installed, Intent intent, Consumer<Follower.Result> done) {
        context.storage()
                .hooks()
                .programs()
                .check(
                        command(Follower.Program.HEALTH_CHECK),
                        invocation(installed, intent),
                        run -> done.accept(result("the health check", run)));
    }

    /** @param done also learns whether the outcome is known */
    void migrate(Intent intent, String previous, BiConsumer<Follower.Result, Boolean> done) {
        Map<String, String> variables = new HashMap<>(variables(previous, false));
        inBackground("prepare the migration of", failure -> done.accept(failure, true), () -> {
            variables.put(
                    "BANYAN_PATH", versions.prepare(intent.desired(), intent).toString());
            run(
                    Follower.Program.BEFORE_ROLLOUT,
                    new Invocation(
                            intent.author(), versions.path(), intent.desired().version(), variables),
                    run -> done.accept(
                            result("the migration", run), run.exitCode() >= 0 && !KILLED.contains(run.exitCode())));
        });
    }

    private void inBackground(String verb, Consumer<Follower.Result> failed, CommitGuard.Step step) {
        Callbacks.POOL.execute(() -> {
            try {
                step.run();
            } catch (IOException e) {
                failed.accept(new Follower.Result(
                        String.valueOf(
                                StoreException.of(verb, versions.path(), e).getMessage()),
                        List.of()));
            } catch (RuntimeException e) {
                LOG.error("cannot {} {}", verb, versions.path(), e);
                failed.accept(new Follower.Result("cannot " + verb + " " + versions.path() + ": " + e, List.of()));
            }
        });
    }

    private static Follower.Result result(String program, HookRun run) {
        return run.worked()
                ? Follower.Result.OK
                : new Follower.Result(
                        program + " failed" + (run.exitCode() < 0 ? "" : " with exit code " + run.exitCode()),
                        run.output());
    }
}
