package dev.banyan.server.admin.upload;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.base.storage.AllocatedSizes;
import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.base.storage.NoSpaceException;
import dev.banyan.overlay.base.storage.SpaceClaim;
import dev.banyan.overlay.engine.bulk.disk.ScratchFile;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.tree.config.Durations;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The uploads of a node, within the {@link UploadLimits} and the disk budget. Blocking except where noted; thread-safe. */
public final class UploadStore implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(UploadStore.class);

    /** The maximum number of the caller's other uploads that are searched for reusable chunks. */
    private static final int PARTIAL_BASES_MAX = 2;

    /** An earlier version that the caller is allowed to read, and from which chunks are reused. */
    @FunctionalInterface
    public interface Base {
        /** Opens the version, if the node still has it. */
        Optional<SourceContent> open() throws IOException;
    }

    private final Path directory;
    private final UploadLimits limits;
    private final DiskBudget budget;
    private final LongSupplier nanoClock;

    /** By ID. Additions hold the lock of this object. */
    private final Map<String, Upload> uploads = new ConcurrentHashMap<>();

    private boolean isClosed;

    /** @param directory an existing directory, in which each upload gets an unlinked temporary file */
    public UploadStore(Path directory, UploadLimits limits, DiskBudget budget, LongSupplier nanoClock) {
        this.directory = directory;
        this.limits = limits;
        this.budget = budget;
        this.nanoClock = nanoClock;
    }

    /**
     * Resumes the caller's upload with this description, or else reserves space for a new one. Then fills in missing
     * chunks from the bases, and from the caller's other uploads with the same {@link UploadDescription#names}.
     *
     * @throws UploadException if a limit is exceeded
     */
    public Upload begin(Upload.Owner owner, UploadDescription description, List<Base> bases) {
        Upload upload = resumeOrCreate(owner, description);
        List<Base> all = new ArrayList<>(bases);
        uploads.values().stream()
                .filter(other -> !other.id().equals(upload.id())
                        && other.owner().equals(owner)
                        && other.description().purpose() == description.purpose()
                        && other.description().names().equals(description.names()))
                .map(other -> Map.entry(other.idleNanos(), other))
                .sorted(Map.Entry.comparingByKey())
                .limit(PARTIAL_BASES_MAX)
                .forEach(other -> all.add(() -> Optional.of(other.getValue().openPartial())));
        for (Base base : all) {
            if (!upload.missingChunks().isEmpty()) {
                reuse(base, upload);
            }
        }
        return upload;
    }

    private static void reuse(Base base, Upload upload) {
        try {
            Optional<SourceContent> content = base.open();
            if (content.isPresent()) {
                try {
                    ChunkReuse.copy(content.get(), upload);
                } finally {
                    content.get().close();
                }
            }
        } catch (IOException | UploadException e) {
            // The client sends what is missing, and learns then whether the upload itself has a problem.
            LOG.debug(
                    "cannot reuse an earlier version of {}",
                    upload.description().label(),
                    e);
        }
    }

    private synchronized Upload resumeOrCreate(Upload.Owner owner, UploadDescription description) {
        if (isClosed) {
            throw UploadException.unknown();
        }
        long bytes = description.index().bytesOf(description.index().dataChunks());
        if (bytes > limits.bytesMax()) {
            throw new UploadException(
                    UploadException.Reason.TOO_LARGE,
                    description.label() + " has " + bytes + " bytes of data, and the node accepts uploads of up to "
                            + limits.bytesMax() + " (" + UploadLimits.SETTING + ")");
        }
        if (description.index().bytes() / UploadLimits.SPARSE_FACTOR > limits.bytesMax()) {
            throw new UploadException(
                    UploadException.Reason.TOO_LARGE,
                    description.label() + " has " + description.index().bytes() + " bytes with its holes, more than "
                            + UploadLimits.SPARSE_FACTOR + " times " + UploadLimits.SETTING);
        }
        removeExpired();
        for (Upload earlier : uploads.values()) {
            if (earlier.owner().equals(owner) && earlier.description().equals(description)) {
                earlier.touch();
                return earlier;
            }
        }
        makeRoom(owner.grant());
        Upload upload = create(owner, description);
        uploads.put(upload.id(), upload);
        return upload;
    }

    /**
     * If the access grant or the node has its maximum number of uploads, deletes the grant's longest-idle upload.
     * Throws if the grant has none that has been idle for {@link UploadLimits#REPLACEABLE_AFTER}.
     */
    private void makeRoom(String grant) {
        List<Upload> own = uploads.values().stream()
                .filter(upload -> upload.owner().grant().equals(grant))
                .toList();
        boolean isGrantFull = own.size() >= UploadLimits.PER_GRANT_MAX;
        if (!isGrantFull && uploads.size() < UploadLimits.TOTAL_MAX) {
            return;
        }
        remove(own.stream()
                .max(Comparator.comparingLong(Upload::idleNanos))
                .filter(upload -> upload.idleNanos() >= UploadLimits.REPLACEABLE_AFTER.toNanos())
                .orElseThrow(() -> new UploadException(
                        UploadException.Reason.TOO_MANY,
                        (isGrantFull
                                        ? "the grant " + grant + " has " + UploadLimits.PER_GRANT_MAX
                                        : "the node has " + UploadLimits.TOTAL_MAX)
                                + " uploads, which is the limit; retry when one has finished, or has been idle for "
                                + Durations.format(
                                        isGrantFull ? UploadLimits.REPLACEABLE_AFTER : UploadLimits.IDLE_TIMEOUT))));
    }

    private Upload create(Upload.Owner owner, UploadDescription description) {
        String id = UUID.randomUUID().toString();
        SpaceClaim diskClaim = budget.claim(directory.resolve(id), "the upload of " + description.label());
        try {
            ChunkIndex index = description.index();
            diskClaim.resize(index.bytes()
                    - AllocatedSizes.holesKeptIn(directory, index.bytes() - index.bytesOf(index.dataChunks())));
            // Given a size, ScratchFile may use direct I/O. That suits a transfer, which reads whole chunks, but not
            // archives and deployments, which are read file by file.
            boolean isTransfer = description.purpose() == UploadDescription.Purpose.SEND;
            ScratchFile file = ScratchFile.create(
                    directory, ".upload", isTransfer ? description.index().bytes() : 0);
            return new Upload(id, owner, description, file, diskClaim, nanoClock);
        } catch (NoSpaceException e) {
            diskClaim.close();
            throw new UploadException(UploadException.Reason.NO_SPACE, String.valueOf(e.getMessage()));
        } catch (IOException e) {
            diskClaim.close();
            throw new OverlayException("the node cannot create a file for the upload: " + e, e);
        }
    }

    /**
     * Returns an upload. Does not block.
     *
     * @throws UploadException if it does not exist or belongs to another caller, with the same message for both
     */
    public Upload get(Upload.Owner owner, String id) {
        Upload upload = uploads.get(id);
        if (upload == null || !upload.owner().equals(owner) || upload.isExpired()) {
            throw UploadException.unknown();
        }
        return upload;
    }

    /**
     * Returns how many bytes of chunks a client may put into its next batch. The limit is lower while there are several
     * uploads, because they share the memory for batches. Does not block.
     */
    int nextBatchBytes() {
        return uploads.size() > 1 ? ChunkBatch.BASIC_CONTENT_BYTES : ChunkBatch.CONTENT_BYTES_MAX;
    }

    /** Deletes an upload. Readers that already have its content open can continue. Idempotent. */
    public void remove(Upload upload) {
        uploads.remove(upload.id());
        upload.discard();
    }

    /** Deletes the uploads that have been idle for too long. The node calls it periodically. */
    public void removeExpired() {
        uploads.values().stream().filter(Upload::isExpired).toList().forEach(upload -> {
            LOG.info(
                    "deleting an expired upload of the grant {}", upload.owner().grant());
            remove(upload);
        });
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        List.copyOf(uploads.values()).forEach(this::remove);
    }
}
