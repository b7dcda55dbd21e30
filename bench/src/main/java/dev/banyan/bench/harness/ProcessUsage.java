package dev.banyan.bench.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the resource use of another process without disturbing it. */
public final class ProcessUsage {
    private ProcessUsage() {}

    /** Returns the CPU time of all threads of a process; zero if the process has ended. */
    public static Duration cpu(long pid) {
        return ProcessHandle.of(pid)
                .flatMap(process -> process.info().totalCpuDuration())
                .orElse(Duration.ZERO);
    }

    /** Returns the number of open sockets of a process; empty if the process has ended or the system has no {@code /proc}. */
    public static Optional<Integer> sockets(long pid) {
        try (Stream<Path> descriptors = Files.list(Path.of("/proc", Long.toString(pid), "fd"))) {
            return Optional.of((int) descriptors.filter(ProcessUsage::isSocket).count());
        } catch (IOException | UncheckedIOException e) {
            return Optional.empty();
        }
    }

    /** Returns the resident memory of a process; empty if the process has ended or the system has no {@code /proc}. */
    public static Optional<Long> residentBytes(long pid) {
        return procField(Path.of("/proc", Long.toString(pid), "status"), "VmRSS:")
                .map(kibibytes -> 1024 * kibibytes);
    }

    /** Returns the number that follows a label at the start of a line in a {@code /proc} file; empty if there is no such file or line. */
    public static Optional<Long> procField(Path file, String label) {
        try (Stream<String> lines = Files.lines(file)) {
            return lines.filter(line -> line.startsWith(label))
                    .map(line -> Long.valueOf(line.replaceAll("\\D", "")))
                    .findFirst();
        } catch (IOException | UncheckedIOException e) {
            return Optional.empty();
        }
    }

    private static boolean isSocket(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString().startsWith("socket:");
        } catch (IOException e) {
            return false; // closed in the meantime
        }
    }
}
