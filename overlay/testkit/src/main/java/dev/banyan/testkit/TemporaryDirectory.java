package dev.banyan.testkit;

import dev.banyan.overlay.engine.bulk.disk.RecursiveDelete;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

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

    /** Deletes a directory tree, including read-only directories, without following symbolic links. */
    static void delete(Path path) {
        try {
            RecursiveDelete.delete(path);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete the temporary file " + path, e);
        }
    }
}
