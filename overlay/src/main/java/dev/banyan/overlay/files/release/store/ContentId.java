package dev.banyan.overlay.files.release.store;

import dev.banyan.overlay.base.BufferPools;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.files.release.manifest.DirectoryContent;
import dev.banyan.overlay.files.release.manifest.ManifestReader;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;

/**
 * Computes the content ID of a version: the SHA-256 of its stream, which is the manifest followed by the contents of
 * all files. Each recipient computes the ID from that stream, so the ID depends neither on the chunk size nor on the
 * features of senders and relays. Given only a manifest, this class computes the manifest's digest. Blocking; not
 * thread-safe.
 */
public final class ContentId {
    private static final int BUFFER_BYTES = 256 * 1024;

    private final MessageDigest digest = Sha256.create();

    /**
     * Computes the content ID of a stored version.
     *
     * @throws dev.banyan.overlay.engine.bulk.disk.StoreException if a file's size or time differs from the manifest
     */
    public static String of(StoredVersion version, FileOpener opener) throws IOException {
        try (DirectoryContent content = version.open(opener)) {
            ContentId id = new ContentId();
            id.add(content::read, 0, content.sizeBytes());
            return id.finish();
        }
    }

    /** Appends the readable bytes; the indices of the buffer do not change. */
    public void add(ByteBuf bytes) {
        for (ByteBuffer part : bytes.nioBuffers()) {
            digest.update(part);
        }
    }

    /** Appends a range, whose end is exclusive. */
    public void add(ManifestReader.Bytes source, long from, long to) throws IOException {
        ByteBuf buffer = BufferPools.FILES.directBuffer((int) Math.min(BUFFER_BYTES, to - from));
        try {
            for (long at = from; at < to; at += BUFFER_BYTES) {
                source.read(at, (int) Math.min(BUFFER_BYTES, to - at), buffer.clear());
                add(buffer);
            }
        } finally {
            buffer.release();
        }
    }

    /** The ID in 64 hexadecimal digits. Call once. */
    public String finish() {
        return HexFormat.of().formatHex(digest.digest());
    }
}
