package dev.banyan.overlay.engine.bulk.disk;

import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Optional;

/**
 * Stores the versions of received directories. The <em>current</em> version of a directory is the one that is visible
 * at its target. The methods block, and may be called on any thread.
 */
public interface DirectoryStore {
    /** Fails if the directory cannot have this name, or if this node cannot unpack it. */
    void checkReceivable(Path target, TransferHeader header) throws StoreException;

    /**
     * Opens the stored copy of the incoming version, if there is one. Calling {@link SourceContent#keepAsReceived} on the result
     * makes that version current.
     */
    Optional<SourceContent> openIncomingVersion(Path target, TransferHeader header);

    /**
     * Returns the path of the directory to which the incoming version belongs. This is normally the target. The target
     * of a supply is named {@code NAME@VERSION}, and this method returns the path without the suffix.
     */
    default Path unversionedPath(Path target, TransferHeader header) {
        return target;
    }

    /** Returns the name of the content for use in messages to users. */
    default String describe(TransferHeader header) {
        return header.fileName();
    }

    /** Opens the current version, if there is one, as its manifest followed by the file contents. */
    Optional<SourceContent> openCurrentVersion(Path target) throws IOException;

    /**
     * Starts or resumes the reception of a directory.
     *
     * @param unpackDirectory a private directory for the unpacked files; need not exist
     * @param earlyChunks a file that buffers the chunks that arrive before the manifest; the caller closes it
     * @param claimedChunks the chunks that an earlier attempt has recorded as written; they have not been verified yet
     */
    DirectoryCopy receive(
            Path target, TransferHeader header, Path unpackDirectory, FileChannel earlyChunks, BitSet claimedChunks)
            throws IOException;
}
