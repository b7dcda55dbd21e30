package dev.banyan.overlay.base.platform;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * Chooses where native libraries are unpacked from their jars: the JVM's temporary directory, or the
 * {@linkplain Scratch#setFallback state directory} if the former is read-only or mounted {@code noexec}. A directory that the application has
 * configured for a library takes precedence. Thread-safe; all methods block.
 */
public final class NativeLibraries {
    private static final String PREFIX = "banyan-native";
    private static final String NETTY_DIRECTORY_PROPERTY = "io.netty.native.workdir";

    /** The age at which a leftover directory is deleted. A younger one may belong to a process that is about to load its library. */
    private static final Duration LEFTOVER_AGE = Duration.ofMinutes(10);

    /** Unpacks and loads one library. */
    @FunctionalInterface
    public interface Loader {
        /** Loads the library. Its system property already names the directory to unpack it into. */
        void load() throws Exception;
    }

    private NativeLibraries() {}

    /**
     * Makes Netty unpack its libraries into the state directory if necessary. Netty reads its property once, so this must precede the
     * first use of epoll or BoringSSL.
     *
     * @return a warning with the remedy, if no directory is usable
     */
    public static synchronized Optional<String> configureNettyDirectory() {
        if (System.getProperty(NETTY_DIRECTORY_PROPERTY) != null
                || System.getProperty("io.netty.tmpdir") != null
                || canExecute(Scratch.systemDirectory())) {
            return Optional.empty();
        }
        Optional<Path> stateDirectory = stateDirectoryIfNeeded();
        stateDirectory.ifPresent(directory -> System.setProperty(NETTY_DIRECTORY_PROPERTY, directory.toString()));
        return stateDirectory.isPresent()
                ? Optional.empty()
                : Optional.of(noDirectoryWarning(Scratch.systemDirectory()));
    }

    /** Returns the warning to show if neither this temporary directory nor the state directory is usable. */
    public static String noDirectoryWarning(Path temporary) {
        return "the temporary directory " + temporary
                + " is missing, read-only or mounted noexec, so native libraries cannot be loaded; set"
                + " banyan.state-directory, or the system property java.io.tmpdir, to a writable directory that allows execution";
    }

    /**
     * Loads a library from a private directory, which is deleted afterwards. Left to itself, a library may leave its unpacked copy behind
     * when the process is killed.
     *
     * @param property the system property in which the library looks for its directory; it is restored afterwards
     * @throws IOException with the remedy, if the library cannot be unpacked or loaded
     */
    public static synchronized void load(String property, Loader loader) throws IOException {
        String configured = System.getProperty(property);
        Path parent = configured != null
                ? Path.of(configured)
                : stateDirectoryIfNeeded().orElseGet(Scratch::systemDirectory);
        try {
            Path ownDirectory = Scratch.createDirectory(parent, PREFIX);
            if (OperatingSystem.current() == OperatingSystem.WINDOWS) {
                deleteLeftovers(parent, ownDirectory);
            }
            System.setProperty(property, ownDirectory.toString());
            try {
                loader.load();
            } finally {
                System.getProperties().compute(property, (_, _) -> configured);
                delete(ownDirectory);
            }
        } catch (Exception | UnsatisfiedLinkError e) {
            throw new IOException(
                    "cannot load the native library from " + parent + ": "
                            + e.toString().lines().findFirst().orElse("") + "; set the system property " + property
                            + " to a writable directory that is not mounted noexec",
                    e);
        }
    }

    private static Optional<Path> stateDirectoryIfNeeded() {
        return Scratch.fallback()
                .filter(stateDirectory -> !canExecute(Scratch.systemDirectory()) && canExecute(stateDirectory));
    }

    /** Whether a library can be written to this directory and loaded from it. */
    public static boolean canExecute(Path directory) {
        Path probe = directory.resolve(
                "." + PREFIX + Long.toHexString(ThreadLocalRandom.current().nextLong()));
        try {
            Files.createFile(probe, Permissions.creationAttributes(probe, "rwx------"));
            try {
                // On a noexec mount, access(2) denies execution whatever the mode.
                return !Permissions.arePosix(probe) || Files.isExecutable(probe);
            } finally {
                Files.deleteIfExists(probe);
            }
        } catch (IOException unusable) {
            return false;
        }
    }

    /**
     * Deletes the directories that earlier processes left behind: on Windows, a process cannot delete a library that it
     * has loaded. In a shared temporary directory, another user could plant a junction, which Java walks like a
     * directory, so that the files of its target would be deleted. Therefore, only directories that have the same owner
     * as {@code ownDirectory} are deleted.
     */
    static void deleteLeftovers(Path parent, Path ownDirectory) {
        long cutoffMillis = System.currentTimeMillis() - LEFTOVER_AGE.toMillis();
        try (DirectoryStream<Path> directories = Files.newDirectoryStream(parent, PREFIX + "[0-9]*")) {
            for (Path directory : directories) {
                if (directory.toFile().lastModified() < cutoffMillis
                        && isDirectoryOfSameOwner(ownDirectory, directory)) {
                    delete(directory);
                }
            }
        } catch (IOException | DirectoryIteratorException notListable) {
            // On Windows, ordinary accounts can write to the system's temporary directory, but not list it.
        }
    }

    private static boolean isDirectoryOfSameOwner(Path ownDirectory, Path directory) {
        try {
            BasicFileAttributes attributes =
                    Files.readAttributes(directory, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            return attributes.isDirectory()
                    && !attributes.isOther()
                    && Files.getOwner(directory, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(ownDirectory));
        } catch (IOException unreadable) {
            return false;
        }
    }

    private static void delete(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
        } catch (IOException | UncheckedIOException ignored) {
            // Another user's directory, or one that another process is deleting.
        }
    }
}
