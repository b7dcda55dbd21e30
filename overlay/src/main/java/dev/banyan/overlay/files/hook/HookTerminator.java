package dev.banyan.overlay.files.hook;

import dev.banyan.overlay.base.platform.ProcFiles;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Terminates the processes of one run of a hook: the hook and all processes that it has started. They share an environment variable, by
 * which the node finds them even after a restart. Without {@code /proc}, only the hook's process and its
 * descendants are found, and only while that process lives. Blocking.
 */
final class HookTerminator {
    static final String RUN_ID_VARIABLE = "BANYAN_HOOK_RUN";

    private static final Logger LOG = LoggerFactory.getLogger(HookTerminator.class);
    private static final boolean CAN_READ_ENVIRONMENTS =
            ProcFiles.read("self/environ").isPresent();
    /** The time between SIGTERM and SIGKILL. */
    private static final Duration GRACE = Duration.ofSeconds(5);

    /** Replaces {@link #GRACE} for a cancelled hook, because a rollback may be waiting for it. */
    private static final Duration CANCEL_GRACE = Duration.ofSeconds(1);

    private static final long POLL_MILLIS = 20;
    /** How long to keep sending SIGKILL, because a process can start others just before it is killed. */
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(2);

    private HookTerminator() {}

    /**
     * Sends SIGTERM to the processes of a run, and SIGKILL after {@link #GRACE}.
     *
     * @param runId the value of {@link #RUN_ID_VARIABLE}
     * @param hookProcess the hook's process; empty if it was started before the node restarted
     */
    static void terminate(String runId, Stream<ProcessHandle> hookProcess) {
        Set<ProcessHandle> knownProcesses = hookProcess
                .flatMap(process -> CAN_READ_ENVIRONMENTS
                        ? Stream.of(process)
                        : Stream.concat(Stream.of(process), process.descendants()))
                .collect(Collectors.toSet());
        terminate(runId, knownProcesses, GRACE);
    }

    /** Terminates a run with {@link #CANCEL_GRACE}, including descendants that have cleared their environment. */
    static void terminateQuickly(String runId, ProcessHandle hookProcess) {
        terminate(
                runId,
                Stream.concat(Stream.of(hookProcess), hookProcess.descendants()).collect(Collectors.toSet()),
                CANCEL_GRACE);
    }

    private static void terminate(String runId, Set<ProcessHandle> knownProcesses, Duration grace) {
        if (signalAndAwaitExit(ProcessHandle::destroy, runId, knownProcesses, grace, false)) {
            return;
        }
        if (!signalAndAwaitExit(ProcessHandle::destroyForcibly, runId, knownProcesses, KILL_TIMEOUT, true)) {
            LOG.warn(
                    "cannot terminate processes started by a hook; they may belong to another user: {}",
                    liveProcesses(runId, knownProcesses));
        }
    }

    private static boolean signalAndAwaitExit(
            Consumer<ProcessHandle> signal,
            String runId,
            Set<ProcessHandle> knownProcesses,
            Duration timeout,
            boolean repeatsSignal) {
        Set<ProcessHandle> living = liveProcesses(runId, knownProcesses);
        living.forEach(signal);
        long startedNanos = System.nanoTime();
        while (!living.isEmpty() && System.nanoTime() - startedNanos < timeout.toNanos()) {
            pause();
            living = liveProcesses(runId, knownProcesses);
            if (repeatsSignal) {
                living.forEach(signal);
            }
        }
        return living.isEmpty();
    }

    private static void pause() {
        try {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static Set<ProcessHandle> liveProcesses(String runId, Set<ProcessHandle> knownProcesses) {
        Stream<ProcessHandle> foundByRunId = CAN_READ_ENVIRONMENTS
                ? ProcessHandle.allProcesses().filter(process -> belongsToRun(runId, process))
                : Stream.of();
        return Stream.concat(knownProcesses.stream(), foundByRunId)
                .filter(process -> process.isAlive() && !isZombie(process))
                .collect(Collectors.toSet());
    }

    /** Zombies must count as dead, because in a container without an init process nobody reaps them. */
    private static boolean isZombie(ProcessHandle process) {
        return ProcFiles.read(process.pid() + "/stat")
                .filter(status -> status.startsWith(") Z", status.lastIndexOf(')')))
                .isPresent();
    }

    private static boolean belongsToRun(String runId, ProcessHandle process) {
        return ProcFiles.read(process.pid() + "/environ")
                .filter(environment -> ("\0" + environment).contains("\0" + RUN_ID_VARIABLE + "=" + runId + "\0"))
                .isPresent();
    }
}
