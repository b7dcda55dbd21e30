package dev.banyan.overlay.deploy.common;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.DirectoryOptions;
import dev.banyan.overlay.base.BufferPools;
import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.platform.RawNames;
import dev.banyan.overlay.base.storage.AllocatedSizes;
import dev.banyan.overlay.base.storage.SpaceClaim;
import dev.banyan.overlay.deploy.core.Content;
import dev.banyan.overlay.deploy.core.Inspection;
import dev.banyan.overlay.engine.bulk.disk.Digests;
import dev.banyan.overlay.engine.bulk.disk.DirectoryCopy;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.LockedFile;
import dev.banyan.overlay.engine.bulk.disk.SparseFile;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.files.release.core.VersionId;
import dev.banyan.overlay.files.release.manifest.ManifestEntry;
import dev.banyan.overlay.files.release.manifest.ManifestReader;
import dev.banyan.overlay.files.release.receive.Activation;
import dev.banyan.overlay.files.release.receive.ReceivedDirectories;
import dev.banyan.overlay.files.release.scan.EmptyContent;
import dev.banyan.overlay.files.release.scan.SentDirectory;
import dev.banyan.overlay.files.release.store.ContentId;
import dev.banyan.overlay.files.release.store.SharedPaths;
import dev.banyan.overlay.files.release.store.StoredImages;
import dev.banyan.overlay.files.release.store.StoredVersion;
import dev.banyan.overlay.files.release.store.Versions;
import dev.banyan.overlay.group.Callbacks;
import dev.banyan.tree.protocol.NodeId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/** A scanned and open file or directory that is to be deployed. Blocking; not thread-safe. */
public final class DeploySource implements Closeable {
    private static final int CHUNK_BYTES = 1 << 20;
    private static final int FINGERPRINT_DIGITS = 32;

    @FunctionalInterface
    public interface Opener {
        DeploySource open(String name, DeployOptions options) throws IOException;
    }

    private final SentDirectory scanned;
    /** The name of the single file; empty for a directory. */
    private final String file;

    private final List<String> sharedPaths;

    /** The scanned path; empty for an upload. */
    private final Optional<Path> originalPath;

    private final ContentId fingerprint = new ContentId();

    /** The offset in the scanned content that {@link #fingerprint} has reached; -1 before {@link #startFingerprint}. */
    private long fingerprintOffset = -1;

    private DeploySource(SentDirectory scanned, String file, List<String> sharedPaths, Optional<Path> originalPath) {
        this.originalPath = originalPath;
        this.scanned = scanned;
        this.file = file;
        this.sharedPaths = sharedPaths;
    }

    /**
     * Scans a file or directory.
     *
     * @param manifest an empty file for the manifest; it is closed with this object, or if this method fails
     */
    public static DeploySource open(Path path, DirectoryOptions options, List<String> sharedPaths, FileChannel manifest)
            throws IOException {
        if (Files.isDirectory(path)) {
            try {
                SharedPaths.requireDirectoryParents(path, sharedPaths);
            } catch (StoreException e) {
                manifest.close();
                throw e;
            }
            return new DeploySource(
                    SentDirectory.open(
                            path,
                            options.exclude(),
                            options.reincluded(),
                            options.executable(),
                            options.withOwners(),
                            options.keepVersions(),
                            manifest),
                    "",
                    sharedPaths,
                    Optional.of(path));
        }
        SentDirectory scanned = SentDirectory.ofFile(
                path, options.executable(), options.withOwners(), options.keepVersions(), manifest);
        try {
            return ofFile(scanned, sharedPaths, path, Optional.of(path));
        } catch (IOException e) {
            manifest.close();
            throw e;
        }
    }

    /** Validates an upload and returns it as a source. Reads only the upload, and scans no local path. */
    public static DeploySource ofUpload(UploadedVersion upload, DirectoryOptions options, List<String> sharedPaths)
            throws IOException {
        SentDirectory scanned = SentDirectory.ofStream(
                upload.stream(), upload.manifestBytes(), options.withOwners(), options.keepVersions(), upload.notes());
        return upload.singleFile()
                ? ofFile(scanned, sharedPaths, upload.stream().path(), Optional.empty())
                : new DeploySource(scanned, "", sharedPaths, Optional.empty());
    }

    private static DeploySource ofFile(
            SentDirectory scanned, List<String> sharedPaths, Path displayPath, Optional<Path> originalPath)
            throws IOException {
        if (!sharedPaths.isEmpty()) {
            throw new StoreException(
                    StoreException.Kind.IO,
                    "cannot deploy " + displayPath + " with shared paths: it is a single file; deploy its directory");
        }
        ManifestReader entries = scanned.entries();
        entries.next();
        ManifestEntry file = entries.next();
        if (file.kind() != ManifestEntry.Kind.FILE || entries.hasNext()) {
            throw ManifestReader.corruptManifest("it must describe exactly one regular file");
        }
        try {
            String name = TransferHeader.requireFileName(RawNames.decoded(file.path()));
            return new DeploySource(scanned, name, sharedPaths, originalPath);
        } catch (IllegalArgumentException e) {
            throw new StoreException(
                    StoreException.Kind.NAME_REFUSED, "cannot deploy " + displayPath + ": " + e.getMessage(), e);
        }
    }

