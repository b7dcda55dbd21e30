package dev.banyan.overlay.topic.store;

import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;

/** Gives the application {@link ReplayCursor}s for resuming a subscription, if its options request them. */
final class CursorIssuer {

    /**
     * The cursor is renewed at once when live messages from this many publishers are newer than the cursor. The
     * application must store a message number for each such publisher, and has room for only a few.
     */
    private static final int UNCOVERED_MAX = 16;

    private final StoreContext context;
    private final ReadPosition position;
    private final ReplayRequest request;

    /** The streams with live messages since the stores last listed their streams, up to {@link #UNCOVERED_MAX}. */
    private final Set<MergedStream> uncovered = new HashSet<>();

    /** The digest of the stores of the resumed cursor, updated by each pass; empty if no cursor was resumed. */
    private OptionalInt coveredStoresDigest;

    private long issuedStamp;

    CursorIssuer(StoreContext context, ReadPosition position, ReplayRequest request) {
        this.context = context;
        this.position = position;
        this.request = request;
        this.coveredStoresDigest = request.cursor().filter(_ -> position.skipUpToStamp > 0).stream()
                .mapToInt(ReplayCursor::stores)
                .findFirst();
        this.issuedStamp = position.skipUpToStamp;
    }

    boolean isResumed() {
        return coveredStoresDigest.isPresent();
    }

    /** Notes a live message, and returns whether the stores should list their streams now, which renews the cursor. */
    boolean noteLiveMessage(MergedStream stream) {
        return request.options().tracksCursor()
                && uncovered.size() < UNCOVERED_MAX
                && uncovered.add(stream)
                && uncovered.size() == UNCOVERED_MAX;
    }

    void issueCursorUpTo(long stamp) {
        if (request.options().tracksCursor() && stamp > issuedStamp) {
            List<KnownStore> stores = context.awaitedStores(position.key);
            int digest = ReplayCursor.digestOf(stores);
            if (stores.stream().allMatch(KnownStore::hasStoreLog) && coveredStoresDigest.orElse(digest) == digest) {
                issuedStamp = stamp;
                request.listener().cursorMoved(new ReplayCursor(stamp, digest, position.sinceMicros).encode());
            }
        }
    }

    /**
     * Call at the end of each pass. Returns false if a cursor was resumed and the set of awaited stores has changed, in
     * which case resuming might have skipped messages.
     */
    boolean finishPass() {
        uncovered.clear();
        int digest = ReplayCursor.digestOf(context.awaitedStores(position.key));
        if (coveredStoresDigest.orElse(digest) == digest) {
            return true;
        }
        coveredStoresDigest = OptionalInt.of(digest);
        return false;
    }
}
