package dev.banyan.bench.chaos.cluster;

import dev.banyan.bench.chaos.history.Result;
import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.ChildProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Runs one node's CLI commands as child processes. They are killed when the chaos run ends or simulates a power loss on
 * the node. Thread-safe.
 */
final class Commands {
    private static final int SIGKILL_EXIT_CODE = 128 + 9;

    private final Path scratch;
    private final Set<ChildProcess> running = ConcurrentHashMap.newKeySet();

    /** @param scratch an existing directory for output files, outside the node's disk */
    Commands(Path scratch) {
        this.scratch = scratch;
    }

    /** Runs a command to its end, or kills it after the timeout. */
    Reply run(List<String> command, Duration timeout) {
        try {
            Path out = Files.createTempFile(scratch, "stdout", "");
            Path err = Files.createTempFile(scratch, "stderr", "");
            ChildProcess process = new ChildProcess(
                    command.getFirst(),
                    ChildProcess.isolated(command)
                            .directory(scratch.toFile())
                            .redirectOutput(out.toFile())
                            .redirectError(err.toFile()));
            running.add(process);
            try {
                if (!process.awaitExit(timeout)) {
                    return Reply.unknown("still running after " + timeout.toSeconds() + " s: " + readText(err));
                }
                int code = process.exitValue();
                return code == SIGKILL_EXIT_CODE
                        ? Reply.unknown("killed")
                        : new Reply(new Result(code, code == 0 ? "" : readText(err)), readText(out));
            } finally {
                process.kill();
                running.remove(process);
                Files.delete(out);
                Files.delete(err);
            }
        } catch (IOException e) {
            throw new BenchException("cannot run a command in " + scratch + ": " + e, e);
        }
    }

    private static String readText(Path file) throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    }

    void killAll() {
        running.forEach(ChildProcess::kill);
    }
}
