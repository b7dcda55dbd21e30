package dev.banyan.server;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A class-data archive for the processes that tests start, like the launcher's. A module's test JVMs share it, and the first one creates it. */
final class TestClassArchive {
    private static final Path ARCHIVE = Path.of("target/test-processes.jsa").toAbsolutePath();

    /** The JVM archives classes only from jars that precede all directories. */
    private static final List<File> ENTRIES = Stream.of(CommandProcess.THIS_BUILD.split(File.pathSeparator))
            .map(File::new)
            .filter(File::exists)
            .sorted(Comparator.comparing(File::isDirectory))
            .toList();

    private static final String CLASS_PATH =
            ENTRIES.stream().map(File::getPath).collect(Collectors.joining(File.pathSeparator));

    private TestClassArchive() {}

    /** Returns the JVM options for this build's class path and its archive. Blocks while the archive is created. */
    static synchronized List<String> options() {
        try (FileChannel lock = FileChannel.open(Path.of(ARCHIVE + ".lock"), CREATE, WRITE)) {
            lock.lock();
            long createdMillis = ARCHIVE.toFile().lastModified();
            if (ENTRIES.stream().anyMatch(entry -> entry.isFile() && entry.lastModified() > createdMillis)) {
                create();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
        // A JVM that cannot use the archive runs without it, and must not say so in the output under test.
        return List.of("-XX:SharedArchiveFile=" + ARCHIVE, "-Xlog:all=off:stdout", "-cp", CLASS_PATH);
    }

    private static void create() throws IOException, InterruptedException {
        Path partial = Path.of(ARCHIVE + ".new");
        Files.deleteIfExists(ARCHIVE);
        ProcessBuilder dump = new ProcessBuilder(
                CommandProcess.JAVA,
                "-XX:ArchiveClassesAtExit=" + partial,
                "-XX:TieredStopAtLevel=1",
                "--sun-misc-unsafe-memory-access=allow",
                "--enable-native-access=ALL-UNNAMED",
                "-XX:+UseSerialGC",
                "-Xmx256m",
                "-Xlog:all=off:stdout",
                "-cp",
                CLASS_PATH,
                ClassArchiveWarmup.class.getName());
        try (CommandProcess process = CommandProcess.start(dump)) {
            if (process.exitCode() == 0 && Files.exists(partial)) {
                Files.move(partial, ARCHIVE);
            } else {
                // Some JDKs cannot write archives. The empty file prevents further attempts.
                Files.createFile(ARCHIVE);
            }
        }
    }
}
