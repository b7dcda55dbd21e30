package dev.banyan.bench.harness;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A build of Banyan.
 *
 * @param command the command that runs the build: its launcher, or a {@code java} command if it has none
 */
public record Installation(List<String> command) {
    private static final String MAIN = "dev.banyan.server.Main";

    /** The garbage collector that the launcher selects. With the JVM's own choice, memory use would depend on the size of the machine. */
    private static final String COLLECTOR = "-XX:+UseSerialGC";

    /** With Aeron on the class path, Pekko's remoting runs on Aeron's newer Agrona, which needs this option. */
    private static final String AGRONA_ACCESS = "--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED";

    private static final Duration FIRST_RUN_TIMEOUT = Duration.ofMinutes(15);

    /** Returns the running build, or throws a {@link BenchException} if its launcher fails. */
    public static Installation current() {
        String home = System.getProperty("banyan.home");
        return home != null && Files.isExecutable(Path.of(home, "banyan"))
                ? in(Path.of(home))
                : new Installation(java(MAIN));
    }

    /**
     * Returns the build in a directory: a checkout or package with its launcher, or just the jars in {@code lib}.
     *
     * @throws BenchException if the directory has neither, or the build does not run
     */
    public static Installation in(Path directory) {
        Path launcher = directory.toAbsolutePath().resolve("banyan");
        Path jars = launcher.resolveSibling("lib");
        boolean hasLauncher = Files.isRegularFile(launcher) && Files.isExecutable(launcher);
        if (!hasLauncher && !Files.isDirectory(jars)) {
            throw new BenchException(directory + " has neither the launcher 'banyan' nor the directory 'lib';"
                    + " specify a checkout or an unpacked archive");
        }
        Installation build = new Installation(
                hasLauncher
                        ? List.of(launcher.toString())
                        : Programs.java(List.of(COLLECTOR), jars.resolve("*").toString(), MAIN));
        // Run it once now: the first run may compile a checkout or create the CDS archive, which must not be timed.
        Shell.run(FIRST_RUN_TIMEOUT, Shell.words(build.command, "version"));
        return build;
    }

    /** Returns the command that runs a main class from the class path of this JVM. */
    public static List<String> java(String mainClass) {
        return Programs.java(List.of(COLLECTOR, AGRONA_ACCESS), System.getProperty("java.class.path"), mainClass);
    }
}
