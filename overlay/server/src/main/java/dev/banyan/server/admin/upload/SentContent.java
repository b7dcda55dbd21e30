package dev.banyan.server.admin.upload;

import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.server.access.Caller;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;

/**
 * Remembers which grant (a remote client's permissions) has sent which content, so that a grant limited to some members
 * reuses chunks only from its own content. A client could otherwise infer other content from the chunks that the node
 * reports as missing. Checking that the grant covers the earlier version's recipients is not possible, because the node
 * does not record them. Thread-safe.
 */
final class SentContent {
    /** Beyond this many, the oldest entry is evicted, and its content's next version is uploaded in full. */
    private static final int ENTRIES_MAX = 1000;

    private record Entry(String grantId, String digest) {}

    private final Set<Entry> entries = BoundedMap.newSet(ENTRIES_MAX);

    synchronized void add(Caller caller, ChunkIndex content) {
        entries.add(new Entry(caller.grant().id(), content.digest()));
    }

    private synchronized boolean contains(Entry entry) {
        return entries.contains(entry);
    }

    /** Opens an earlier version if the caller's grant covers all members or has sent it; otherwise empty. Blocks. */
    Optional<SourceContent> openFor(Caller caller, UploadStore.Base base) throws IOException {
        Optional<SourceContent> content = base.open();
        if (content.isEmpty() || caller.grantSelector().isEmpty()) {
            return content;
        }
        boolean isOwn = false;
        try {
            isOwn = contains(
                    new Entry(caller.grant().id(), ChunkIndex.of(content.get()).digest()));
            return isOwn ? content : Optional.empty();
        } finally {
            if (!isOwn) {
                content.get().close();
            }
        }
    }
}
