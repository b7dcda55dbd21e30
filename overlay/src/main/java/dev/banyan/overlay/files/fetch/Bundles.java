package dev.banyan.overlay.files.fetch;

import dev.banyan.overlay.FetchedContent.From;
import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.overlay.engine.bulk.coordinator.Bundle;
import dev.banyan.overlay.engine.bulk.coordinator.CoordinatorEffect;
import dev.banyan.overlay.files.fetch.cache.BundleContent;
import dev.banyan.overlay.files.fetch.cache.ContentCache;
import dev.banyan.overlay.files.fetch.core.BundleJob;
import dev.banyan.overlay.files.fetch.origin.OriginClient;
import dev.banyan.overlay.files.transfers.TransferWiring;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches several small blobs, such as image layers, as one bundle: performs the I/O of this node's {@link BundleJob}s.
 * The blobs are the bundle's parts. A job only caches them; each client must still be authorized by the origin.
 * Thread-safe, except where noted.
 */
public final class Bundles {
    private static final Logger LOG = LoggerFactory.getLogger(Bundles.class);
    private static final int JOBS_MAX = 32;

    /** With fewer parts, looking for the bundle in the group would cost more than the bundle saves. */
    private static final int PARTS_MIN = 3;

    /** A received bundle occupies the cache beside its parts, so it may take at most the cache's limit divided by this. */
    private static final int CACHE_DIVISOR = 16;

    private static final int UNREAD_PARTS_MAX = 1024;
    private static final Duration TICK_INTERVAL = Duration.ofMillis(250);

    /** How long a received bundle is kept for the members to which this node relays it. */
    private static final Duration RELAY_RETENTION = Duration.ofSeconds(30);

    /** No job starts for this time after a timeout, so that a paused member or a slow link delays a pull only once. */
    private static final Duration BACK_OFF = Duration.ofMinutes(1);

    private final Fetches fetches;
    private final TransferWiring wiring;
    private final FetchResources resources;
    private final Map<String, Job> jobsByPartKey = new ConcurrentHashMap<>();

    /** Only the event loop uses it. */
    private final Map<String, Job> jobsByBundleKey = new HashMap<>();

    /** Where each cached part that no client has read yet came from, oldest first. Guarded by itself. */
    private final Map<String, From> unreadPartSources = new BoundedMap<>(UNREAD_PARTS_MAX);

    private volatile long backOffUntilNanos;

    Bundles(Fetches fetches, TransferWiring wiring, FetchResources resources) {
        this.fetches = fetches;
        this.wiring = wiring;
        this.resources = resources;
        this.backOffUntilNanos = wiring.nowNanos();
    }

    /** Starts a job for the blobs that this node lacks, if that is worthwhile. Accepts up to {@link Bundle#PARTS_MAX} blobs. Reads the disk. */
    public synchronized void startJobFor(List<Bundle.Part> blobs) {
        if (resources.contentCache().isEmpty() || wiring.nowNanos() - backOffUntilNanos < 0) {
            return;
        }
        List<Bundle.Part> parts = blobs.stream()
                .filter(part -> !jobsByPartKey.containsKey(part.key()) && !isCached(part))
                .toList();
        long bytes = parts.stream().mapToLong(Bundle.Part::bytes).sum();
        if (parts.size() >= PARTS_MIN && store().space().fitsLimit(CACHE_DIVISOR * bytes)) {
            Job job = new Job(parts);
            parts.forEach(part -> jobsByPartKey.put(part.key(), job));
            if (!wiring.group().runOnLoop(job::claim)) {
                job.applyAndWake(BundleJob::end);
            }
        }
    }

    /** Returns the right to download a blob, if this node holds the lease of its bundle. Blocks until the group has decided. */
    public Optional<PartDownload> beginDownload(String key) throws InterruptedIOException {
        Job job = jobsByPartKey.get(key);
        if (job == null) {
            return Optional.empty();
        }
        job.awaitWhile(state -> state.phase() == BundleJob.Phase.CLAIMING);
        return job.parts.stream()
                .filter(part -> part.key().equals(key))
                .findFirst()
                .filter(_ -> job.applyInput(state -> state.tryBeginDownload(key)))
                .map(part -> new PartDownload(job, part));
    }

    /** The download of one blob under the lease of its bundle. Closing it before the blob is stored ends the lease. Not thread-safe. */
    public final class PartDownload implements AutoCloseable {
        private final Job job;
        private final Bundle.Part part;
        private boolean isStored;

