package dev.banyan.overlay.bulk.disk;

import dev.banyan.overlay.bulk.transfer.TransferHeader;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Optional;

/** What {@link IncomingFile} needs to know of directories, whose form others define. Blocking; any thread. */
public interface DirectoryStore {
    /** Takes no directory. */
    DirectoryStore NONE = new DirectoryStore() {
        @Override
        public void require(Path target, TransferHeader header) throws StoreException {
            throw new StoreException(
                    StoreException.Kind.NAME_REFUSED, "cannot receive " + target + ": it is a directory");
        }

        @Override
        public Optional<SourceContent> standing(Path target, TransferHeader header) {
            return Optional.empty();
        }

        @Override
        public Optional<SourceContent> former(Path target) {
            return Optional.empty();
        }

        @Override
        public DirectoryCopy receive(Path target, TransferHeader header, Path tree, FileChannel stream, BitSet there)
                throws IOException {
            throw new IOException("it is a directory");
        }
    };

    /**
     * Refuses a name that a directory cannot have there, and what this node cannot unpack.
     *
     * @param target where it is to appear
     */
    void require(Path target, TransferHeader header) throws StoreException;

    /** What is there of this version of the directory, if anything is. Becomes the present version when it is kept. */
    Optional<SourceContent> standing(Path target, TransferHeader header);

    /** The version that has the name now, as the stream it came in; empty if none has it. */
    Optional<SourceContent> former(Path target) throws IOException;

    /** The failure to report when a directory does not fit; may add what takes the space. */
    default StoreException diskFull(Path target, long neededBytes, StoreException failure) {
        return failure;
    }

    /**
     * Takes a directory, or goes on with one.
     *
     * @param tree directory that is nobody else's, for what can be placed; need not exist
     * @param stream for what cannot; stays with the caller
     * @param there chunks that were written before, it is said
     */
    DirectoryCopy receive(Path target, TransferHeader header, Path tree, FileChannel stream, BitSet there)
            throws IOException;
}
