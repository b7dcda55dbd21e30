package dev.banyan.overlay.files.hook;

import dev.banyan.overlay.engine.bulk.transfer.HookRun;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/** Runs the health checks and lifecycle hooks of deployments, which bypass the {@link HookQueue}. Thread-safe; no method blocks. */
public record DeploymentPrograms(HookRecords records, HookThreads threads, HookLauncher launcher) {
    /**
     * Runs a health check once.
     *
     * @param listener receives the result, unless the node stops first; must not block
     */
    public void runHealthCheck(Invocation invocation, Consumer<HookRun> listener) {
        runUnrecorded(HookProcess.Role.HEALTH_CHECK, invocation, listener);
    }

    /** Runs the program whose output is attached to the report of a failure, with the time limit of a health check. The result is reported as for {@link #runHealthCheck}. */
    public void collectFailureOutput(Invocation invocation, Consumer<HookRun> listener) {
        runUnrecorded(HookProcess.Role.FAILURE_OUTPUT, invocation, listener);
    }

    private void runUnrecorded(HookProcess.Role role, Invocation invocation, Consumer<HookRun> listener) {
        threads.forDeployments()
                .execute(() ->
                        runOnce(role, invocation, UUID.randomUUID().toString()).ifPresent(listener));
    }

    /**
     * Runs a lifecycle hook. If the node dies while the hook runs, the hook is terminated when the node starts again.
     * The result is reported as for {@link #runHealthCheck}.
     */
    public void runLifecycleHook(Invocation invocation, Consumer<HookRun> listener) {
        String runId = UUID.randomUUID().toString();
        HookRecord record = new HookRecord(
                HookRecord.FORMAT,
                invocation.target.toString(),
                HookRecord.DEPLOYMENT_PREFIX + runId,
                invocation.source,
                invocation.version,
                0,
                false,
                runId,
                Optional.empty());
        // Go through the scheduler thread, so that hooks left over from the node's previous run are terminated first.
        threads.runOnScheduler(() -> threads.forDeployments().execute(() -> {
            records.writeIfPossible(record);
            runOnce(HookProcess.Role.HOOK, invocation, runId).ifPresent(result -> {
                records.remove(record);
                listener.accept(result);
            });
        }));
    }

    private Optional<HookRun> runOnce(HookProcess.Role role, Invocation invocation, String runId) {
        try {
            return launcher.run(role, invocation, runId);
        } catch (IOException e) {
            return Optional.of(HookRun.failed("it did not run: " + e, List.of()));
        }
    }
}
