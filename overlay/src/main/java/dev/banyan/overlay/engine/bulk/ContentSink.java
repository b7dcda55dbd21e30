package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.disk.VerifiedFile;

/**
 * Receives the content of a transfer as it arrives at this node. For a download, the sink passes it to the node's
 * clients and cache. Called on any thread.
 */
public interface ContentSink {
    /** For transfers whose content no client reads. */
    ContentSink NONE = new ContentSink() {
        @Override
        public void onReadable(VerifiedFile file, long bytes) {}

        @Override
        public void onComplete(VerifiedFile file, boolean digestChecked) {}
    };

    /**
     * Called when more of the content can be read. Must not block.
     *
     * @param file the content; reads fail once the transfer has ended
     * @param bytes the length of the readable prefix, which ends at a chunk boundary or at the end of the content
     */
    void onReadable(VerifiedFile file, long bytes);

    /** Called when more chunks have arrived, even if the readable prefix has not grown. Must not block. */
    default void onProgress() {}

    /**
     * Called when all chunks have arrived. The caller commits the file only after this method returns. May block.
     *
     * @param digestChecked whether the caller has already verified the digest of the whole content. This matters only
     *     if the cache uses that digest as the content's key
     * @throws StoreException if the content must not be cached
     */
    void onComplete(VerifiedFile file, boolean digestChecked) throws StoreException;
}
