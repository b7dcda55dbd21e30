package dev.banyan.overlay.files.fetch;

import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.engine.bulk.disk.Digests;
import dev.banyan.overlay.engine.bulk.disk.StoredName;
import dev.banyan.overlay.files.fetch.core.Fallback;
import dev.banyan.overlay.files.fetch.origin.OriginClient;
import dev.banyan.overlay.files.fetch.origin.OriginContent;
import dev.banyan.overlay.files.fetch.origin.OriginException;
import dev.banyan.overlay.files.fetch.origin.core.Representation;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The content for one download request. It is read from a {@link SharedCopy} if there is one, and otherwise in {@link Segments} or directly
 * from the origin. When a source fails, readers continue from another that provably has the same bytes.
 */
public final class FetchResult implements FetchedContent {
    private static final Logger LOG = LoggerFactory.getLogger(FetchResult.class);

    /** The largest element of a stream. Larger elements save per-element overhead, but 1 MiB grew a node's heap by 45 MB. */
    private static final int ELEMENT_BYTES_MAX = 512 * 1024;
    /** How long the response that {@link OriginClient#check} opened waits for a reader. */
    private static final Duration UNREAD_RESPONSE_TIMEOUT = Duration.ofMinutes(1);

    /** How many times a new shared copy may be requested after one has failed. */
    private static final int REJOINS_MAX = 2;

    /** Finds the content in the cache, or requests it from the group. Blocking. */
    @FunctionalInterface
    interface SharedCopyProvider {
        SharedCopy join() throws SharedCopy.Failure;

        /**
         * Returns the content in segments, for a cache that has no room for the whole; empty if segments would not help.
         *
         * @throws IOException with the reason if segments cannot be used
         */
        default Optional<Segments> segments() throws IOException {
            return Optional.empty();
        }
    }

    @FunctionalInterface
    private interface ElementReader {
        Optional<byte[]> next(ContentReader reader) throws IOException;
    }

    private final FetchWiring wiring;
    private final String name;
    private final long bytes;
    private final SharedCopyProvider copyProvider;
    /** Whether the cache key has a validator that the origin confirmed for this request, which proves that all sources are equal. */
    private final boolean hasValidator;

    private final DeliveredBlocks deliveredBlocks = new DeliveredBlocks();
    private final AtomicReference<@Nullable InputStream> unreadResponse = new AtomicReference<>();

    private volatile @Nullable SharedCopy copy;
    /** If not null, readers use these segments instead of the origin while there is no {@link #copy}. */
    private volatile @Nullable Segments segments;
    /** Overrides the result of {@link #from()}. If null, that result is the source of {@link #copy}, or the origin if there is no copy. */
    private volatile @Nullable From fromOverride;
    /** The content as the origin offered it; null if the origin must not be contacted. */
    private volatile @Nullable OriginContent content;

    private volatile Optional<String> bypassReason = Optional.empty();
    private volatile String version;
    /** Set before the client sees the version or any byte. From then on, no other content may be substituted. */
    private volatile boolean isVersionFrozen;

    private volatile boolean clientVerifiesDigest;

    private int rejoins;

    private FetchResult(
            FetchWiring wiring,
            String name,
            long bytes,
            String identity,
            @Nullable OriginContent content,
            SharedCopyProvider copyProvider) {
        this.wiring = wiring;
        this.name = name;
        this.bytes = bytes;
        this.version = Sha256.hex(identity);
        this.hasValidator = content != null && !identity.startsWith(Digests.KEY_PREFIX);
        this.content = content;
        this.copyProvider = copyProvider;
    }

    /**
     * Creates the result for the content that {@link OriginClient#check} found. Blocking.
     *
     * @param mayDownload whether the client allows a download from the origin
     * @throws IOException if the content is unavailable; a {@link NotSharedException} if the client can download it directly
     */
    static FetchResult of(
            FetchWiring wiring,
            OriginClient.ContentAndBody checked,
            boolean mayDownload,
            SharedCopyProvider copyProvider)
            throws IOException {
        OriginContent content = checked.content();
        Representation found = content.representation();
        Optional<String> restriction = found.restriction();
        if (found.length().isEmpty() || (restriction.isPresent() && !mayDownload)) {
            checked.body().ifPresent(OriginClient::close);
            throw new NotSharedException(restriction.orElseThrow());
        }
        if (content.bytes() == 0 && found.digest().isPresent()) {
            // Empty content is never read, so check its digest here.
            Digests.requireMatchesKey(found.digest().get(), Sha256.create());
        }
        FetchResult result = new FetchResult(
                wiring,
                content.request().name(),
                content.bytes(),
                identityOf(found),
                mayDownload ? content : null,
                copyProvider);
        if (restriction.isPresent()) {
            result.bypass(restriction.get());
            checked.body().ifPresent(result::holdForFirstReader);
        } else {
            result.join();
        }
        return result;
    }

