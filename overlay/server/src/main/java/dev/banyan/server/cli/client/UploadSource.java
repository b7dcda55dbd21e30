package dev.banyan.server.cli.client;

import dev.banyan.overlay.DirectoryOptions;
import dev.banyan.overlay.base.platform.Scratch;
import dev.banyan.overlay.base.platform.SparseOutputStream;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.engine.bulk.disk.SourceFile;
import dev.banyan.overlay.files.release.scan.AttributeCheck;
import dev.banyan.overlay.files.release.scan.SentDirectory;
import dev.banyan.overlay.files.release.scan.SentFile;
import dev.banyan.server.admin.upload.ContentStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/**
 * The local content of an upload. Files and directories are scanned exactly as a node scans those that it sends.
 *
 * @param manifestBytes the length of the directory manifest at the start of the content; 0 for a plain file
 * @param singleFile whether the content is a single file, packaged as a directory for a deployment
 * @param notes warnings for the user
 */
record UploadSource(SourceContent content, long manifestBytes, boolean singleFile, List<String> notes)
        implements Closeable {
    private static final int BUFFER_BYTES = 256 * 1024;
    private static final byte[] GZIP_MAGIC = {0x1f, (byte) 0x8b};

    @FunctionalInterface
    interface Opener {
        UploadSource open() throws IOException;
    }

    static UploadSource forDeployment(Path path, DirectoryOptions options) throws IOException {
        return Files.isDirectory(path)
                ? directory(path, options)
                : of(
                        SentDirectory.ofFile(
                                path,
                                options.executable(),
                                options.withOwners(),
                                0, // keepVersions, which the node sets
                                temporaryFile()),
                        true);
    }

    static UploadSource forTransfer(Path path, DirectoryOptions options) throws IOException {
        return Files.isDirectory(path) ? directory(path, options) : file(path, options);
    }

    private static UploadSource file(Path path, DirectoryOptions options) throws IOException {
        SentFile file = SentFile.open(path, options.executable());
        List<String> notes = new ArrayList<>(file.notes());
        notes.addAll(AttributeCheck.warningsForFile(path));
        return new UploadSource(file.content(), 0, false, notes);
    }

    private static UploadSource directory(Path path, DirectoryOptions options) throws IOException {
        return of(
                SentDirectory.open(
                        path,
                        options.exclude(),
                        options.reincluded(),
                        options.executable(),
                        options.withOwners(),
                        0, // keepVersions, which the node sets
                        temporaryFile()),
                false);
    }

    private static UploadSource of(SentDirectory scanned, boolean singleFile) {
        return new UploadSource(scanned.content(), scanned.header().manifestBytes(), singleFile, scanned.notes());
    }

    /** Opens an image archive. Decompresses a gzipped one, so that layers the node already has can be recognized. */
    static UploadSource archive(String name, ImageClient.Archive archive) throws IOException {
        UploadSource raw = archive.file().isPresent()
                ? new UploadSource(SourceFile.open(archive.file().get(), FileOpener.SYSTEM), 0, false, List.of())
                : spooled(name, archive.content(), OptionalInt.empty());
        if (!Arrays.equals(new ContentStream(raw.content).readNBytes(GZIP_MAGIC.length), GZIP_MAGIC)) {
            return raw;
        }
        try (raw;
                InputStream in = new GZIPInputStream(new ContentStream(raw.content), BUFFER_BYTES)) {
            return spooled(name, in, OptionalInt.empty());
        } catch (EOFException | ZipException e) {
            throw new IOException("cannot push " + name + ": it is truncated or damaged; save the image again", e);
        }
    }

    /** Buffers a stream in a temporary file, because its digests are uploaded before its content, and chunks may have to be resent. */
    static UploadSource spooled(String name, InputStream in, OptionalInt mode) throws IOException {
        FileChannel file = temporaryFile();
        try {
            new SparseOutputStream(file).append(in);
            SourceFile content = SourceFile.ofUnlinked(Path.of(name), file, file.size());
            mode.ifPresent(content::overrideMode);
            return new UploadSource(content, 0, false, List.of());
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    /** Creates a file and unlinks it at once, so that it disappears even if the process crashes. */
    private static FileChannel temporaryFile() throws IOException {
        String configured = System.getenv().getOrDefault("TMPDIR", "");
        Path directory = configured.isEmpty() ? Scratch.directory() : Path.of(configured);
        try {
            return Scratch.open(directory, "banyan-", ".upload");
        } catch (IOException e) {
            throw new IOException(
                    "cannot create a temporary file in " + directory + "; set TMPDIR to a writable directory", e);
        }
    }

    @Override
    public void close() throws IOException {
        content.close();
    }
}
