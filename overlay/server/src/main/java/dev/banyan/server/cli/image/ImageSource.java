package dev.banyan.server.cli.image;

import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Stdin;
import dev.banyan.server.cli.client.ImageClient;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/** Reads an archive, an OCI layout or standard input as a tar archive. */
final class ImageSource {
    /** The library writes one block at a time, by default of 512 bytes. */
    private static final int BLOCK_BYTES = 64 * 1024;

    private ImageSource() {}

    /** Throws {@link CommandFailedException} if the path is none of these. */
    static ImageClient.Archive of(Path path) {
        if (path.toString().equals("-")) {
            return out -> new Stdin(System.in).transferTo(out);
        }
        if (!Files.isReadable(path)) {
            throw new CommandFailedException("cannot read " + path
                    + (Files.exists(path)
                            ? ": permission denied"
                            : ": no such file; for an image in Docker, run 'docker save IMAGE | banyan image push -'"));
        }
        if (!Files.isDirectory(path)) {
            return out -> copy(path, out);
        }
        if (!Files.isRegularFile(path.resolve("index.json")) || !Files.isDirectory(path.resolve("blobs"))) {
            throw new CommandFailedException(path + " is not an OCI layout: it lacks index.json or blobs");
        }
        return out -> pack(path, out);
    }

    private static void copy(Path file, OutputStream out) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file), BLOCK_BYTES)) {
            in.transferTo(out);
        }
    }

    private static void pack(Path layout, OutputStream out) throws IOException {
        TarArchiveOutputStream tar = new TarArchiveOutputStream(out, BLOCK_BYTES);
        tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_POSIX);
        tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
        // Bazel links the blobs into its layouts.
        try (Stream<Path> blobs = Files.walk(layout.resolve("blobs"), 2, FileVisitOption.FOLLOW_LINKS)) {
            for (Path file : Stream.concat(Stream.of(layout.resolve("index.json")), blobs.filter(Files::isRegularFile))
                    .toList()) {
                TarArchiveEntry entry =
                        new TarArchiveEntry(layout.relativize(file).toString());
                entry.setSize(Files.size(file));
                // The same layout gives the same archive, so that its upload can resume.
                entry.setModTime(0);
                tar.putArchiveEntry(entry);
                copy(file, tar);
                tar.closeArchiveEntry();
            }
        }
        tar.finish();
    }
}
