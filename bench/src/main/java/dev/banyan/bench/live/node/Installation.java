package dev.banyan.bench.live.node;

import dev.banyan.bench.live.BenchException;
import dev.banyan.bench.live.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** How Banyan is run here: by the launcher that started the benchmark, with all that it does for a quick start, or without one by the JVM alone. */
public final class Installation {
    private static final String HOME = "banyan.home";
    private static final String MAIN = "dev.banyan.server.Main";
    /** As the launcher has it; with the JVM's own choice memory would depend on the size of the machine. */
    private static final String COLLECTOR = "-XX:+UseSerialGC";

    private static final long BUILD_MINUTES_MAX = 15;

    private final List<String> command;

    private Installation(List<String> command) {
        this.command = command;
    }

    /**
     * The present one. The launcher first builds what is not built, so that no measured start has to: the benchmark itself may run from a build of its
     * own, with the systems that Banyan is compared with.
     *
     * @throws BenchException if that fails
     */
    public static Installation present() throws IOException {
        String home = System.getProperty(HOME);
        if (home == null || !Files.isExecutable(Path.of(home, "banyan"))) {
            return new Installation(java(MAIN));
        }
        String launcher = Path.of(home, "banyan").toString();
        Process build = new ProcessBuilder(launcher, "version")
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            if (!build.waitFor(BUILD_MINUTES_MAX, TimeUnit.MINUTES) || build.exitValue() != 0) {
                throw new BenchException("'" + launcher + " version' failed or took longer than " + BUILD_MINUTES_MAX
                        + " minutes; run it to see why");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BenchException("interrupted", e);
        } finally {
            build.destroy();
        }
        return new Installation(List.of(launcher));
    }

    /**
     * Returns the build in a directory: a checkout or package with its launcher, or just the jars in {@code lib}.
     *
     * @throws BenchException if it has neither
     */
    public static Installation in(Path directory) {
        Path launcher = directory.toAbsolutePath().resolve("banyan");
        if (Files.isRegularFile(launcher) && Files.isExecutable(launcher)) {
            return new Installation(List.of(launcher.toString()));
        }
        Path jars = launcher.resolveSibling("lib");
        if (!Files.isDirectory(jars)) {
            throw new BenchException(directory + " has neither the launcher 'banyan' nor the directory 'lib';"
                    + " specify a checkout or an unpacked archive");
        }
        return new Installation(java(MAIN, jars.resolve("*").toString()));
    }

    /** Runs a main class from the class path of this JVM. */
    static List<String> java(String mainClass) {
        return java(mainClass, System.getProperty("java.class.path"));
    }

    private static List<String> java(String mainClass, String classPath) {
        return Programs.java(List.of(COLLECTOR), classPath, mainClass);
    }

    /** A command of Banyan. */
    public List<String> banyan(String... arguments) {
        List<String> words = new ArrayList<>(command);
        words.addAll(List.of(arguments));
        return words;
    }
}
