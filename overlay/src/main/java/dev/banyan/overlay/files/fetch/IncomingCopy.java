package dev.banyan.overlay.files.fetch;

import dev.banyan.overlay.FetchedContent.From;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.engine.bulk.ContentSink;
import dev.banyan.overlay.engine.bulk.disk.Digests;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.disk.VerifiedFile;
import dev.banyan.overlay.files.fetch.cache.ContentCache;
import dev.banyan.overlay.files.fetch.core.Fallback;
import dev.banyan.overlay.files.fetch.core.FetchCore;
import dev.banyan.overlay.files.fetch.core.FetchEffect;
import dev.banyan.overlay.files.fetch.origin.Retries;
import dev.banyan.overlay.files.fetch.origin.core.CacheKeys;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedChannelException;
import java.security.MessageDigest;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Content that transfers are still writing into the cache. It can be read while it grows. Thread-safe. */
final class IncomingCopy implements ContentSink, SharedCopy {

    /** An event of this copy, which {@link Fetches} applies to the {@link FetchCore} on the group's event loop. */
    interface CoreInput {
        List<FetchEffect> on(FetchCore core, long nowNanos);
    }

    private final ContentCache cache;
    private final String key;
    private final long bytes;
    private final BiConsumer<IncomingCopy, CoreInput> submitInput;
    /** One retry budget for all of this node's downloads of the content, even if another member held the lease in between. */
    private final Retries retries = Retries.forNode();

    private volatile From from = From.UNDECIDED;
    private @Nullable VerifiedFile file;
    private long readableBytes;
    private boolean complete;
    private boolean isWriteFinished;
    private @Nullable Failure failure;
    private int readers;

    IncomingCopy(ContentCache cache, String key, long bytes, BiConsumer<IncomingCopy, CoreInput> submitInput) {
        this.cache = cache;
        this.key = key;
        this.bytes = bytes;
        this.submitInput = submitInput;
    }

    String key() {
        return key;
    }

    Retries retries() {
        return retries;
    }

    void setFrom(From source) {
        from = source;
    }

    /** A new transfer may have fewer readable bytes than the previous one had. Readers that are further ahead then wait. */
    @Override
    public synchronized void onReadable(VerifiedFile source, long count) {
        if (count > 0) {
            retries.recordProgress(count, System.nanoTime());
        }
        if (!complete) {
            readableBytes = source.equals(file) ? Math.max(readableBytes, count) : count;
            file = source;
            notifyAll();
        }
    }

    @Override
    public void onComplete(VerifiedFile source, boolean digestChecked) throws StoreException {
        String keyWithoutPrefix = key.startsWith(CacheKeys.UNSIZED_PREFIX) && bytes > 0
                ? key.substring(key.indexOf(' ') + 1)
                : CacheKeys.withoutImage(key);
        if (!digestChecked && keyWithoutPrefix.startsWith(Digests.KEY_PREFIX)) {
            requireDigest(source, keyWithoutPrefix);
        }
        cache.storeDigests(key, source);
        synchronized (this) {
            file = source;
            complete = true;
            notifyAll();
        }
        submitInput.accept(this, (core, _) -> core.onContentVerified(key));
    }

    /** Verifies the whole content against its digest. Chunk digests prove only that it equals the sender's copy, which may be damaged. */
    private void requireDigest(VerifiedFile source, String digest) throws StoreException {
        MessageDigest contentDigest = Sha256.create();
        source.forEachChunk(contentDigest::update);
        try {
            Digests.requireMatchesKey(digest, contentDigest);
        } catch (StoreException e) {
            String reason = "another member sent a damaged copy: " + e.getMessage();
            submitInput.accept(this, (core, now) -> core.onWrongContent(now, key, reason));
            throw e;
        }
    }

    /** Records that the file has been renamed into the cache (committed), or never will be. */
    synchronized void markWriteFinished() {
        isWriteFinished = true;
        notifyAll();
    }

