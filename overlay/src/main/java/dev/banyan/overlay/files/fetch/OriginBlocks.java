package dev.banyan.overlay.files.fetch;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.engine.bulk.disk.Digests;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.files.fetch.origin.OriginClient;
import dev.banyan.overlay.files.fetch.origin.OriginException;
import dev.banyan.overlay.files.fetch.origin.core.Representation;
import io.netty.buffer.Unpooled;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.ClosedChannelException;
import java.security.MessageDigest;
import org.jspecify.annotations.Nullable;

/**
 * A {@link BlockSource} that reads one sequential stream: the origin's response, or {@link Segments}. It requests a
 * range only if a strong validator, or a digest that the client verifies, would reveal changed content. Otherwise it
 * reads from the start and skips bytes.
 */
final class OriginBlocks implements BlockSource {
    private static final int BLOCK_BYTES_MIN = 64 * 1024;
    private static final int BLOCK_BYTES_MAX = 1024 * 1024;
    /** Larger content gets larger blocks, so that {@link DeliveredBlocks} holds few digests. */
    private static final int TARGET_BLOCK_COUNT = 16_384;

    private final FetchResult result;
    private final MessageDigest contentDigest = Sha256.create();
    private volatile @Nullable InputStream body;
    private volatile boolean closed;
    /** The offset of the next byte of {@link #body}. */
    private long bodyPosition;

    private boolean verifiesDigest;

    OriginBlocks(FetchResult result) {
        this.result = result;
    }

    @Override
    public int blockBytes() {
        return (int) Math.max(
                BLOCK_BYTES_MIN, Math.min(BLOCK_BYTES_MAX, Long.highestOneBit(result.bytes() / TARGET_BLOCK_COUNT)));
    }

    private Representation representation() {
        return result.originContent().representation();
    }

    private boolean isIdentifiedByValidator() {
        return representation().identity().isPresent()
                && representation().digest().isEmpty();
    }

    @Override
    public @Nullable BlockIdentity read(long position, int length, byte[] into, int offset) throws IOException {
        InputStream in = body;
        if (in == null || position < bodyPosition) {
            boolean isVerifiedByClient = representation().digest().isPresent() && result.clientVerifiesDigest();
            in = open(isIdentifiedByValidator() || isVerifiedByClient ? position : 0);
        }
        while (bodyPosition < position) {
            readFully(in, into, offset, (int) Math.min(length, position - bodyPosition));
        }
        readFully(in, into, offset, length);
        if (bodyPosition == result.bytes() && verifiesDigest) {
            try {
                Digests.requireMatchesKey(representation().digest().orElseThrow(), contentDigest);
            } catch (StoreException e) {
                result.reportDigestMismatch();
                throw e;
            }
        }
        return isIdentifiedByValidator()
                ? null
                : new BlockIdentity(Digests.ofChunk(Unpooled.wrappedBuffer(into, offset, length)), in);
    }

    private InputStream open(long offset) throws IOException {
        closeBody();
        InputStream in = result.openSegmentsOrOrigin(offset);
        body = in;
        bodyPosition = offset;
        contentDigest.reset();
        verifiesDigest = offset == 0 && representation().digest().isPresent();
        if (closed) {
            closeBody();
            throw new ClosedChannelException();
        }
        return in;
    }

    private void readFully(InputStream in, byte[] into, int offset, int length) throws IOException {
        int count = in.readNBytes(into, offset, length);
        if (count < length) {
            throw OriginException.disconnected(
                    result.originContent().request().url(),
                    new EOFException(
                            "the response ended after " + (bodyPosition + count) + " of " + result.bytes() + " bytes"));
        }
        if (verifiesDigest) {
            contentDigest.update(into, offset, length);
        }
        bodyPosition += length;
    }

    private void closeBody() {
        InputStream in = body;
        if (in != null) {
            OriginClient.close(in);
        }
    }

    @Override
    public void close() {
        closed = true;
        closeBody();
    }
}
