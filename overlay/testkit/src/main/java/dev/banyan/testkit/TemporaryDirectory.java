package dev.banyan.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Creates and deletes the directory of a cluster. */
final class TemporaryDirectory {
    private TemporaryDirectory() {}

    static Path create() {
        try {
            return Files.createTempDirectory("banyan-testkit-");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create a temporary directory; check java.io.tmpdir", e);
        }
    }

    /** Deletes a tree, including read-only directories, without following symbolic links. */
    static void delete(Path path) {
        try {
            if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
                path.toFile().setWritable(true);
                try (Stream<Path> entries = Files.list(path)) {
                    entries.toList().forEach(TemporaryDirectory::delete);
                }
            }
            Files.deleteIfExists(path);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete the temporary file " + path, e);
        }
    }
}