        private PartDownload(Job job, Bundle.Part part) {
            this.job = job;
            this.part = part;
        }

        /** Caches a response if it is shareable and has the blob's length and digest. Blocks. */
        public void store(OriginClient.ContentAndBody response) {
            if (response.content().bytes() != part.bytes()
                    || !response.content().cacheKey().equals(Optional.of(part.key()))) {
                return;
            }
            byte[] content = new byte[part.bytes()];
            try (InputStream body = response.body().orElseThrow()) {
                for (int length = 0; length < content.length; ) {
                    int count = body.read(content, length, content.length - length);
                    if (count < 0) {
                        throw new EOFException();
                    }
                    length += count;
                    job.hasProgressed.set(true);
                }
                isStored = cachePart(part, content, From.ORIGIN);
            } catch (IOException e) {
                LOG.debug("{} is left to an ordinary download", part.key(), e);
            }
        }

        @Override
        public void close() {
            job.applyAndWake(state -> state.onPartFinished(part.key(), isStored, wiring.nowNanos()));
        }
    }

    /** Blocks while a job is about to store the content. Ends a lease that would block an ordinary download. */
    void awaitPart(String key) throws InterruptedIOException {
        Job job = jobsByPartKey.get(key);
        if (job != null) {
            job.awaitWhile(state -> state.onPartNeeded(key));
        }
    }

    /** Returns the source to report for cached content: the cache, except on the first call for a bundle's part. */
    From takeReportedSource(String key) {
        synchronized (unreadPartSources) {
            return Objects.requireNonNullElse(unreadPartSources.remove(key), From.STORE);
        }
    }

    /** Tells the root, asynchronously, whether this node has cached all, some or none of a bundle's parts. On the event loop. */
    void lookUp(String key, Bundle bundle) {
        Runnable search = () -> {
            boolean hasAny = resources.contentCache().isPresent()
                    && bundle.parts().stream().anyMatch(this::isCached);
            boolean hasAll = hasAny && BundleContent.isCached(store(), bundle);
            wiring.tellCoordinatorLater((coordinator, now) -> hasAny
                    ? coordinator.cacheSearched(
                            now, key, hasAll && bundle.scope().equals(coordinator.bundleScope()))
                    : coordinator.noBundlePartsFound(now, key));
        };
        if (!resources.downloadPool().offer(search)) {
            wiring.tellCoordinatorLater((coordinator, now) -> coordinator.cacheSearched(now, key, false));
        }
    }

    /** Applies the root's decision: download the bundle's parts, serve the cached bundle, or end the job. On the event loop. */
    void onLeaseDecision(CoordinatorEffect.FetchOrigin grant) {
        Job job = jobsByBundleKey.get(grant.key());
        if (job != null && grant.mayDownloadParts().orElse(false)) {
            job.applyAndWake(state -> state.onLeaseGranted(grant.grant(), wiring.nowNanos()));
            return;
        }
        if (job != null) {
            job.applyAndWake(BundleJob::end);
        }
        if (grant.mayDownloadParts().orElse(true)) {
            wiring.group().runOnLoop(() -> fetches.offerCached(grant.key(), grant.grant()));
        }
    }

    /** If the key is a bundle's, starts unpacking the arriving copy and schedules its eviction. On the event loop. */
    void onIncomingCopy(String key, SharedCopy copy) {
        Optional.ofNullable(jobsByBundleKey.get(key)).ifPresent(job -> job.receive(copy));
        if (Bundle.isBundleKey(key)) {
            Runnable evict = () -> fetches.requests().evict(key);
            wiring.group()
                    .runOnLoop(RELAY_RETENTION, () -> resources.downloadPool().offer(evict));
        }
    }

    /** Ends all jobs, because this node has left the group. */
    void close() {
        jobsByPartKey.values().forEach(job -> job.applyAndWake(BundleJob::end));
    }

    private boolean isCached(Bundle.Part part) {
        return new CacheEntries(fetches.requests()).holds(part.key());
    }

    private ContentCache store() {
        return fetches.requests().requireCache();
    }

    /** Stores a blob. Returns true if the node has the blob now, or if an ordinary transfer is delivering it. */
    private boolean cachePart(Bundle.Part part, byte[] content, From source) {
        String key = part.key();
        if (isCached(part)) {
            return true;
        }
        try {
            if (fetches.requests().reserve(key, key, content.length).isPresent()) {
                return false;
            }
            store().addBlob(key, content);
        } catch (IOException e) {
            LOG.warn("cannot cache {} from a bundle; fetching it separately: {}", key, e.getMessage());
            return false;
        } finally {
            if (!fetches.requests().isInUse(key)) {
                store().space().release(key);
            }
        }
        synchronized (unreadPartSources) {
            unreadPartSources.put(key, source);
        }
        return true;
    }

