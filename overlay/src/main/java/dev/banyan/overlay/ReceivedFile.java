package dev.banyan.overlay;

import java.nio.file.Path;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.IOResult;
import org.apache.pekko.stream.javadsl.FileIO;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * A received file or directory.
 *
 * @param transfer the ID of the transfer
 * @param source the name of the node that sent it
 * @param path its location; the content is complete, verified and synced to disk. For a directory, this is a symbolic
 *     link to the current version; use {@link Path#toRealPath} for a path that stays on this version
 * @param bytes its size in bytes; for a directory, this includes the manifest
 * @param isDirectory whether it is a directory
 */
public record ReceivedFile(String transfer, String source, Path path, long bytes, boolean isDirectory) {
    /** Creates a received file that is not a directory. */
    public ReceivedFile(String transfer, String source, Path path, long bytes) {
        this(transfer, source, path, bytes, false);
    }

    /**
     * Returns a Pekko source that reads the verified file from {@link #path} on each materialization. The source fails
     * if the file has been deleted or is a directory. After a later transfer replaces the file, the source reads the
     * new one.
     */
    public Source<ByteString, CompletionStage<IOResult>> content() {
        return FileIO.fromPath(path);
    }
}