    /** Creates a result that reads only from the cache or the group, never from the origin. Blocking. */
    static FetchResult ofGroup(FetchWiring wiring, String key, SharedCopyProvider copyProvider)
            throws SharedCopy.Failure {
        SharedCopy copy = copyProvider.join();
        FetchResult result = new FetchResult(wiring, key, copy.bytes(), key, null, copyProvider);
        result.copy = copy;
        return result;
    }

    /** Returns whether the content is provably the described version. Also freezes the content's version. */
    public static boolean matches(FetchedContent content, Representation described) {
        return described.contentId().map(Sha256::hex).equals(Optional.of(content.version()));
    }

    private static String identityOf(Representation found) {
        return found.contentId().orElseGet(() -> UUID.randomUUID().toString());
    }

    private void holdForFirstReader(InputStream body) {
        unreadResponse.set(body);
        CompletableFuture.delayedExecutor(UNREAD_RESPONSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS, this::runCleanup)
                .execute(() ->
                        Optional.ofNullable(unreadResponse.getAndSet(null)).ifPresent(OriginClient::close));
    }

    private void join() throws SharedCopy.Failure {
        try {
            SharedCopy joined = copyProvider.join();
            if (joined.bytes() != bytes) {
                throw new SharedCopy.Failure(
                        "the cached copy has " + joined.bytes() + " bytes instead of " + bytes, Fallback.BYPASS, null);
            }
            copy = joined;
        } catch (SharedCopy.Failure e) {
            fallBackOrThrow(e);
        }
    }

    /** Replaces a failed copy, unless another reader already has. Throws if no fallback is allowed. Blocking. */
    synchronized void recover(SharedCopy failed, SharedCopy.Failure failure) throws SharedCopy.Failure {
        if (!failed.equals(copy)) {
            return;
        }
        int rejoinsMax = switch (failure.fallback()) {
            case REJOIN -> REJOINS_MAX;
            case RETRY_ONCE -> 1;
            case BYPASS, NONE -> 0;
        };
        if (rejoins < rejoinsMax) {
            rejoins++;
            join();
        } else {
            fallBackOrThrow(failure);
        }
    }

    private void fallBackOrThrow(SharedCopy.Failure failure) throws SharedCopy.Failure {
        if (failure.fallback() == Fallback.NONE || failure.fallback() == Fallback.RETRY_ONCE || content == null) {
            throw failure;
        }
        String reason = String.valueOf(failure.getMessage());
        if (failure.getCause() instanceof NotSharedException) {
            try {
                segments = copyProvider.segments().orElse(null);
            } catch (IOException e) {
                reason += ", and it cannot be shared in segments: " + e.getMessage();
            }
        }
        if (segments == null) {
            bypass(reason);
        } else {
            fromOverride = From.UNDECIDED;
            copy = null;
        }
    }

    /** Records that the bytes of {@link #openSegmentsOrOrigin} did not match their digest. Blocking. */
    void reportDigestMismatch() {
        Optional.ofNullable(segments).ifPresent(Segments::reject);
    }

    void setFrom(From source) {
        fromOverride = source;
    }

    /** Switches to the origin: every {@link #source} that is opened from now on reads from there. */
    void bypass(String reason) {
        reportBypass(reason);
        segments = null;
        copy = null;
    }

    /** Records that a reader receives its bytes directly from the origin. */
    void reportBypass(String reason) {
        LOG.info("{} is downloaded for one client, bypassing the cache: {}", name, reason);
        bypassReason = Optional.of(reason);
        fromOverride = null;
    }

    /** Opens the current source for one reader. */
    BlockSource source() {
        SharedCopy shared = copy;
        return shared == null ? new OriginBlocks(this) : new SharedBlocks(shared, hasValidator);
    }

    /** The content that the origin offered. Call only while reading from the origin or in segments. */
    OriginContent originContent() {
        return Objects.requireNonNull(content);
    }

    /**
     * Requests the content in segments, or from the origin.
     *
     * @param offset must be 0 unless a validator identifies the content or the client verifies its digest
     * @throws IOException a {@link NotSharedException} if the origin reports another length before the version is
     *     frozen
     */
    InputStream openSegmentsOrOrigin(long offset) throws IOException {
        Segments shared = segments;
        if (shared != null) {
            freezeVersion();
            return new SegmentReader(shared, this, offset);
        }
        InputStream held = unreadResponse.getAndSet(null);
        if (held != null && offset == 0) {
            freezeVersion();
            return held;
        }
        Optional.ofNullable(held).ifPresent(OriginClient::close);
        OriginContent expected = originContent();
        if (expected.representation().identity().isPresent()) {
            try {
                return freezeVersionAt(expected, wiring.origin().get().open(expected, offset));
            } catch (OriginException e) {
                if (!e.isContentChanged() || isVersionFrozen || offset > 0) {
                    throw e;
                }
            }
        }
        return acceptUnvalidated(wiring.origin().get().get(expected.request()));
    }