    /** One bundle in progress. Its monitor guards {@link #state}. */
    private final class Job {
        final List<Bundle.Part> parts;
        final AtomicBoolean hasProgressed = new AtomicBoolean();
        private final BundleJob state;

        /** The bundle's cache key. Set on the event loop, because it includes the coordinator's bundle scope. */
        private String key = "";

        Job(List<Bundle.Part> parts) {
            this.parts = parts;
            this.state = new BundleJob(parts, wiring.nowNanos());
        }

        /** Applies the input and returns its result. If the job thereby ends, unregisters it and wakes its waiters. */
        synchronized boolean applyInput(Predicate<BundleJob> input) {
            boolean wasOver = state.isOver();
            boolean answer = input.test(state);
            if (!wasOver && state.isOver()) {
                if (state.phase() == BundleJob.Phase.TIMED_OUT) {
                    backOffUntilNanos = wiring.nowNanos() + BACK_OFF.toNanos();
                    LOG.info(
                            "a bundle of {} layers has timed out; fetching layers separately for {} s",
                            parts.size(),
                            BACK_OFF.toSeconds());
                }
                parts.forEach(part -> jobsByPartKey.remove(part.key(), this));
                wiring.group().runOnLoop(this::finish);
                notifyAll();
            }
            return answer;
        }

        synchronized void applyAndWake(Consumer<BundleJob> input) {
            applyInput(current -> {
                input.accept(current);
                return true;
            });
            notifyAll();
        }

        synchronized void awaitWhile(Predicate<BundleJob> condition) throws InterruptedIOException {
            try {
                while (applyInput(condition)) {
                    wait();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted");
            }
        }

        /** Requests the bundle from the group, which may grant this node the lease to download it. */
        void claim() {
            wiring.tellCoordinator((coordinator, _) -> {
                key = new Bundle(coordinator.bundleScope(), parts).key();
                return List.of();
            });
            if (key.isEmpty() || jobsByBundleKey.size() >= JOBS_MAX || jobsByBundleKey.putIfAbsent(key, this) != null) {
                applyAndWake(BundleJob::end);
                return;
            }
            // Forget any earlier transfer of this bundle; otherwise it would not start again on this node.
            fetches.withdraw(key);
            wiring.tellCoordinator((coordinator, now) -> coordinator.want(now, key, true));
            wiring.group().runOnLoop(TICK_INTERVAL, this::tick);
        }

        private void tick() {
            if (hasProgressed.getAndSet(false)) {
                wiring.tellCoordinator((coordinator, now) -> coordinator.downloadProgressed(now, key));
            }
            boolean isOver = applyInput(current -> {
                current.tick(wiring.nowNanos());
                return current.isOver();
            });
            if (!isOver) {
                wiring.group().runOnLoop(TICK_INTERVAL, this::tick);
            }
        }

        synchronized void receive(SharedCopy copy) {
            if (state.onBundleAvailable(wiring.nowNanos())) {
                notifyAll();
                if (!resources.downloadPool().offer(() -> unpack(copy))) {
                    applyAndWake(BundleJob::end);
                }
            }
        }

        private void unpack(SharedCopy copy) {
            try (InputStream stream = resources.openUncounted(key, copy)) {
                for (Bundle.Part part : parts) {
                    byte[] content = new byte[part.bytes()];
                    boolean isStored = stream.readNBytes(content, 0, content.length) == content.length
                            && cachePart(part, content, From.GROUP);
                    applyAndWake(current -> current.onPartFinished(part.key(), isStored, wiring.nowNanos()));
                }
            } catch (IOException e) {
                LOG.debug("the rest of a bundle is left to ordinary downloads", e);
            } finally {
                applyAndWake(BundleJob::end);
            }
        }

        private synchronized void finish() {
            if (!jobsByBundleKey.remove(key, this)) {
                return;
            }
            wiring.tellCoordinator((coordinator, now) -> coordinator.unwant(now, key));
            if (state.leaseEpoch() > 0) {
                fetches.offerCached(key, state.leaseEpoch());
            }
            if (!state.isComplete()) {
                fetches.withdraw(key);
            }
        }
    }
}
