package dev.banyan.overlay.deploy;

import dev.banyan.overlay.deploy.common.DeployContext;
import dev.banyan.overlay.deploy.common.DeployThread;
import dev.banyan.overlay.deploy.common.DeployedVersions;
import dev.banyan.overlay.deploy.core.Application;
import dev.banyan.overlay.deploy.core.Content;
import dev.banyan.overlay.deploy.core.Environments;
import dev.banyan.overlay.deploy.core.Follower;
import dev.banyan.overlay.deploy.core.Installed;
import dev.banyan.overlay.deploy.core.Intent;
import dev.banyan.overlay.deploy.image.NeededImages;
import dev.banyan.overlay.deploy.records.DeploySettings;
import dev.banyan.overlay.deploy.records.FailureOutput;
import dev.banyan.overlay.engine.bulk.disk.CommitGuard;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.HookRun;
import dev.banyan.overlay.files.hook.Invocation;
import dev.banyan.overlay.files.release.core.VersionId;
import dev.banyan.overlay.files.release.store.StoredVersion;
import dev.banyan.overlay.group.Callbacks;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Activates the versions of one deployment on this member, and runs their hooks and health check. The version or the
 * member's settings define these programs. Called on the {@link DeployThread}, without blocking it. Results usually
 * arrive on other threads, and may never arrive if the node stops.
 */
final class MemberPrograms {
    private static final Logger LOG = LoggerFactory.getLogger(MemberPrograms.class);

    /** The exit codes of a program that SIGHUP, SIGINT, SIGKILL or SIGTERM has ended. */
    private static final Set<Integer> SIGNAL_EXIT_CODES = Set.of(129, 130, 137, 143);

    private final DeployContext context;
    private final DeployedVersions versions;
    private final NeededImages images;
    private final Follower.Programs programs;
    private final Supplier<String> environment;

    private volatile String note = "";

    /** The most recently started hook of an activation, which {@link #cancelHook} ends. */
    private @Nullable Invocation cancellableHook;

    /** @param environment supplies the environment that the member follows */
    MemberPrograms(
            DeployContext context, DeployedVersions versions, NeededImages images, Supplier<String> environment) {
        this.images = images;
        this.programs =
                context.settings().programs(String.valueOf(versions.path().getFileName()));
        this.context = context;
        this.versions = versions;
        this.environment = environment;
    }

    private Map<String, String> variables(Content version, String previousVersion, boolean isRollback) {
        Map<String, String> variables = new HashMap<>(images.variables(version.application()));
        variables.put("BANYAN_ENVIRONMENT", Environments.displayName(environment.get()));
        // The hook gets the full version ID, which also covers hooks and images. The Invocation has only the ID of the
        // files, under which the hook's success is recorded.
        variables.put("BANYAN_DIGEST", version.version());
        variables.put("BANYAN_PREVIOUS_DIGEST", previousVersion);
        variables.put("BANYAN_ROLLBACK", String.valueOf(isRollback));
        return variables;
    }

    private Invocation invocation(Installed installed, Intent intent) {
        return new Invocation(
                intent.author(),
                versions.path(),
                installed.content().withoutApplication().version(),
                variables(installed.content(), installed.previous(), installed.rollback()));
    }

    private Optional<List<String>> permittedVersionHook(String key, Content version) {
        return Optional.ofNullable(version.application().hooks().get(key)).filter(_ -> programs.runsApplicationHooks());
    }

    /** Returns the version's program if it has one that may run, and otherwise the one in the member's settings. Blocking. */
    private Invocation.Program program(Follower.Program program, Content version) throws IOException {
        Optional<List<String>> versionCommand = permittedVersionHook(Application.hookKey(program), version);
        return versionCommand.isPresent()
                ? new Invocation.Program(versionCommand.get(), Optional.of(versions.directoryOf(version)))
                : new Invocation.Program(
                        Objects.requireNonNull(context.settings().commands().get(program)), Optional.empty());
    }

