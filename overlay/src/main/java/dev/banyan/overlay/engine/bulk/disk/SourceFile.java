package dev.banyan.overlay.engine.bulk.disk;

import dev.banyan.overlay.base.platform.AtomicRenamer;
import dev.banyan.overlay.base.platform.FileStatus;
import dev.banyan.overlay.base.storage.AllocatedSizes;
import dev.banyan.overlay.engine.bulk.disk.StoreException.Kind;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import io.netty.buffer.ByteBuf;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A complete file from which a transfer reads: the file being sent, or a copy that a recipient has stored. It stays open, so that
 * renaming or removing it meanwhile does no harm. A change of its content makes reads fail, so that two versions are not mixed;
 * {@link #checkUnchanged} describes how a change is detected.
 *
 * <p>The methods block. Several threads may read at once.
 */
public final class SourceFile implements SourceContent {
    /** Stands for undecodable bytes in a path. */
    private static final char REPLACEMENT_CHARACTER = '\uFFFD';

    private final Path path;
    private final FileChannel channel;
    private volatile DirectFile reader;
    private final long sizeBytes;
    private volatile AtomicRenamer.@Nullable Handle renamerHandle;
    private volatile FileTime modifiedTime;
    private volatile FileMetadata metadata;
    private final @Nullable Object fileKey;

    /** The file's change time (ctime) at {@link #open}; null for a newly received or an unlinked file. */
    private volatile @Nullable Instant changeTimeAtOpen;

    private SourceFile(
            Path path,
            FileChannel channel,
            long sizeBytes,
            FileMetadata metadata,
            FileTime modifiedTime,
            @Nullable Object fileKey) {
        this.path = path;
        this.channel = channel;
        this.reader = DirectFile.buffered(channel);
        this.sizeBytes = sizeBytes;
        this.modifiedTime = modifiedTime;
        this.fileKey = fileKey;
        this.metadata = metadata;
    }

    /**
     * Opens a regular file for sending, or for comparison with incoming content; a symbolic link is followed.
     *
     * @throws StoreException when it is missing, not a regular file or cannot be read
     */
    public static SourceFile open(Path path, FileOpener opener) throws StoreException {
        try {
            if (!Files.readAttributes(path, BasicFileAttributes.class).isRegularFile()) {
                throw new StoreException(Kind.IO, cannotSendPrefix(path) + "it is not a regular file");
            }
            FileChannel channel = opener.open(path, Set.of(StandardOpenOption.READ));
            try {
                BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
                FileMetadata metadata = FileAttributes.of(path, attributes);
                if (GeneratedContent.isGenerated(channel)) {
                    try (FileChannel generated = channel) {
                        return ofUnlinked(path, GeneratedContent.copyOf(path, generated), metadata);
                    }
                }
                SourceFile file = new SourceFile(
                        path, channel, channel.size(), metadata, attributes.lastModifiedTime(), attributes.fileKey());
                file.changeTimeAtOpen = FileStatus.targetChangeTime(path);
                if (DirectFile.displacesCache(file.sizeBytes)) {
                    file.bypassPageCache(opener);
                }
                return file.registerWith(opener.renamer());
            } catch (IOException e) {
                channel.close();
                throw e;
            }
        } catch (NoSuchFileException e) {
            throw new StoreException(Kind.IO, cannotSendPrefix(path) + whyMissing(path), e);
        } catch (AccessDeniedException e) {
            throw new StoreException(
                    Kind.IO,
                    cannotSendPrefix(path) + "user " + System.getProperty("user.name")
                            + ", who runs this node, has no read permission; grant it, or use 'banyan send - --name NAME <FILE'",
                    e);
        } catch (IOException e) {
            throw StoreException.of("open", path, e);
        }
    }

    private void bypassPageCache(FileOpener opener) throws IOException {
        DirectFile direct = DirectFile.openForReading(path, channel, sizeBytes, opener);
        try {
            // Another file may have been moved to this path since the first channel was opened.
            if (isAtItsPath()) {
                reader = direct;
            }
        } finally {
            if (!direct.equals(reader)) {
                direct.close();
            }
        }
    }

    private static String whyMissing(Path path) throws StoreException {
        if (Files.isSymbolicLink(path)) {
            try {
                return "it is a link to " + Files.readSymbolicLink(path) + ", which does not exist";
            } catch (IOException e) {
                throw StoreException.of("open", path, e);
            }
        }
        return path.toString().indexOf(REPLACEMENT_CHARACTER) < 0
                ? "it does not exist"
                : "its name is not valid UTF-8; rename the file, or pipe its content under another"
                        + " name: banyan send - --name NAME < FILE";
    }

    private static String cannotSendPrefix(Path path) {
        return "cannot send " + path.toAbsolutePath() + ": ";
    }

    /** Wraps an open file that has been unlinked. Any file that is now at its former path is unrelated. */
    public static SourceFile ofUnlinked(Path formerPath, FileChannel channel, long sizeBytes) {
        return new SourceFile(
                formerPath, channel, sizeBytes, FileMetadata.UNKNOWN, FileTime.fromMillis(0), new Object());
    }

    private static SourceFile ofUnlinked(Path path, FileChannel content, FileMetadata metadata) throws IOException {
        return new SourceFile(path, content, content.size(), metadata, FileTime.fromMillis(0), new Object());
    }

    /**
     * Wraps a received file in order to keep serving it. The application may modify the file from now on.
     *
     * @param path the path that the file has or is about to get
     * @param channel closed when the result is closed
     */
    static SourceFile ofReceived(Path path, FileChannel channel, BasicFileAttributes attributes) {
        return new SourceFile(
                path,
                channel,
                attributes.size(),
                FileMetadata.UNKNOWN,
                attributes.lastModifiedTime(),
                attributes.fileKey());
    }

    /**
     * Registers the open file with a renamer. On a system that cannot replace open files, the renamer closes this file
     * before it installs a newer version. Call once the file is at its path.
     */
    SourceFile registerWith(AtomicRenamer renamer) throws StoreException {
        renamerHandle = renamer.track(path, channel);
        if (!channel.isOpen()) {
            close();
        }
        return this;
    }

    @Override
    public Path path() {
        return path;
    }

    @Override
    public long holeBytes() {
        boolean hasPath = changeTimeAtOpen != null;
        return hasPath ? AllocatedSizes.holeBytes(Map.of(path, sizeBytes)) : 0;
    }

    @Override
    public long sizeBytes() {
        return sizeBytes;
    }

    /** Overrides the mode that {@link #metadata} returns. The file on disk does not change. */
    public void overrideMode(int mode) {
        metadata = new FileMetadata(mode, metadata.modifiedNanos());
    }

    /**
     * The mode and modification time of the file when it was opened, unless {@link #overrideMode} has overridden the
     * mode. Returns {@link FileMetadata#UNKNOWN} for a file that was wrapped after it had been received or unlinked.
     */
    @Override
    public FileMetadata metadata() {
        return metadata;
    }

    /**
     * Appends {@code length} bytes, starting at {@code position}, to {@code into}, whose capacity must suffice.
     *
     * @throws StoreException of kind {@link Kind#SOURCE_CHANGED} if the file has changed since it was opened
     */
    @Override
    public void read(long position, int length, ByteBuf into) throws StoreException {
        readUnchecked(position, length, into);
        // Check after reading, so that bytes that changed during the read are not sent.
        checkUnchanged();
    }

    private void readUnchecked(long position, int length, ByteBuf into) throws StoreException {
        if (position < 0 || length < 0 || position > sizeBytes - length) {
            throw new IllegalArgumentException(
                    "range " + position + "+" + length + " is outside " + path + " of " + sizeBytes + " bytes");
        }
        try {
            reader.readFully(position, length, into);
        } catch (IOException e) {
            checkUnchanged();
            throw StoreException.of("read", path, e);
        }
    }

    /**
     * Checks that the size and modification time are the same as when the file was opened. If the file was renamed or
     * removed, only its size is checked, because reads still use the open file, whatever is now at its old path.
     *
     * @throws StoreException of kind {@link Kind#SOURCE_CHANGED}
     */
    public void checkUnchanged() throws StoreException {
        try {
            long currentSizeBytes = channel.size();
            if (currentSizeBytes != sizeBytes) {
                throw sourceChangedException(
                        "its size changed from " + sizeBytes + " to " + currentSizeBytes + " bytes");
            }
            BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
            if (Objects.equals(fileKey, attributes.fileKey()) && !modifiedTime.equals(attributes.lastModifiedTime())) {
                throw sourceChangedException(
                        "it was modified at " + attributes.lastModifiedTime() + ", after the transfer started");
            }
        } catch (NoSuchFileException e) {
            // The file has been renamed or removed.
            return;
        } catch (IOException e) {
            AtomicRenamer.Handle handle = renamerHandle;
            if (handle != null && handle.wasClosedForRename()) {
                throw sourceChangedException("this node has closed it in order to replace it with a newer version");
            }
            throw StoreException.of("inspect", path, e);
        }
    }

    /** Closes the file; running reads fail. Repeated calls do nothing. */
    @Override
    public void close() throws StoreException {
        try (var _ = Objects.<Closeable>requireNonNullElse(renamerHandle, channel)) {
            reader.close();
        } catch (IOException e) {
            throw StoreException.of("close", path, e);
        }
    }

    /**
     * Applies an incoming transfer's metadata to this file, which is kept because it already has that transfer's
     * content. {@link #checkUnchanged} accepts the new modification time. No thread may read the file during this call.
     */
    @Override
    public void keepAsReceived(FileMetadata incoming) throws StoreException {
        checkUnchanged();
        if (!isAtItsPath()) {
            throw new StoreException(
                    Kind.SOURCE_CHANGED,
                    path + " was up to date, but was replaced or removed during the transfer; send it again");
        }
        FileAttributes.apply(path, incoming, path);
        try {
            modifiedTime = Files.getLastModifiedTime(path);
            channel.force(true);
        } catch (IOException e) {
            throw StoreException.of("sync", path, e);
        }
    }

    @Override
    public boolean hasNewChangeTime() {
        try {
            Instant before = changeTimeAtOpen;
            return before != null && !before.equals(FileStatus.targetChangeTime(path));
        } catch (IOException e) {
            return true;
        }
    }

    @Override
    public boolean mayChangeUndetected() {
        return changeTimeAtOpen != null;
    }

    @Override
    public boolean flush() {
        try {
            if (!FileStatus.tracksMappedWrites(path)) {
                return false;
            }
            channel.force(false);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Whether the path still refers to the open file. */
    private boolean isAtItsPath() throws StoreException {
        try {
            return Files.exists(path)
                    && Objects.equals(
                            fileKey,
                            Files.readAttributes(path, BasicFileAttributes.class)
                                    .fileKey());
        } catch (IOException e) {
            throw StoreException.of("inspect", path, e);
        }
    }

    private StoreException sourceChangedException(String how) {
        return new StoreException(
                Kind.SOURCE_CHANGED,
                "the file " + path.toAbsolutePath() + " changed while it was being sent: " + how
                        + "; send it again when it is no longer being modified");
    }
}
