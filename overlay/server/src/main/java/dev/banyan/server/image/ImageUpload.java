package dev.banyan.server.image;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.bulk.disk.FileOpener;
import dev.banyan.overlay.bulk.disk.FreeSpace;
import dev.banyan.overlay.bulk.disk.PrivateFile;
import dev.banyan.overlay.bulk.disk.RecursiveDelete;
import dev.banyan.server.admin.ImageBackend;
import dev.banyan.server.admin.json.ImageRequest;
import dev.banyan.server.admin.json.PushReport;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One archive on its way into a temporary directory. It holds nothing until its first use. Blocking; thread-safe. */
final class ImageUpload implements ImageBackend.Upload {
    private static final Logger LOG = LoggerFactory.getLogger(ImageUpload.class);
    private static final int MESSAGE_CHARS_MAX = 1000;

    /** Left free, so that the node can still write its records and certificates. */
    private static final long RESERVE_BYTES = 64 << 20;

    private final Path directory;
    private final ImageRequest request;
    private final Function<ImageArchive, PushReport> push;
    private boolean isClosed;

    /** @param push blocks until it no longer needs the layouts */
    ImageUpload(Path directory, ImageRequest request, Function<ImageArchive, PushReport> push) {
        this.directory = directory;
        this.request = request;
        this.push = push;
    }

    private Path archive() throws IOException {
        if (isClosed) {
            throw new IOException("the upload has ended");
        }
        Path archive = directory.resolve("archive");
        if (Files.notExists(archive)) {
            Files.createDirectories(directory);
            PrivateFile.open(archive, FileOpener.SYSTEM).close();
        }
        return archive;
    }

    private long roomBytes() {
        return Math.max(0, FreeSpace.of(directory.toFile()).orElse(Long.MAX_VALUE) - RESERVE_BYTES);
    }

    @Override
    public synchronized void append(byte[] part) {
        try {
            Path archive = archive();
            if (part.length > roomBytes()) {
                throw new IOException("the disk is nearly full");
            }
            Files.write(archive, part, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new OverlayException("the node cannot store the archive in " + directory + ": " + e.getMessage(), e);
        }
    }

    @Override
    public synchronized PushReport finish() {
        try {
            ArchiveFiles files;
            try (InputStream in = Files.newInputStream(archive(), StandardOpenOption.DELETE_ON_CLOSE)) {
                files = ArchiveFiles.read(in, directory, roomBytes());
            }
            return push.apply(ImageArchive.of(files, directory, request.image(), request.tags()));
        } catch (IOException e) {
            // It may quote the archive.
            String cause = String.valueOf(e.getMessage()).replaceAll("\\p{Cc}", " ");
            throw new OverlayException(cause.substring(0, Math.min(cause.length(), MESSAGE_CHARS_MAX)), e);
        } finally {
            close();
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        delete(directory);
    }

    static void delete(Path directory) {
        try {
            RecursiveDelete.delete(directory);
        } catch (IOException e) {
            LOG.warn("cannot delete {}: {}; delete it manually", directory, e.toString());
        }
    }
}
