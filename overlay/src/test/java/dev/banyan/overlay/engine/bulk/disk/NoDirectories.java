package dev.banyan.overlay.engine.bulk.disk;

import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Optional;

/** A store that refuses every directory, for tests that receive only files. */
public final class NoDirectories implements DirectoryStore {
    @Override
    public void checkReceivable(Path target, TransferHeader header) throws StoreException {
        throw new StoreException(StoreException.Kind.NAME_REFUSED, "cannot receive " + target + ": it is a directory");
    }

    @Override
    public Optional<SourceContent> openIncomingVersion(Path target, TransferHeader header) {
        return Optional.empty();
    }

    @Override
    public Optional<SourceContent> openCurrentVersion(Path target) {
        return Optional.empty();
    }

    @Override
    public DirectoryCopy receive(
            Path target, TransferHeader header, Path unpackDirectory, FileChannel earlyChunks, BitSet claimedChunks)
            throws IOException {
        throw new IOException("it is a directory");
    }
}
