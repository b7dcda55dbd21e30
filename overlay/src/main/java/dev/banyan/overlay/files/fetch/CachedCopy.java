package dev.banyan.overlay.files.fetch;

import dev.banyan.overlay.FetchedContent.From;
import dev.banyan.overlay.base.threads.Lazy;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.disk.VerifiedFile;
import dev.banyan.overlay.files.fetch.cache.CachedFile;
import dev.banyan.overlay.files.fetch.cache.ContentCache;
import dev.banyan.overlay.files.fetch.cache.StoredBlob;
import dev.banyan.overlay.files.fetch.core.Fallback;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A {@link SharedCopy} that is complete, either in the cache or in a {@link StoredBlob}.
 *
 * @param verifiedBytes the number of leading bytes that are readable now
 * @param source supplies the value of {@link #from}
 * @param onLost runs when the content turns out to be damaged or missing
 */
record CachedCopy(Opener opener, long bytes, LongSupplier verifiedBytes, Supplier<From> source, Runnable onLost)
        implements SharedCopy {
    @FunctionalInterface
    interface Opener {
        CachedFile open() throws StoreException;
    }

    CachedCopy(ContentCache cache, String key, long bytes, Runnable onLost) {
        this(() -> cache.open(key, () -> {}), bytes, () -> bytes, () -> From.STORE, onLost);
    }

    /**
     * Returns a copy whose {@link #from} comes from {@code takeSource}. That supplier yields its value only once, so it
     * is not called until the first call of {@link #from}. Reading ahead therefore does not use up the value.
     */
    CachedCopy withSource(Supplier<From> takeSource) {
        return new CachedCopy(opener, bytes, verifiedBytes, new Lazy<>(takeSource), onLost);
    }

    /** Returns a copy that reads the blob; empty if opening the blob shows that it is damaged or missing. Blocking. */
    static Optional<CachedCopy> of(StoredBlob blob, Runnable onLost) {
        try (CachedFile file = blob.open(onLost)) {
            return Optional.of(new CachedCopy(
                    () -> blob.open(() -> {}), file.sizeBytes(), blob::hashedBytes, () -> From.STORE, onLost));
        } catch (StoreException e) {
            return Optional.empty();
        }
    }

    /** Returns the cached content, if it has the length that its digest file states. Updates its time of last use. Blocking. */
    static Optional<CachedCopy> find(ContentCache cache, String key, Runnable onLost) {
        if (cache.find(key).isEmpty()) {
            return Optional.empty();
        }
        try (CachedFile file = cache.open(key, onLost)) {
            return Optional.of(new CachedCopy(cache, key, file.sizeBytes(), onLost));
        } catch (StoreException e) {
            // The cache has evicted the entry, and logged why.
            return Optional.empty();
        }
    }

    @Override
    public long available() {
        return verifiedBytes.getAsLong();
    }

    @Override
    public From from() {
        return source.get();
    }

    @Override
    public Cursor open() {
        return new Cursor() {
            private volatile @Nullable CachedFile file;
            private volatile boolean closed;

            @Override
            public VerifiedFile await(long end) throws IOException {
                CachedFile opened = file;
                if (opened == null) {
                    try {
                        opened = opener.open();
                    } catch (StoreException e) {
                        throw reportLost(e);
                    }
                    file = opened;
                }
                if (closed) {
                    opened.close();
                    throw new ClosedChannelException();
                }
                if (opened.sizeBytes() != bytes) {
                    throw reportLost(
                            new StoreException(StoreException.Kind.SOURCE_CHANGED, "the cached copy was replaced"));
                }
                return opened.verifiedFile();
            }

            @Override
            public void failed(VerifiedFile verified, StoreException failure) throws Failure {
                CachedFile opened = file;
                if (opened == null || !opened.evictAfterFailure(failure)) {
                    throw new Failure(String.valueOf(failure.getMessage()), Fallback.NONE, failure);
                }
                throw reportLost(failure);
            }

            @Override
            public void close() {
                closed = true;
                CachedFile opened = file;
                if (opened != null) {
                    opened.close();
                }
            }
        };
    }

    private Failure reportLost(StoreException cause) {
        onLost.run();
        return new Failure(String.valueOf(cause.getMessage()), Fallback.REJOIN, cause);
    }
}
