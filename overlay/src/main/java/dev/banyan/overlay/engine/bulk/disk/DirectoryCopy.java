package dev.banyan.overlay.engine.bulk.disk;

import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A directory that is received as one stream of chunks: its manifest (the list of its entries), followed by the file contents. The
 * stream is unpacked into a private directory, which the commit makes visible. The private directory is next to the transfer's
 * temporary file, which buffers the chunks that cannot be unpacked yet.
 */
public interface DirectoryCopy extends IncomingContent {
    @FunctionalInterface
    interface CommitCallback {
        /** Called before the commit with the current location of the directory. */
        void beforeCommit(Path directory) throws IOException;
    }

    /**
     * Makes the complete directory durable and commits it atomically. Its content can still be read through this object
     * afterwards.
     *
     * @param callback called just before the commit, so that the caller can delete the transfer's state file.
     *     Otherwise the committed transfer would be resumed after a crash
     */
    void commit(CommitCallback callback) throws IOException;

    /**
     * Whether {@link #reuseStoredFiles} may find reusable content. If so, the transfer should wait for that call before it
     * receives file contents.
     */
    default boolean mayReuseFiles() {
        return false;
    }

    /**
     * Returns a stage that completes, on any thread, when all chunks of the manifest have been stored with {@link
     * #write}, even if the manifest is invalid.
     */
    default CompletionStage<?> manifestKnown() {
        return CompletableFuture.completedStage(true);
    }

    /**
     * Fills the directory's files from content that the node has stored elsewhere. Call once, after {@link
     * #manifestKnown} has completed.
     *
     * @param reservation reserves disk space before bytes are copied; if the reservation fails, the bytes are not copied
     * @return the chunks that may now be complete, which the caller must verify
     */
    default BitSet reuseStoredFiles(SpaceReservation reservation) throws IOException {
        return new BitSet();
    }

    @FunctionalInterface
    interface SpaceReservation {
        /** Reserves space for the given number of bytes, in place of any earlier reservation. */
        void reserve(long bytes) throws IOException;
    }

    /** Deletes the unpacked files of a directory that has not been committed. */
    void remove() throws IOException;

    /** Closes all open files. Repeated calls do nothing. */
    void close() throws IOException;
}
