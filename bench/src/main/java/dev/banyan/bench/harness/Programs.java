package dev.banyan.bench.harness;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Locates the programs that benchmarks run. */
public final class Programs {
    /** Debian's directory for servers, which is not on every user's PATH. */
    private static final String SBIN = "/usr/sbin";

    private Programs() {}

    /** Returns the path of a tool of the running JDK, such as {@code java}. It may not exist. */
    public static Path jdkTool(String name) {
        return Path.of(System.getProperty("java.home"), "bin", name);
    }

    /** Returns the command that runs a main class on this JDK, without warnings about native access. */
    public static List<String> java(List<String> options, String classPath, String mainClass) {
        List<String> command = new ArrayList<>(List.of(jdkTool("java").toString()));
        command.addAll(List.of("--sun-misc-unsafe-memory-access=allow", "--enable-native-access=ALL-UNNAMED"));
        command.addAll(options);
        command.addAll(List.of("-cp", classPath, mainClass));
        return command;
    }

    /** Returns the path of a program on the PATH or in {@code /usr/sbin}. */
    public static Optional<Path> find(String name) {
        return Stream.concat(
                        Stream.of(String.valueOf(System.getenv("PATH")).split(File.pathSeparator)), Stream.of(SBIN))
                .map(directory -> Path.of(directory, name))
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst();
    }
}