    /**
     * Returns why the member must not activate a version, if it must not: the version has hooks that the member may not run, or file owners
     * that it cannot apply. {@code isFallback} relaxes the check for a version that the member runs or must return to.
     * May be called on any thread.
     */
    Optional<String> refusal(Content version, boolean isFallback) {
        return Optional.of(programs.skippedHooks(version, isFallback))
                .filter(skipped -> !skipped.isEmpty())
                .map(skipped -> "the version has hooks ("
                        + skipped.stream().map(Application::hookKey).collect(Collectors.joining(", ")) + "), but "
                        + DeploySettings.APPLICATION_HOOKS + " does not match "
                        + versions.path().getFileName()
                        + " there; add the name and restart the node")
                .or(() -> isFallback ? Optional.empty() : versions.ownersRefusal(version));
    }

    /** The note (a warning) of the last successful activation; empty if none. May be called on any thread. */
    String note() {
        return note;
    }

    private String note(Installed installed, Optional<StoredVersion> replaced) {
        boolean isOverridden = !programs.runsApplicationHooks()
                && !installed.content().application().hooks().isEmpty();
        return Stream.of(
                        versions.hiddenFilesNote(replaced),
                        isOverridden
                                ? "the hooks of banyan.receive ran instead of the version's, because "
                                        + DeploySettings.APPLICATION_HOOKS + " does not match the name"
                                : "",
                        replaced.map(versions::unsharedFilesNote).orElse(""))
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining("; "));
    }

    void activate(Installed installed, Intent intent, Consumer<Follower.Result> done) {
        note = "";
        Content version = installed.content();
        LOG.info(
                "activating version {} of {} (generation {} from {})",
                VersionId.abbreviate(version.version()),
                versions.path().getFileName(),
                intent.number(),
                intent.author());
        Invocation invocation = invocation(installed, intent);
        cancellableHook = invocation;
        // Check again: after a restart, an interrupted activation skips staging, and the settings may have changed.
        Optional<String> refusal = refusal(version, true);
        if (refusal.isPresent()) {
            done.accept(new Follower.Result(refusal.get(), List.of()));
            return;
        }
        inBackground("activate", done, () -> {
            Optional<StoredVersion> replaced = versions.current();
            // Compute the note after the hook. That way the switch is not delayed, and the application has stopped
            // writing to the replaced version.
            Consumer<Follower.Result> noteAndReport = result -> Callbacks.POOL.execute(() -> {
                try {
                    note = result.failure().isEmpty() ? note(installed, replaced) : "";
                } finally {
                    addFailureOutput(version, invocation, result, done);
                }
            });
            Path linked = versions.activate(version, intent, intent.author() + "/deployment/" + UUID.randomUUID());
            if (installed.run().isEmpty() || !programs.has(Follower.Program.HOOK, version)) {
                noteAndReport.accept(Follower.Result.OK);
            } else {
                context.storage()
                        .hooks()
                        .runDeployed(
                                installed.run(),
                                invocation.withProgram(program(Follower.Program.HOOK, version)),
                                linked,
                                run -> noteAndReport.accept(result("the hook", run)));
            }
        });
    }

    void run(Follower.Program hook, Installed installed, Intent intent, Consumer<Follower.Result> done) {
        Content version = installed.content();
        Invocation invocation = invocation(installed, intent);
        cancellableHook = invocation;
        inBackground(
                "run a hook of",
                done,
                () -> run(
                        hook,
                        invocation.withProgram(program(hook, version)),
                        run -> addFailureOutput(
                                version, invocation, result("the " + hook.key() + " hook", run), done)));
    }

    private void run(Follower.Program hook, Invocation invocation, Consumer<HookRun> done) {
        LOG.info("running the {} hook for {}", hook.key(), versions.path());
        context.storage().hooks().deploymentPrograms().runLifecycleHook(invocation, run -> {
            if (!run.succeeded()) {
                LOG.warn(
                        "the {} hook for {} failed (exit code {}): {}",
                        hook.key(),
                        versions.path(),
                        run.exitCode(),
                        run.output());
            }
            done.accept(run);
        });
    }

    void cancelHook() {
        LOG.info("ending the running hook for {}, which delays a switch", versions.path());
        Objects.requireNonNull(cancellableHook).cancel();
    }

    void checkHealth(Installed installed, Intent intent, Consumer<Follower.Result> done) {
        Invocation invocation = invocation(installed, intent);
        inBackground(
                "check the health of",
                done,
                () -> context.storage()
                        .hooks()
                        .deploymentPrograms()
                        .runHealthCheck(
                                invocation.withProgram(program(Follower.Program.HEALTH_CHECK, installed.content())),
                                run -> done.accept(result("the health check", run))));
    }

    /** Adds the output of the version's {@code failure-output} hook, if it has one, to a failed health check. */
    void addFailureOutput(Installed installed, Intent intent, Follower.Result result, Consumer<Follower.Result> done) {
        addFailureOutput(installed.content(), invocation(installed, intent), result, done);
    }

    private void addFailureOutput(
            Content version, Invocation failed, Follower.Result result, Consumer<Follower.Result> done) {
        List<String> command =
                permittedVersionHook(Application.FAILURE_OUTPUT, version).orElse(null);
        if (command == null || result.failure().isEmpty() || failed.isCancelled()) {
            done.accept(result);
            return;
        }
        inBackground("explain the failure of", _ -> done.accept(result), () -> {
            Invocation invocation =
                    failed.withProgram(new Invocation.Program(command, Optional.of(versions.directoryOf(version))));
            context.storage().hooks().deploymentPrograms().collectFailureOutput(invocation, run -> {
                // Without an exit code, the last line says why the program did not start or finish.
                List<String> log = run.exitCode() < 0 ? run.output() : invocation.output();
                done.accept(new Follower.Result(result.failure(), FailureOutput.appendLogTail(result.output(), log)));
            });
        });
    }

    /** @param done receives the result, and whether it is certain: false if the hook was killed or gave no exit code */
    void migrate(Intent intent, String previousVersion, BiConsumer<Follower.Result, Boolean> done) {
        Content version = intent.desired();
        Map<String, String> variables = variables(version, previousVersion, false);
        inBackground("prepare the migration of", failure -> done.accept(failure, true), () -> {
            variables.put("BANYAN_PATH", versions.prepare(version, intent).toString());
            Invocation invocation = new Invocation(
                    intent.author(),
                    versions.path(),
                    version.withoutApplication().version(),
                    variables);
            run(
                    Follower.Program.BEFORE_ROLLOUT,
                    invocation.withProgram(program(Follower.Program.BEFORE_ROLLOUT, version)),
                    run -> addFailureOutput(
                            version,
                            invocation,
                            result("the migration", run),
                            result -> done.accept(
                                    result, run.exitCode() >= 0 && !SIGNAL_EXIT_CODES.contains(run.exitCode()))));
        });
    }

    private void inBackground(String verb, Consumer<Follower.Result> onFailure, CommitGuard.Step step) {
        Callbacks.POOL.execute(() -> {
            try {
                step.run();
            } catch (IOException e) {
                onFailure.accept(new Follower.Result(
                        String.valueOf(
                                StoreException.of(verb, versions.path(), e).getMessage()),
                        List.of()));
            } catch (RuntimeException e) {
                LOG.error("cannot {} {}", verb, versions.path(), e);
                onFailure.accept(new Follower.Result("cannot " + verb + " " + versions.path() + ": " + e, List.of()));
            }
        });
    }

    private static Follower.Result result(String program, HookRun run) {
        return run.succeeded()
                ? Follower.Result.OK
                : new Follower.Result(
                        program + " failed" + (run.exitCode() < 0 ? "" : " with exit code " + run.exitCode()),
                        run.output());
    }
}
