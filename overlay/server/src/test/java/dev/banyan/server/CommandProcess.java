package dev.banyan.server;

import static dev.banyan.overlay.Patience.RUN;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.base.threads.ListenerThreads;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A command as an operator runs it, in a process of its own. */
public final class CommandProcess implements AutoCloseable {
    /** The class path of the build under test. */
    public static final String THIS_BUILD = System.getProperty("java.class.path");

    static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    /** The main class of the releases that have no server jar. */
    private static final String EARLY_MAIN = "dev.banyan.bench.cli.Main";

    private static final List<String> QUICK_START = List.of(
            "-XX:+UseSerialGC",
            "-XX:MetaspaceSize=128m",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote",
            "-Xmx256m");

    private final Process process;
    private final CompletableFuture<String> out;
    private final CompletableFuture<String> err;

    private CommandProcess(Process process) {
        this.process = process;
        out = CompletableFuture.supplyAsync(() -> read(process.getInputStream()), ListenerThreads.POOL);
        err = CompletableFuture.supplyAsync(() -> read(process.getErrorStream()), ListenerThreads.POOL);
    }

    /** What runs the command from the class path of this JVM. */
    public static ProcessBuilder of(String... arguments) {
        return from(THIS_BUILD, arguments);
    }

    /** What runs the command of the build that has this class path. */
    public static ProcessBuilder from(String classPath, String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(JAVA);
        command.addAll(QUICK_START);
        command.addAll(List.of("--sun-misc-unsafe-memory-access=allow", "--enable-native-access=ALL-UNNAMED"));
        boolean current = classPath.equals(THIS_BUILD);
        command.addAll(current ? TestClassArchive.options() : List.of("-cp", classPath));
        command.add(current || hasServerJar(classPath) ? Main.class.getName() : EARLY_MAIN);
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command);
    }

    private static boolean hasServerJar(String classPath) {
        try (var jars = Files.newDirectoryStream(Path.of(classPath).getParent(), "banyan-server-*.jar")) {
            return jars.iterator().hasNext();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static CommandProcess start(ProcessBuilder builder) throws IOException {
        return new CommandProcess(builder.start());
    }

    private static String read(InputStream stream) {
        try {
            return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits for its end. */
    public int exitCode() throws InterruptedException {
        assertThat(process.waitFor(RUN.toSeconds(), TimeUnit.SECONDS))
                .as("the command ends")
                .isTrue();
        return process.exitValue();
    }

    /** All that it wrote to stdout; waits for its end. */
    public String out() {
        return out.join();
    }

    /** All that it wrote to stderr; waits for its end. */
    public String err() {
        return err.join();
    }

    /** Has it end, if it has not, and clean up. */
    @Override
    public void close() {
        process.destroy();
    }
}
