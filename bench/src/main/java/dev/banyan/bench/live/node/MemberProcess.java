package dev.banyan.bench.live.node;

import dev.banyan.bench.live.BenchException;
import dev.banyan.bench.live.PartProcess;
import dev.banyan.bench.live.Pause;
import dev.banyan.bench.live.Tether;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A process that becomes a member. It ends with this one. */
public abstract class MemberProcess implements AutoCloseable {
    private static final Duration LOOK_EVERY = Duration.ofMillis(10);
    private static final Duration JOIN_TIME = Duration.ofMinutes(2);
    private static final Duration END_TIME = Duration.ofSeconds(10);

    private final String name;
    private final Path log;
    private final Process process;
    private final long startedNanos = System.nanoTime();

    /**
     * Starts it.
     *
     * @param log where it writes whatever it has to say
     */
    MemberProcess(String name, List<String> command, Path log) throws IOException {
        this.name = name;
        this.log = log;
        process = new ProcessBuilder(Tether.endsWithThisProcess(command))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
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
        while (process.isAlive() && System.nanoTime() - startedNanos < JOIN_TIME.toNanos()) {
            Optional<String> address = memberAddress();
            if (address.isPresent()) {
                double seconds = (System.nanoTime() - startedNanos) / 1e9;
                double cpu = ProcessWork.of(pid())
                        .map(work -> work.total().cpuNanos() / 1e9)
                        .orElse(Double.NaN);
                return new Start(seconds, cpu, address.get());
            }
            Pause.of(LOOK_EVERY);
        }
        throw new BenchException(name
                + (process.isAlive()
                        ? " did not join within " + JOIN_TIME.toSeconds() + " s"
                        : " exited with status " + process.exitValue())
                + PartProcess.wordsOf(log));
    }

    final String name() {
        return name;
    }

    final Path log() {
        return log;
    }

    public final long pid() {
        return process.pid();
    }

    /** @throws BenchException if it has ended */
    final void requireAlive() {
        if (!process.isAlive()) {
            throw new BenchException(name + " exited with status " + process.exitValue() + PartProcess.wordsOf(log));
        }
    }

    /** The last line of a file that is being written; empty if there is none yet. */
    static Optional<String> line(Path file, String beginning) throws IOException {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        String written = Files.readString(file);
        return written.lines()
                .filter(line -> line.startsWith(beginning) && written.contains(line + "\n"))
                .map(line -> line.substring(beginning.length()))
                .findFirst();
    }

    @Override
    public void close() {
        Tether.end(process);
        try {
            process.waitFor(END_TIME.toSeconds(), java.util.concurrent.TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
