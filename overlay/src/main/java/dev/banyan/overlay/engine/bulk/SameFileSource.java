package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.disk.IncomingFile;
import dev.banyan.overlay.engine.bulk.disk.PositionalIo;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks for the content of an incoming file among the node's stored files of the same length, whatever their names. The
 * stored files are checked against the first digest page. Unlike other {@link ChunkSource}s, this class supplies no
 * chunk itself. It marks a matching file as the previous version of the incoming file, and {@link DeltaSource} then
 * copies the chunks from that file. Used on the transfer's event loop, except where noted.
 */
final class SameFileSource implements ChunkSource {
    private static final Logger LOG = LoggerFactory.getLogger(SameFileSource.class);

    private final TransferParts parts;
    private final LocalRecovery recovery;
    private final TransferHeader header;

    /** The stored files to compare; non-empty only while the first digest page is awaited. */
    private List<Path> candidates = List.of();

    private boolean stopped;

    SameFileSource(TransferParts parts, LocalRecovery recovery) {
        this.parts = parts;
        this.recovery = recovery;
        this.header = parts.run().header();
    }

    @Override
    public boolean begin(IncomingFile copy) {
        if (stopped || recovery.hasFoundAny() || copy.filesOfSameLength().isEmpty()) {
            return false;
        }
        candidates = copy.filesOfSameLength();
        recovery.holdBack(recovery.missingChunks(0, header.chunkCount()));
        recovery.callCore((core, now) -> core.requestPagesEarly(now, 1));
        pageArrived(0);
        return true;
    }

    @Override
    public void pageArrived(int page) {
        if (stopped || candidates.isEmpty() || !parts.pages().has(0)) {
            return;
        }
        List<Path> files = candidates;
        candidates = List.of();
        Pages pages = parts.pages().snapshot();
        parts.disk()
                .runAction(
                        () -> files.stream()
                                .filter(file -> matches(file, pages))
                                .findFirst()
                                .ifPresent(parts.file().open()::reuse),
                        recovery::tryNextSource,
                        recovery::reportStoreFailure);
    }

    /**
     * Whether the file's chunks match the first and the last digest of the first page. The first chunk alone is not
     * enough, because many files begin with the same bytes. Runs on a disk thread.
     */
    private boolean matches(Path file, Pages pages) {
        ByteBuf chunk = Unpooled.buffer(header.chunkBytes());
        try (FileChannel channel = FileChannel.open(file, LinkOption.NOFOLLOW_LINKS)) {
            for (int index : new int[] {0, header.chunkCountOfPage(0) - 1}) {
                PositionalIo.readFully(channel, header.chunkOffset(index), header.chunkLength(index), chunk.clear());
                if (!pages.matchesDigest(index, chunk)) {
                    return false;
                }
            }
            return true;
        } catch (IOException e) {
            LOG.debug("cannot compare {} with {}", file, header.fileName(), e);
            return false;
        }
    }

    @Override
    public void finish(Runnable action) {
        stopped = true;
        action.run();
    }

    @Override
    public void cancel() {
        stopped = true;
    }
}
