package dev.banyan.overlay.bulk.disk;

import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A directory that comes in as one stream. Until it appears it is in a directory of its own beside the file that takes what cannot be placed yet.
 */
public interface DirectoryCopy extends CopyContent {
    /** What is to be done before a directory gets its name. */
    @FunctionalInterface
    interface BeforeName {
        /** Called before the commit with the current location of the directory. */
        void about(Path top) throws IOException;
    }

    /**
     * The complete directory is made durable and appears under its name at once. Reading goes on to work.
     *
     * @param beforeName is told right before it appears. Who is killed earlier goes on with what was placed; from then on it is not there any more
     */
    void appear(BeforeName beforeName) throws IOException;

    /** The space that its files and subdirectories need beyond their contents, in bytes; 0 until the manifest has been written. */
    default long entryBytes() {
        return 0;
    }

    /** Whether {@link #adoptFiles} may find anything, so that the transfer should wait for it. */
    default boolean adoptsFiles() {
        return false;
    }

    /** Completes on any thread when the manifest has been written, whether or not it is valid. */
    default CompletionStage<?> manifestKnown() {
        return CompletableFuture.completedStage(true);
    }

    /**
     * Fills files from content that the node has stored elsewhere. Call once, after {@link #manifestKnown}.
     *
     * @param room is called with a number of bytes before they are copied; if it fails, they are not
     * @return the chunks that may now be complete, which the caller must verify
     */
    default BitSet adoptFiles(Room room) throws IOException {
        return new BitSet();
    }

    /** Claims disk space. */
    @FunctionalInterface
    interface Room {
        /** Sets the number of bytes that remain to be written. */
        void require(long bytes) throws IOException;
    }

    /** Removes what was placed, before it has appeared. */
    void remove() throws IOException;

    /** Releases what is open. Repeated calls do nothing. */
    void close() throws IOException;
}
