package dev.banyan.overlay.files.patch;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.engine.bulk.disk.SourceFile;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;

/**
 * An earlier version of some content, to which a patch can be applied to restore the new version.
 *
 * @param id its cache key or its {@link #fingerprint}
 * @param hasSameName whether it was found at the new version's own path; false for sent copies and cache entries
 */
record Base(String id, boolean hasSameName, Opener opener) {
    private static final int SAMPLE_COUNT = 16;
    private static final int SAMPLE_BYTES = 4096;
    private static final int FINGERPRINT_HEX_DIGITS = 32;

    /** Opens the content, which the caller closes. Blocks. */
    @FunctionalInterface
    interface Opener {
        SourceContent open() throws IOException;
    }

    /** Returns an opener that does not verify the file; the content that a patch restores is verified instead. */
    static Opener fileOpener(Path path) {
        return () -> SourceFile.open(path, FileOpener.SYSTEM);
    }

    /**
     * Identifies content by its length and a few samples, in constant time. Blocks.
     * Different versions can have the same fingerprint. If a patch is therefore applied to the wrong base, the only
     * cost is that the wrongly restored chunks are transferred.
     */
    static String fingerprint(SourceContent content) throws StoreException {
        int length = (int) Math.min(SAMPLE_BYTES, content.sizeBytes());
        byte[] samples = new byte[SAMPLE_COUNT * length];
        ByteBuf into = Unpooled.wrappedBuffer(samples).clear();
        for (int sample = 0; sample < SAMPLE_COUNT && length > 0; sample++) {
            content.read((content.sizeBytes() - length) * sample / (SAMPLE_COUNT - 1), length, into);
        }
        return content.sizeBytes() + "-"
                + Sha256.prefixedHex(samples).substring(Sha256.PREFIX.length()).substring(0, FINGERPRINT_HEX_DIGITS);
    }
}