    /** Fails if a parent of one of these shared paths (paths that outlive a version) is a link or a file. */
    public void requireSharedPathParents(List<String> paths) throws IOException {
        if (originalPath.isPresent()) {
            SharedPaths.requireDirectoryParents(originalPath.get(), paths);
        } else if (file.isEmpty()) {
            SharedPaths.requireDirectoryParents(scanned.entries(), paths);
        }
    }

    /** The size of all files, in bytes. */
    public long contentBytes() {
        return scanned.content().sizeBytes() - scanned.header().manifestBytes();
    }

    /** Whether the source has no bytes, or only placeholders such as {@code .gitkeep}. */
    public boolean isEmpty() throws IOException {
        return contentBytes() == 0 || EmptyContent.isEmptyDirectory(scanned.content(), scanned.header());
    }

    public List<String> notes() {
        return scanned.notes();
    }

    /** Reads all files to compute their digest, and stores nothing. */
    public Content computeContent() throws IOException {
        ContentId id = new ContentId();
        id.add(scanned.content()::read, 0, scanned.content().sizeBytes());
        return describeContent(id.finish());
    }

    /** Lets {@link #store} compute the {@link #fingerprint()} from the bytes that it reads anyway. */
    public void startFingerprint() throws IOException {
        for (ManifestReader entries = scanned.entries(); entries.hasNext(); ) {
            ManifestEntry entry = entries.next();
            fingerprint.add(Unpooled.wrappedBuffer(new FieldWriter()
                    .text(entry.kind().name())
                    .text(file.isEmpty() ? entry.path() : "")
                    .number(entry.path().isEmpty() ? 0 : entry.mode())
                    .number(entry.sizeBytes())
                    .text(entry.target())
                    .text(entry.owner())
                    .text(entry.group())
                    .toBytes()));
        }
        fingerprintOffset = scanned.header().manifestBytes();
    }

    /** Returns a digest of the content that ignores modification times and, for a single file, its name. Call once. */
    public String fingerprint() throws IOException {
        if (fingerprintOffset < 0) {
            startFingerprint();
        }
        fingerprint.add(
                scanned.content()::read, fingerprintOffset, scanned.content().sizeBytes());
        return fingerprint.finish().substring(0, FINGERPRINT_DIGITS);
    }

    /** Adds a chunk to the fingerprint on another thread, if the chunk contains the next bytes to be hashed. */
    private CompletableFuture<Void> addToFingerprint(long position, ByteBuf chunk) {
        long alreadyHashedBytes = fingerprintOffset - position;
        if (alreadyHashedBytes < 0 || alreadyHashedBytes >= chunk.readableBytes()) {
            return CompletableFuture.completedFuture(null);
        }
        ByteBuf rest = chunk.slice((int) alreadyHashedBytes, chunk.readableBytes() - (int) alreadyHashedBytes);
        fingerprintOffset += rest.readableBytes();
        return CompletableFuture.runAsync(() -> fingerprint.add(rest), Callbacks.POOL);
    }

    private Content describeContent(String digest) {
        return new Content(
                scanned.header().version(),
                digest,
                scanned.content().sizeBytes(),
                scanned.header().withOwners(),
                file,
                sharedPaths);
    }

    /**
     * Stores the content as a version of {@code name}, unless an intact copy exists. Afterwards, the scanned files are
     * no longer needed.
     */
    public Content store(ReceivedDirectories directories, Path receiveDirectory, String name, NodeId self)
            throws IOException {
        DeployedVersions deployed = new DeployedVersions(directories, receiveDirectory, name);
        VersionId id = new VersionId(scanned.header().version(), "");
        if (deployed.hasUnmodifiedCopy(id)) {
            Optional<StoredVersion> storedVersion = StoredImages.isRepositoryName(name)
                    ? directories.versions(receiveDirectory, name).findAndReserve(id)
                    : Optional.empty();
            if (storedVersion.isPresent() && isIntactCopy(storedVersion.get())) {
                return describeContent(storedVersion.get().metadata().content());
            }
            Content content = computeContent();
            deployed.protectFromEviction(content);
            if (deployed.inspect(content, true, false).presence() == Inspection.Presence.INTACT) {
                return content;
            }
        }
        long bytes = scanned.content().sizeBytes();
        TransferHeader header = new TransferHeader(
                new TransferId(self.name(), self.incarnation(), 0),
                self,
                ReceivedDirectories.supplyName(name, id),
                bytes,
                FileMetadata.UNKNOWN,
                TransferHeader.chunkBytesFor(bytes, CHUNK_BYTES),
                1,
                RecipientSet.ALL,
                new TransferKind.Supply(scanned.header()));
        AtomicFile.at(receiveDirectory).createDirectories();
        return describeContent(
                copy(directories, receiveDirectory.toAbsolutePath().normalize(), header));
    }