    /** Returns {@code body}, or throws if another reader has switched to another version while this response was awaited. */
    private synchronized InputStream freezeVersionAt(OriginContent expected, InputStream body) throws OriginException {
        if (!expected.equals(content)) {
            OriginClient.close(body);
            throw OriginException.changed(expected.request().url());
        }
        isVersionFrozen = true;
        return body;
    }

    /** Accepts a response that no validator ties to earlier ones; {@link DeliveredBlocks} compares the bytes. */
    private synchronized InputStream acceptUnvalidated(OriginClient.ContentAndBody response) throws IOException {
        InputStream body = response.body().orElseThrow();
        boolean wasIdentified = originContent().representation().identity().isPresent();
        if (response.content().bytes() != bytes || (isVersionFrozen && wasIdentified)) {
            OriginClient.close(body);
            throw isVersionFrozen
                    ? OriginException.changed(response.content().request().url())
                    : new NotSharedException("the origin reports different lengths for it");
        }
        if (wasIdentified) {
            content = response.content();
            version = Sha256.hex(identityOf(response.content().representation()));
        }
        isVersionFrozen = true;
        return body;
    }

    /** Forbids switching to another version, because the client is about to receive bytes or the version. */
    synchronized void freezeVersion() {
        isVersionFrozen = true;
    }

    FetchWiring wiring() {
        return wiring;
    }

    DeliveredBlocks deliveredBlocks() {
        return deliveredBlocks;
    }

    String name() {
        return name;
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public String version() {
        freezeVersion();
        return version;
    }

    @Override
    public From from() {
        SharedCopy shared = copy;
        return Objects.requireNonNullElse(fromOverride, shared == null ? From.ORIGIN : shared.from());
    }

    @Override
    public long available() {
        SharedCopy shared = copy;
        return shared == null ? 0 : shared.available();
    }

    @Override
    public Optional<String> bypassReason() {
        return bypassReason;
    }

    @Override
    public InputStream stream(long position) {
        requirePosition(position);
        return new ContentReader(this, position);
    }

    private void requirePosition(long position) {
        if (position < 0 || position > bytes) {
            throw new IllegalArgumentException("position must be 0.." + bytes + ", was " + position);
        }
    }

    @Override
    public Source<ByteString, NotUsed> content(long position) {
        return elementSource(position, reader -> reader.readBatch(ELEMENT_BYTES_MAX));
    }

    /** Returns whether the content is read in segments, in which case the cache does not keep it whole for a repeated request. */
    public boolean isSegmented() {
        return segments != null;
    }

    /** Declares that the client verifies the digest itself, so that a resumed download need not fetch the earlier bytes again. */
    public void leaveDigestToClient() {
        clientVerifiesDigest = true;
    }

    boolean clientVerifiesDigest() {
        return clientVerifiesDigest;
    }

    /** Returns the name of the cache entry that holds or receives the whole content, if there is one. */
    public Optional<String> cacheEntryName() {
        return Optional.ofNullable(copy == null ? null : content)
                .flatMap(OriginContent::cacheKey)
                .map(StoredName::of);
    }

    /** Like {@link #content(long)}, but emits {@link BlockChecksums}. Materialize it once. */
    public Source<ByteString, NotUsed> checksums(long position) {
        return elementSource(position, new BlockChecksums()::nextBatch);
    }

    private Source<ByteString, NotUsed> elementSource(long position, ElementReader elementReader) {
        requirePosition(position);
        return Source.unfoldResourceAsync(
                () -> CompletableFuture.completedFuture(new ContentReader(this, position)),
                reader -> FetchPool.supplyWhenFree(() -> nextElement(elementReader, reader), wiring.blocking()),
                reader -> CompletableFuture.supplyAsync(
                        () -> {
                            reader.close();
                            return Done.getInstance();
                        },
                        this::runCleanup));
    }

    /** Runs the task in the pool or, if the pool rejects it, on this thread, because responses and files must always be closed. */
    private void runCleanup(Runnable task) {
        try {
            wiring.blocking().execute(task);
        } catch (RejectedExecutionException e) {
            task.run();
        }
    }

    private static Optional<ByteString> nextElement(ElementReader elementReader, ContentReader reader) {
        try {
            return elementReader.next(reader).map(ByteString::fromArrayUnsafe);
        } catch (IOException e) {
            throw new OverlayException(String.valueOf(e.getMessage()), e);
        }
    }
}
