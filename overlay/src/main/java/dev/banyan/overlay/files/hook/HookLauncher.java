package dev.banyan.overlay.files.hook;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.engine.bulk.transfer.HookRun;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Runs hooks and health checks as processes, and ends them when the node stops. Thread-safe. */
final class HookLauncher {
    /** The time limit for one run of a health check, or of the program that prints diagnostics after a failure. */
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(10);

    private final Duration hookTimeout;
    private final Set<HookProcess> running = ConcurrentHashMap.newKeySet();
    private volatile boolean stopping;
    private volatile boolean abandoned;

    HookLauncher(Duration hookTimeout) {
        this.hookTimeout = hookTimeout;
    }

    /**
     * Runs a program and waits for it.
     *
     * @param runId a unique ID, by which the node finds this run's leftover processes after a restart
     * @return empty if the node stops first
     * @throws IOException if the received file cannot be read to compute its digest
     */
    Optional<HookRun> run(HookProcess.Role role, Invocation invocation, String runId) throws IOException {
        Duration timeout = role == HookProcess.Role.HOOK ? hookTimeout : CHECK_TIMEOUT;
        HookProcess process = new HookProcess(
                role, invocation.program, environment(invocation, runId), timeout, invocation::isCancelled);
        running.add(process);
        if (stopping) {
            process.stop();
        }
        try {
            return process.run();
        } finally {
            invocation.setOutput(process.output());
            running.remove(process);
        }
    }

    private static Map<String, String> environment(Invocation invocation, String runId) throws IOException {
        Map<String, String> variables = new HashMap<>();
        variables.put("BANYAN_NAME", String.valueOf(invocation.target.getFileName()));
        variables.put("BANYAN_PATH", invocation.target.toString());
        variables.put(
                "BANYAN_DIGEST",
                invocation.version.isEmpty()
                        ? Sha256.hex(Files.newInputStream(invocation.target))
                        : invocation.version);
        variables.put("BANYAN_SOURCE", invocation.source);
        variables.put(HookTerminator.RUN_ID_VARIABLE, runId);
        variables.putAll(invocation.variables);
        return variables;
    }

    /** Terminates the running programs. Later calls of {@link #run} start no program. */
    void stop() {
        stopping = true;
        running.forEach(HookProcess::stop);
    }

    /** Like {@link #stop}, but leaves the programs that are already running alive, as a crash would. */
    void abandon() {
        abandoned = true;
        stopping = true;
        running.forEach(HookProcess::abandon);
    }

    boolean isStopping() {
        return stopping;
    }

    boolean isAbandoned() {
        return abandoned;
    }
}
