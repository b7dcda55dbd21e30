package dev.banyan.overlay.base.platform;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The paths that processes have opened or mapped, or use as their program or working directory, according to Linux's {@code /proc}.
 *
 * @param isComplete false if the scan may have missed processes, such as those of other users or other containers
 */
public record OpenFiles(NavigableSet<String> paths, boolean isComplete) {
    private static final Path PROC = Path.of("/proc");

    /** Inspects all processes, and keeps the paths that contain {@code text}. Blocking. */
    public static OpenFiles scanFor(String text) {
        TreeSet<String> paths = new TreeSet<>();
        Consumer<String> found = path -> {
            if (path.contains(text)) {
                paths.add(path);
            }
        };
        boolean isComplete = showsWholeHost();
        for (Path process : listProcEntries()) {
            if (Character.isDigit(String.valueOf(process.getFileName()).charAt(0))) {
                // The init process may be protected even from root, and is no application, so ignore a denial.
                isComplete &= inspect(process, found) || process.endsWith("1");
            }
        }
        return new OpenFiles(paths, isComplete);
    }

    private static List<Path> listProcEntries() {
        try (Stream<Path> entries = Files.list(PROC)) {
            return entries.toList();
        } catch (IOException | UncheckedIOException procUnavailable) {
            return List.of();
        }
    }

    /** Whether all of the host's processes are listed. Looks for a kernel thread, which is visible only in the host's PID namespace. */
    private static boolean showsWholeHost() {
        try {
            return Files.readString(PROC.resolve("2/comm")).strip().equals("kthreadd");
        } catch (IOException e) {
            return false;
        }
    }

    /** Passes the paths that a process uses to {@code found}. Returns false if access is denied. */
    private static boolean inspect(Path process, Consumer<String> found) {
        try (Stream<Path> descriptors = Files.list(process.resolve("fd"))) {
            Stream.concat(Stream.of(process.resolve("cwd"), process.resolve("exe")), descriptors)
                    .forEach(link -> target(link).ifPresent(found));
            new String(Files.readAllBytes(process.resolve("maps")), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.contains("/"))
                    .forEach(line -> found.accept(line.substring(line.indexOf('/'))));
            return true;
        } catch (AccessDeniedException e) {
            return Files.notExists(process);
        } catch (IOException | UncheckedIOException e) {
            // The process is ending.
            return true;
        }
    }

    private static Optional<String> target(Path link) {
        try {
            return Optional.of(Files.readSymbolicLink(link).toString());
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Whether {@link #paths} contains this directory's real path, or anything below it. Blocking. */
    public boolean isInUse(Path directory) {
        try {
            String real = directory.toRealPath().toString();
            String next = paths.ceiling(real + "/");
            return paths.contains(real) || (next != null && next.startsWith(real + "/"));
        } catch (IOException e) {
            return false;
        }
    }
}
