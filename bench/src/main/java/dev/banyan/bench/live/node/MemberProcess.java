package dev.banyan.bench.live.node;

import dev.banyan.bench.live.BenchException;
import dev.banyan.bench.live.ChildProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A process that becomes a member. It ends with this one. */
public abstract class MemberProcess {
    private static final Duration LOOK_EVERY = Duration.ofMillis(10);
    private static final Duration JOIN_TIME = Duration.ofMinutes(2);

    private final ChildProcess process;
    private final long startedNanos = System.nanoTime();

    /**
     * Starts it.
     *
     * @param log where it writes whatever it has to say
     */
    MemberProcess(String name, List<String> command, Path log) throws IOException {
        process = ChildProcess.start(name, command, log);
    }

    /** Where others find it once it is a member; empty before. */
    abstract Optional<String> memberAddress() throws IOException;

    /**
     * How it started.
     *
     * @param seconds from the start of the process until it was a member
     * @param cpuSeconds processor time by then; no number where the system does not tell
     * @param address where others find it
     */
    public record Start(double seconds, double cpuSeconds, String address) {}

    /** Waits until it has joined. Throws a {@link BenchException} if it exits or does not join in time. */
    public Start awaitMember() throws IOException {
        String address = process.await("did not join", JOIN_TIME, LOOK_EVERY, this::memberAddress);
        double seconds = (System.nanoTime() - startedNanos) / 1e9;
        double cpu =
                ProcessWork.of(pid()).map(work -> work.total().cpuNanos() / 1e9).orElse(Double.NaN);
        return new Start(seconds, cpu, address);
    }

    public final ChildProcess process() {
        return process;
    }

    public final long pid() {
        return process.pid();
    }
}
