package dev.banyan.overlay.base.platform;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds and starts programs. */
public final class Programs {
    private static final boolean IS_WINDOWS = OperatingSystem.current() == OperatingSystem.WINDOWS;

    private Programs() {}

    /** Whether a command's first word is a path, rather than a name to search for. */
    public static boolean isPath(String name) {
        return name.indexOf('/') >= 0 || name.indexOf(File.separatorChar) >= 0;
    }

    /**
     * Returns a builder for a command. Windows would search the working directory first, where a file received from
     * another member may pose as the program. On Windows, the program is therefore looked up on the {@code PATH} alone,
     * and the child process is told not to search its working directory either. Blocks.
     */
    public static ProcessBuilder builder(List<String> command) throws IOException {
        ProcessBuilder builder = builder(command, IS_WINDOWS, System.getenv());
        // Child processes must not inherit the launcher script's arena limit, which is meant only for the node. The
        // script spells it "02" to distinguish it from a user's "2", which is kept.
        builder.environment().remove("MALLOC_ARENA_MAX", "02");
        return builder;
    }

    static ProcessBuilder builder(List<String> command, boolean isWindows, Map<String, String> environment)
            throws IOException {
        if (!isWindows) {
            return new ProcessBuilder(command);
        }
        List<String> resolved = new ArrayList<>(command);
        String name = command.getFirst();
        if (!isPath(name)) {
            Path program = find(name, searchPath(environment, true))
                    .orElseThrow(() -> new IOException(name + " is not on the PATH"));
            resolved.set(0, program.toString());
        }
        ProcessBuilder builder = new ProcessBuilder(resolved);
        builder.environment().put("NoDefaultCurrentDirectoryInExePath", "1");
        return builder;
    }

    /**
     * The valid directories of the {@code PATH} variable, which Windows spells {@code Path}. An empty entry is the working directory, except on
     * Windows, where only absolute entries count.
     */
    public static List<Path> searchPath(Map<String, String> environment) {
        return searchPath(environment, IS_WINDOWS);
    }

    private static List<Path> searchPath(Map<String, String> environment, boolean isWindows) {
        String list = environment.getOrDefault("PATH", isWindows ? environment.getOrDefault("Path", "") : "");
        return directories(list).stream()
                .filter(directory -> !isWindows || directory.isAbsolute())
                .toList();
    }

    /** Splits a list of directories at this system's separator, and omits entries that are not valid paths. */
    public static List<Path> directories(String list) {
        return Stream.of(list.split(File.pathSeparator, -1))
                .flatMap(entry -> pathOf(IS_WINDOWS ? entry.replace("\"", "") : entry))
                .toList();
    }

    private static Stream<Path> pathOf(String text) {
        try {
            return Stream.of(Path.of(text));
        } catch (InvalidPathException e) {
            return Stream.empty();
        }
    }

    /** The executable file for a path or a name, which on Windows may omit {@code .exe}. Blocks. */
    public static Optional<Path> find(String name, List<Path> directories) {
        return (isPath(name) ? Stream.of(Path.of("")) : directories.stream())
                .flatMap(directory -> (IS_WINDOWS ? Stream.of(name + ".exe", name) : Stream.of(name))
                        .flatMap(Programs::pathOf)
                        .map(directory::resolve))
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst();
    }

    /** As {@link #find(String, List)}, on this process's search path. */
    public static Optional<Path> find(String name) {
        return find(name, searchPath(System.getenv()));
    }
}