    /** Whether a version is an intact copy of this source, an OCI image. Hard-linked blobs match without being read. */
    private boolean isIntactCopy(StoredVersion version) {
        try {
            for (ManifestReader entries = scanned.entries(); entries.hasNext(); ) {
                ManifestEntry entry = entries.next();
                if (entry.kind() == ManifestEntry.Kind.FILE
                        && Files.mismatch(originalPath.orElseThrow().resolve(entry.path()), version.sentLocation(entry))
                                >= 0) {
                    return false;
                }
            }
            byte[] manifest = Files.readAllBytes(Versions.manifestIn(version.directory()));
            return version.modification().isEmpty()
                    && Sha256.prefixedHex(manifest)
                            .equals(Sha256.PREFIX + scanned.header().version());
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Copies the source into a version, and returns the content ID. The temporary files are named like partial copies, so that they are
     * cleaned up after a crash. The file lock keeps them from being cleaned up while they are in use.
     */
    private String copy(ReceivedDirectories directories, Path directory, TransferHeader header) throws IOException {
        AtomicReference<String> digest = new AtomicReference<>("");
        ReceivedDirectories withDigestListener = directories.withActivationListener(new Activation.Listener() {
            @Override
            public void activating(Activation activation) {
                throw new IllegalStateException("a stored copy is not activated");
            }

            @Override
            public void storing(VersionId version) {
                digest.set(version.content());
            }
        });
        Path target = directory.resolve(header.fileName());
        withDigestListener.checkReceivable(target, header);
        String stem = "." + header.fileName() + "."
                + Digests.fileNameToken(UUID.randomUUID().toString());
        Path part = directory.resolve(stem + ".part");
        try (SpaceClaim claim = directories.budget().claim(part, directories.describe(header));
                LockedFile locked = LockedFile.open(part, FileOpener.SYSTEM).orElseThrow()) {
            FileChannel stream = locked.channel();
            DirectoryCopy copy =
                    withDigestListener.receive(target, header, directory.resolve(stem + ".tree"), stream, new BitSet());
            try {
                write(header, copy, claim);
                copy.extendToFullLength();
                copy.commit(_ -> {});
            } finally {
                copy.remove();
                copy.close();
            }
        } finally {
            Files.deleteIfExists(part);
        }
        return Objects.requireNonNull(digest.get());
    }

    /** Writes the chunks of the manifest first, and then the other chunks that cannot be reused. */
    private void write(TransferHeader header, DirectoryCopy copy, SpaceClaim claim) throws IOException {
        int manifestChunks = (int) ((scanned.header().manifestBytes() - 1) / header.chunkBytes()) + 1;
        BitSet chunks = new BitSet();
        chunks.set(0, manifestChunks);
        write(header, copy, claim, chunks, false);
        chunks.flip(0, header.chunkCount());
        // Only images reuse files that are already stored, because only a blob can be verified by its digest.
        if (StoredImages.isRepositoryName(
                header.fileName().substring(0, header.fileName().lastIndexOf('@')))) {
            chunks.andNot(copy.reuseStoredFiles(claim::resize));
        }
        long holeBytes =
                AllocatedSizes.holesKeptIn(claim.directory(), scanned.content().holeBytes());
        claim.resize(Math.min(chunks.stream().mapToLong(header::chunkLength).sum(), header.fileBytes() - holeBytes));
        write(header, copy, claim, chunks, holeBytes > 0);
    }

    private void write(TransferHeader header, DirectoryCopy copy, SpaceClaim claim, BitSet chunks, boolean keepsHoles)
            throws IOException {
        ByteBuf chunk = BufferPools.FILES.directBuffer(header.chunkBytes());
        try {
            for (int index = chunks.nextSetBit(0); index >= 0; index = chunks.nextSetBit(index + 1)) {
                scanned.content().read(header.chunkOffset(index), header.chunkLength(index), chunk.clear());
                claim.beforeWrite(keepsHoles && SparseFile.isHole(chunk) ? 0 : chunk.readableBytes());
                CompletableFuture<Void> hashed = addToFingerprint(header.chunkOffset(index), chunk);
                try {
                    copy.write(header.chunkOffset(index), chunk);
                } finally {
                    hashed.join();
                }
            }
        } finally {
            chunk.release();
        }
    }

    @Override
    public void close() throws IOException {
        scanned.content().close();
    }
}
