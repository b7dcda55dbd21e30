package dev.banyan.overlay.files.hook;

import dev.banyan.overlay.base.platform.Programs;
import dev.banyan.overlay.engine.bulk.transfer.HookRun;
import dev.banyan.tree.config.Durations;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Runs one hook or health check as a child process, on the calling thread. Enforces the timeout and keeps the last lines of output. */
final class HookProcess {
    private static final long POLL_MILLIS = 20;
    private static final int READ_BYTES_MAX = 16 * 1024;
    /** Bounds the reads after the program has exited, because one of its children may keep writing. */
    private static final int READS_AFTER_EXIT_MAX = 64;

    /** Selects the time limit and error texts. A {@code FAILURE_OUTPUT} program prints diagnostics after a failure. */
    enum Role {
        HOOK("the hook", " (banyan.receive.hook-timeout)"),
        HEALTH_CHECK("the health check", ""),
        FAILURE_OUTPUT("the program", "");

        private final String text;
        private final String timeoutHint;

        Role(String text, String timeoutHint) {
            this.text = text;
            this.timeoutHint = timeoutHint;
        }
    }

    private final Role role;
    private final Invocation.Program program;
    private final Map<String, String> environment;
    private final Duration timeout;
    private final BooleanSupplier cancelled;
    private final LastLines output = new LastLines();
    private volatile boolean stopped;
    private volatile boolean abandoned;

    /** @param environment added to the node's environment; contains {@link HookTerminator#RUN_ID_VARIABLE} */
    HookProcess(
            Role role,
            Invocation.Program program,
            Map<String, String> environment,
            Duration timeout,
            BooleanSupplier cancelled) {
        this.role = role;
        this.program = program;
        this.environment = environment;
        this.timeout = timeout;
        this.cancelled = cancelled;
    }

    /** Asks {@link #run} to terminate the program and its children. Any thread. */
    void stop() {
        stopped = true;
    }

    /** The last lines of the output. Call it after {@link #run} has returned. */
    List<String> output() {
        return output.lines();
    }

    /** Makes {@link #run} return while the program continues. Any thread. */
    void abandon() {
        abandoned = true;
    }

    private Process start() throws IOException {
        ProcessBuilder builder = Programs.builder(program.command()).redirectErrorStream(true);
        program.directory().ifPresent(directory -> builder.directory(directory.toFile()));
        builder.environment().putAll(environment);
        builder.environment().remove("BANYAN_JOIN_TOKEN");
        builder.environment().remove("BANYAN_TOKEN");
        // Otherwise, systemd would mistake a hook's notifications for those of the node.
        builder.environment().remove("NOTIFY_SOCKET");
        return builder.start();
    }

    /**
     * Runs the program and waits for it. Returns empty if it was stopped or abandoned, or the thread was interrupted.
     */
    Optional<HookRun> run() {
        if (cancelled.getAsBoolean()) {
            return Optional.of(HookRun.failed("cancelled", List.of()));
        }
        if (stopped || abandoned) {
            return Optional.empty();
        }
        Process process;
        try {
            process = start();
            process.getOutputStream().close();
        } catch (IOException e) {
            return Optional.of(
                    HookRun.failed("cannot start " + role.text + ": " + e.getMessage() + advice(e), List.of()));
        }
        long startedNanos = System.nanoTime();
        try (InputStream stdout = process.getInputStream()) {
            while (true) {
                boolean hadOutput = readAvailableOutput(stdout);
                if (abandoned) {
                    return Optional.empty();
                }
                if (stopped) {
                    terminate(process);
                    return Optional.empty();
                }
                if (cancelled.getAsBoolean()) {
                    HookTerminator.terminateQuickly(
                            environment.getOrDefault(HookTerminator.RUN_ID_VARIABLE, ""), process.toHandle());
                    return Optional.of(HookRun.failed("cancelled", output.lines()));
                }
                if (System.nanoTime() - startedNanos > timeout.toNanos()) {
                    terminate(process);
                    return Optional.of(HookRun.failed(
                            "timed out after " + Durations.format(timeout) + role.timeoutHint, output.lines()));
                }
                if (!hadOutput && process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                    readRest(stdout);
                    return Optional.of(HookRun.ended(process.exitValue(), output.lines()));
                }
            }
        } catch (IOException e) {
            terminate(process);
            return Optional.of(
                    HookRun.failed("cannot read the output of " + role.text + ": " + e.getMessage(), output.lines()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            terminate(process);
            return Optional.empty();
        }
    }

    /** The JVM starts programs through jspawnhelper, which fails if Java has been updated on disk since the JVM started. */
    private static String advice(IOException failure) {
        return String.valueOf(failure.getMessage()).contains("spawn")
                ? "; if Java was updated while the node was running, restart the node"
                : "";
    }

    /** Returns whether it read anything. Never blocks: a child that outlives the hook may hold the pipe open. */
    private boolean readAvailableOutput(InputStream stdout) throws IOException {
        int available = Math.min(READ_BYTES_MAX, stdout.available());
        if (available > 0) {
            byte[] part = stdout.readNBytes(available);
            output.add(part, part.length);
        }
        return available > 0;
    }

    private void readRest(InputStream stdout) throws IOException {
        for (int part = 0; part < READS_AFTER_EXIT_MAX && readAvailableOutput(stdout); part++) {
            // Each read appends to the output.
        }
    }

    private void terminate(Process process) {
        HookTerminator.terminate(
                environment.getOrDefault(HookTerminator.RUN_ID_VARIABLE, ""), Stream.of(process.toHandle()));
    }
}
