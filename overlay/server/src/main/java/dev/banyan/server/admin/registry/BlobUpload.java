package dev.banyan.server.admin.registry;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.base.platform.SparseOutputStream;
import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.base.storage.SpaceClaim;
import dev.banyan.server.admin.registry.RegistryException.Code;
import dev.banyan.server.admin.upload.UploadLimits;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/** The upload of one blob into a file. Thread-safe; a write is refused while another is running. Blocking. */
final class BlobUpload {
    private final StagingArea.Owner owner;
    private final Path file;
    private final LongSupplier nanoClock;
    private final MessageDigest digest = Sha256.create();
    private volatile long bytes;
    private volatile long lastActiveNanos;
    private volatile boolean hasEnded;

    /** Guarded by this object. */
    private boolean isWriting;

    /** @param file exists and is empty */
    BlobUpload(StagingArea.Owner owner, Path file, LongSupplier nanoClock) {
        this.owner = owner;
        this.file = file;
        this.nanoClock = nanoClock;
        this.lastActiveNanos = nanoClock.getAsLong();
    }

    String id() {
        return String.valueOf(file.getFileName());
    }

    StagingArea.Owner owner() {
        return owner;
    }

    Path file() {
        return file;
    }

    long bytes() {
        return bytes;
    }

    long idleNanos() {
        return nanoClock.getAsLong() - lastActiveNanos;
    }

    boolean isExpired() {
        return idleNanos() > UploadLimits.IDLE_TIMEOUT.toNanos();
    }

    /**
     * Appends a body. If the client stalls or disconnects, the bytes received are kept, so the client can resume.
     *
     * @param offset the position at which the client intends to write; if present, it must equal {@link #bytes()}
     * @throws IOException if the file cannot be written, which leaves the upload unusable
     */
    void append(OptionalLong offset, RequestBody body, UploadLimits limits, DiskBudget budget) throws IOException {
        startWriting(offset);
        try (SpaceClaim spaceClaim = budget.claim(file, "the upload");
                OutputStream out = new SparseOutputStream(FileChannel.open(file, StandardOpenOption.WRITE))) {
            requireWithinSizeLimit(limits, body.length().orElse(0));
            spaceClaim.resize(body.length().orElse(0));
            for (Optional<byte[]> part = body.next(); part.isPresent(); part = body.next()) {
                requireOpen();
                requireWithinSizeLimit(limits, part.get().length);
                spaceClaim.beforeWrite(part.get().length);
                out.write(part.get());
                recordWrite(part.get());
            }
        } finally {
            stopWriting();
        }
    }

    private synchronized void startWriting(OptionalLong offset) {
        requireOpenAndNotWriting();
        if (offset.orElse(bytes) != bytes) {
            throw Code.BLOB_UPLOAD_INVALID.because(
                    "the chunk starts at " + offset.orElseThrow() + ", but the upload continues at " + bytes);
        }
        isWriting = true;
        lastActiveNanos = nanoClock.getAsLong();
    }

    private synchronized void recordWrite(byte[] part) {
        digest.update(part);
        bytes += part.length;
        lastActiveNanos = nanoClock.getAsLong();
    }

    private synchronized void stopWriting() {
        isWriting = false;
    }

    private void requireWithinSizeLimit(UploadLimits limits, long moreBytes) {
        if (moreBytes > limits.bytesMax() - bytes) {
            throw Code.SIZE_INVALID.because(
                    "the node accepts blobs of up to " + limits.bytesMax() + " bytes (" + UploadLimits.SETTING + ")");
        }
    }

    private void requireOpenAndNotWriting() {
        requireOpen();
        if (isWriting) {
            throw Code.BLOB_UPLOAD_INVALID.because(
                    "another request is writing to this upload; send the chunks one at a time");
        }
    }

    private void requireOpen() {
        if (hasEnded) {
            throw unknownUpload();
        }
    }

    static RegistryException unknownUpload() {
        return Code.BLOB_UPLOAD_UNKNOWN.because("the upload is unknown or has ended; start it again");
    }

    /** Ends the upload, and returns the digest of its file. */
    synchronized String complete() {
        requireOpenAndNotWriting();
        hasEnded = true;
        return Sha256.formatDigest(digest.digest());
    }

    /** Refuses all further writes, also those of a request in progress. */
    void abort() {
        hasEnded = true;
    }
}