    /** Fails current and later readers. Readers of complete content continue while its file is readable. */
    synchronized void fail(Failure reason) {
        failure = failure == null ? reason : failure;
        notifyAll();
    }

    synchronized boolean isComplete() {
        return complete;
    }

    /** Whether the content is still being written or read. */
    synchronized boolean isInUse() {
        return readers > 0 || (!isWriteFinished && failure == null);
    }

    /** Waits until the content has been renamed into the cache. The file is synced first, which can be slow. */
    void awaitCommit() throws IOException {
        try (Cursor cursor = open()) {
            cursor.await(bytes);
        }
        if (cache.find(key).isPresent()) {
            return;
        }
        Failure cause;
        synchronized (this) {
            while (!isWriteFinished && failure == null) {
                awaitChange();
            }
            cause = failure;
        }
        if (cache.find(key).isEmpty()) {
            reportDamage();
            throw new Failure("the cached copy is missing", Fallback.REJOIN, cause);
        }
    }

    private void reportDamage() {
        submitInput.accept(this, (core, _) -> core.onDamaged(key));
    }

    /** The caller must hold this object's lock. */
    @SuppressWarnings("WaitNotInLoop") // Each caller loops over its own condition.
    private void awaitChange() throws InterruptedIOException {
        try {
            wait();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public synchronized long available() {
        VerifiedFile source = file;
        if (complete || source == null) {
            return complete ? bytes : 0;
        }
        return Math.min(readableBytes, Math.max(0, source.chunkCount() - 1L) * source.chunkBytes());
    }

    @Override
    public From from() {
        return from;
    }

    @Override
    public synchronized Cursor open() {
        readers++;
        return new Reader();
    }

    private final class Reader implements Cursor {
        /** The transfer's file on which a read has failed, usually because the transfer has ended. It is not tried again. */
        private @Nullable VerifiedFile unreadableFile;
        /** Reads the committed file, once the content is complete and its transfer has ended. */
        private volatile @Nullable Cursor committedCursor;

        private volatile boolean closed;

        @Override
        public VerifiedFile await(long end) throws IOException {
            Cursor committed = committedCursor;
            if (committed == null) {
                VerifiedFile growing = awaitTransferFile(end);
                if (growing != null) {
                    return growing;
                }
                awaitCommit();
                committed = new CachedCopy(cache, key, bytes, IncomingCopy.this::reportDamage).open();
                committedCursor = committed;
            }
            if (closed) {
                committed.close();
            }
            return committed.await(end);
        }

        /** Waits until the transfer's file has the bytes before {@code end}. Returns null if the committed file must be read instead. */
        private @Nullable VerifiedFile awaitTransferFile(long end) throws IOException {
            synchronized (IncomingCopy.this) {
                while (!closed) {
                    boolean isReadable = file != null && !file.equals(unreadableFile);
                    if (complete) {
                        return isReadable ? file : null;
                    }
                    if (failure != null) {
                        throw failure;
                    }
                    if (isReadable && available() >= end && end < bytes) {
                        return file;
                    }
                    awaitChange();
                }
                throw new ClosedChannelException();
            }
        }

        @Override
        public void failed(VerifiedFile source, StoreException cause) throws Failure {
            Cursor committed = committedCursor;
            if (committed != null) {
                committed.failed(source, cause);
            } else if (cause.kind() == StoreException.Kind.SOURCE_CHANGED && !isComplete()) {
                reportDamage();
                throw new Failure(String.valueOf(cause.getMessage()), Fallback.REJOIN, cause);
            } else {
                // If complete content is damaged, reading the committed file detects the damage and evicts the file.
                unreadableFile = source;
            }
        }

        @Override
        public void close() {
            synchronized (IncomingCopy.this) {
                readers -= closed ? 0 : 1;
                closed = true;
                IncomingCopy.this.notifyAll();
            }
            Cursor committed = committedCursor;
            if (committed != null) {
                committed.close();
            }
        }
    }
}
