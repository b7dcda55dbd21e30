package dev.banyan.server.cli.download;

import dev.banyan.overlay.engine.bulk.disk.Digests;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.transfer.FileNames;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The directory that receives the files of a download list or a hub repository. Thread-safe. */
final class OutputDirectory {
    /** Bounds the memory of {@link #namesByDirectory}. Further names are looked up one by one. */
    private static final int NAMES_MAX = 2 * DownloadList.ENTRIES_MAX;

    private final Path root;
    private final UnaryOperator<Path> requireExactName;

    /**
     * The names of existing files in their exact case, by directory. Without this cache, downloading a list again would read a
     * directory once for each of its files.
     */
    private final Map<Path, Set<String>> namesByDirectory = new HashMap<>();

    private int nameCount;

    OutputDirectory(Path root) {
        this(root, FileNames::requireNoNameClash);
    }

    /** @param requireExactName rejects a name that differs from an existing one only in case or normalization; reads the directory */
    OutputDirectory(Path root, UnaryOperator<Path> requireExactName) {
        this.root = root;
        this.requireExactName = requireExactName;
    }

    /** Returns the path for a validated name, and creates its parents. Rejects links, which may lead outside the directory. */
    Path prepare(String name) {
        Path file = root;
        try {
            for (Path segment : Path.of(name)) {
                if (!Files.isDirectory(file)) {
                    Files.createDirectories(file);
                }
                file = file.resolve(segment);
                if (Files.isSymbolicLink(file)) {
                    throw new CommandFailedException(file + " is a symbolic link; remove it, or write elsewhere");
                }
            }
        } catch (IOException e) {
            throw new CommandFailedException("cannot create the directory " + file + ": " + e, e);
        }
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw new CommandFailedException(file + " is not a regular file; remove it, or write elsewhere");
        }
        return !Files.exists(file) || existsWithExactName(file) ? file : requireExactName.apply(file);
    }

    private synchronized boolean existsWithExactName(Path file) {
        return namesByDirectory
                .computeIfAbsent(file.resolveSibling(""), this::namesIn)
                .contains(nameOf(file));
    }

    private Set<String> namesIn(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            Set<String> names = files.limit(NAMES_MAX - nameCount)
                    .map(OutputDirectory::nameOf)
                    .collect(Collectors.toSet());
            nameCount += names.size();
            return names;
        } catch (IOException | UncheckedIOException e) {
            return Set.of(); // The uncached check in prepare() reports the failure.
        }
    }

    private static String nameOf(Path file) {
        return String.valueOf(file.getFileName());
    }

    /** Returns the size of the file if it exists and has the digest: {@code sha256:HEX}, or {@code git:HEX} for a Git blob. */
    static Optional<Long> sizeIfVerified(Path file, String digest) {
        if (!Files.isReadable(file) || !digest.matches("(git|sha256):.*")) {
            return Optional.empty();
        }
        try (InputStream in = Files.newInputStream(file)) {
            MessageDigest hasher = Digests.hashersFor(digest, Files.size(file))[0];
            long bytes = new DigestInputStream(in, hasher).transferTo(OutputStream.nullOutputStream());
            boolean matches = digest.endsWith(":" + HexFormat.of().formatHex(hasher.digest()));
            return matches ? Optional.of(bytes) : Optional.empty();
        } catch (IOException e) {
            throw new CommandFailedException("cannot read " + file + ": " + e, e);
        }
    }
}
