package dev.banyan.server.cli.image;

import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Stdin;
import dev.banyan.server.cli.client.ImageClient;
import java.io.ByteArrayInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.apache.commons.compress.archivers.zip.ZipEncodingHelper;

/** Opens the input of {@code banyan image push} (an archive, an OCI layout directory or stdin) as a tar archive. */
final class ImageSource {
    private static final int RECORD_BYTES = TarConstants.DEFAULT_RCDSIZE;

    private ImageSource() {}

    /**
     * Opens the source. Throws {@link CommandFailedException} if the path is unreadable, or is a directory that is not
     * an OCI layout.
     */
    static ImageClient.Archive of(Path path) {
        if (path.toString().equals("-")) {
            return new ImageClient.Archive(new Stdin(System.in), Optional.empty());
        }
        if (!Files.isReadable(path)) {
            throw new CommandFailedException("cannot read " + path
                    + (Files.exists(path)
                            ? ": permission denied"
                            : ": no such file; for an image in Docker, run 'docker save IMAGE | banyan image push -'"));
        }
        boolean isLayout = Files.isDirectory(path);
        if (isLayout
                && (!Files.isRegularFile(path.resolve("index.json")) || !Files.isDirectory(path.resolve("blobs")))) {
            throw new CommandFailedException(path + " is not an OCI layout: it lacks index.json or blobs");
        }
        try {
            return new ImageClient.Archive(
                    isLayout ? packAsTar(path) : new FileInputStream(path.toFile()),
                    Files.isRegularFile(path) ? Optional.of(path.toRealPath()) : Optional.empty());
        } catch (IOException | UncheckedIOException e) {
            throw new CommandFailedException("cannot read " + path + ": " + e.getMessage(), e);
        }
    }

    private static InputStream packAsTar(Path layout) throws IOException {
        List<Supplier<InputStream>> parts = new ArrayList<>();
        // Follow links, because the blobs in Bazel's layouts are symbolic links.
        try (Stream<Path> blobs = Files.walk(layout.resolve("blobs"), 2, FileVisitOption.FOLLOW_LINKS)) {
            for (Path file : Stream.concat(Stream.of(layout.resolve("index.json")), blobs.filter(Files::isRegularFile))
                    .toList()) {
                TarArchiveEntry entry =
                        new TarArchiveEntry(layout.relativize(file).toString());
                if (entry.getName().getBytes(StandardCharsets.UTF_8).length > TarConstants.NAMELEN) {
                    // Skip names too long for a tar header. Nodes use only SHA-256 blobs, whose names fit.
                    continue;
                }
                entry.setSize(Files.size(file));
                // A fixed time makes the archive reproducible, so that an interrupted upload can resume.
                entry.setModTime(0);
                byte[] header = new byte[RECORD_BYTES];
                entry.writeEntryHeader(
                        header, ZipEncodingHelper.getZipEncoding(StandardCharsets.UTF_8), /* starMode= */ true);
                parts.add(() -> new ByteArrayInputStream(header));
                parts.add(() -> open(file));
                parts.add(() -> new ByteArrayInputStream(new byte[Math.floorMod(-entry.getSize(), RECORD_BYTES)]));
            }
        }
        parts.add(() -> new ByteArrayInputStream(new byte[2 * RECORD_BYTES]));
        return concatenated(parts.iterator());
    }

    private static InputStream open(Path file) {
        try {
            return Files.newInputStream(file);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file + " (" + e + ")", e);
        }
    }

    /** Opens each part when it is reached, and closes it at its end. */
    @SuppressWarnings("JdkObsolete") // SequenceInputStream requires an Enumeration
    private static InputStream concatenated(Iterator<Supplier<InputStream>> parts) {
        return new SequenceInputStream(new Enumeration<InputStream>() {
            @Override
            public boolean hasMoreElements() {
                return parts.hasNext();
            }

            @Override
            public InputStream nextElement() {
                return parts.next().get();
            }
        });
    }
}
