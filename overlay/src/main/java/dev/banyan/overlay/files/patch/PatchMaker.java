package dev.banyan.overlay.files.patch;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.engine.bulk.transfer.OriginFetch;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.UntrustedText;
import dev.banyan.overlay.engine.state.core.Value;
import dev.banyan.overlay.files.transfers.GroupTransfers;
import dev.banyan.overlay.files.transfers.OutgoingTransfer;
import dev.banyan.overlay.files.transfers.PatchHandler;
import dev.banyan.overlay.files.transfers.TransferWiring;
import dev.banyan.overlay.group.GroupContext;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Offers patches for this node's transfers, and makes and sends those that members choose. On the group's event loop, except where noted. */
final class PatchMaker {
    private static final Logger LOG = LoggerFactory.getLogger(PatchMaker.class);
    private static final int JOBS_MAX = 512;
    private static final int DISPLAY_NAME_CHARS_MAX = 50;
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);

    /** The delay before an offer is repeated, so that one repetition serves members that join at the same time. */
    private static final Duration REPEAT_DELAY = Duration.ofMillis(200);

    /** The offer and the patches for one transfer that this node sends. */
    static final class Job {
        private final TransferHeader header;

        private final Optional<SourceContent> content;

        /** Completes when this node has the whole new version. */
        final CompletableFuture<Void> targetAvailable = new CompletableFuture<>();
        /** Completes when a member has chosen a patch. */
        final CompletableFuture<Void> patchChosen = new CompletableFuture<>();

        private final Set<String> chosenPatchKeys = new HashSet<>();

        private Offer offer;
        private List<Base> bases;
        private long limitBitsPerSecond;
        private int patchesInProgress;
        private boolean isRepeatScheduled;
        private volatile boolean transferEnded;

        /** @param content empty if the new version is a cache entry */
        Job(
                TransferHeader header,
                Offer offer,
                List<Base> bases,
                Optional<SourceContent> content,
                long limitBitsPerSecond) {
            this.header = header;
            this.offer = offer;
            this.bases = bases;
            this.content = content;
            this.limitBitsPerSecond = limitBitsPerSecond;
        }
    }

    private final Patches.Wiring wiring;
    private final GroupContext group;
    /**
     * Cached, because each call of {@code toCompletableFuture} creates a future that is retained until the group ends.
     */
    private final CompletableFuture<?> groupEnded;

    private final BaseFinder baseFinder;
    private final Map<TransferId, Job> jobs = new LinkedHashMap<>();
    /** This node's transfers of patches, by key. The coordinator bounds their number. */
    private final Map<String, TransferId> patchTransfers = new ConcurrentHashMap<>();

    /** The cache keys of the bases being fetched. A key occurs once for each patch that waits for it. */
    private final Queue<String> awaitedBases = new ConcurrentLinkedQueue<>();

    PatchMaker(Patches.Wiring wiring, BaseFinder baseFinder) {
        this.wiring = wiring;
        this.group = wiring.transfers().group();
        this.groupEnded = group.ended().toCompletableFuture();
        this.baseFinder = baseFinder;
    }

    /** Sends the first offer. If the caller then announces the transfer, every member receives the offer first. Any thread. */
    void begin(Job job) {
        Offer first = job.offer;
        group.runOnLoop(() -> {
            jobs.put(job.header.id(), job);
            if (jobs.size() > JOBS_MAX) {
                onTransferEnded(jobs.keySet().iterator().next());
            }
        });
        sendOffer(job, first);
    }

    private void sendOffer(Job job, Offer offer) {
        if (isOver(job) || offer.choices().isEmpty()) {
            return;
        }
        try {
            wiring.queries()
                    .poll(
                            Patches.OFFER_TOPIC,
                            _ -> offer.encode(),
                            RESPONSE_TIMEOUT,
                            Optional.empty(),
                            response -> response.value()
                                    .map(Value::bytes)
                                    .filter(index -> index.length == 1)
                                    .ifPresent(index ->
                                            group.runOnLoop(() -> onPatchChosen(job, response.member(), index[0]))));
        } catch (OverlayException e) {
            LOG.debug("cannot offer patches for {}", job.header.id(), e);
        }
    }

    private boolean isOver(Job job) {
        return job.transferEnded || groupEnded.isDone();
    }

    /**
     * Repeats an offer for a member that has received none. Returns whether the transfer has an offer.
     *
     * @param proposed the cache keys of that member's bases, which are offered if this node has no base
     */
    boolean repeatOffer(TransferId id, List<String> proposed) {
        Job job = jobs.get(id);
        if (job == null) {
            return false;
        }
        if (job.bases.isEmpty()) {
            job.bases = proposed.stream()
                    .map(OriginFetch::requireKey)
                    .map(baseFinder::forCacheKey)
                    .toList();
            job.offer = job.offer.withChoices(choices(job.header, job.bases));
        }
        if (!job.isRepeatScheduled) {
            job.isRepeatScheduled = true;
            group.runOnLoop(REPEAT_DELAY, () -> {
                job.isRepeatScheduled = false;
                sendOffer(job, job.offer);
            });
        }
        return !job.bases.isEmpty();
    }

    private void onPatchChosen(Job job, String member, int index) {
        if (job.transferEnded
                || index < 0
                || index >= job.bases.size()
                || !(job.header.isOpen() || job.header.recipients().includes(member))) {
            return;
        }
        job.patchChosen.complete(null);
        String key = job.offer.choices().get(index).key();
        if (!job.chosenPatchKeys.add(key) || patchTransfers.containsKey(key)) {
            return;
        }
        if (job.patchesInProgress++ == 0) {
            scheduleHeartbeat(job);
        }
        Base base = job.bases.get(index);
        CompletionStage<?> baseAvailable = job.header.isOpen() ? fetchBase(base.id()) : job.targetAvailable;
        var _ = baseAvailable
                .thenCompose(_ -> job.targetAvailable)
                .thenCompose(_ -> PatchResources.callAsync(
                        wiring.resources().encoderForSize.apply(job.header.fileBytes()), () -> encode(job, base)))
                .whenComplete((patch, failure) -> {
                    if (failure != null) {
                        group.runOnLoop(() -> onEncodingFailed(job, key, failure));
                    } else if (!group.runOnLoop(() -> onEncoded(job, key, patch))) {
                        patch.ifPresent(wiring.transfers().factory()::closeUnsent);
                    }
                });
    }

    private CompletionStage<?> fetchBase(String base) {
        awaitedBases.add(base);
        return wiring.downloads().get().ensureCached(base).whenComplete((_, _) -> awaitedBases.remove(base));
    }

    /** Whether a patch of this node waits for the content with this cache key. */
    boolean awaitsBase(String key) {
        return awaitedBases.contains(key);
    }

    private void scheduleHeartbeat(Job job) {
        group.runOnLoop(Offer.HEARTBEAT_INTERVAL, () -> {
            if (job.patchesInProgress > 0 && !isOver(job)) {
                sendOffer(job, job.offer);
                scheduleHeartbeat(job);
            }
        });
    }

    /** On the encoder's thread. */
    private Optional<SourceContent> encode(Job job, Base base) throws IOException {
        PatchCodecRunner codec = new PatchCodecRunner(wiring.resources(), () -> isOver(job));
        if (job.content.isPresent()) {
            return codec.encode(base, job.content.get());
        }
        try (SourceContent target = baseFinder
                .forCacheKey(job.header.kind().cacheKey().orElseThrow())
                .opener()
                .open()) {
            return codec.encode(base, target);
        }
    }

    private void onEncodingFailed(Job job, String key, Throwable failure) {
        job.patchesInProgress--;
        if (!isOver(job)) {
            LOG.warn("sending {} without a patch: {}", job.header.fileName(), failure.getMessage());
            refuse(job, key, "the source could not make it; see its log");
        }
    }

    private void onEncoded(Job job, String key, Optional<SourceContent> patch) {
        job.patchesInProgress--;
        if (patch.isEmpty()) {
            refuse(job, key, "the versions differ too much");
        } else if (job.transferEnded || patchTransfers.containsKey(key)) {
            wiring.transfers().factory().closeUnsent(patch.get());
        } else {
            announce(job, key, patch.get());
        }
    }

    private void announce(Job job, String key, SourceContent patch) {
        TransferWiring transfers = wiring.transfers();
        long bytes = patch.sizeBytes();
        TransferHeader header = transfers.downloadHeader(
                "patch for " + UntrustedText.abbreviate(job.header.fileName(), DISPLAY_NAME_CHARS_MAX),
                bytes,
                1,
                RecipientSet.ALL,
                new OriginFetch(key, group.core().nextLeaseEpoch(key)));
        LOG.info(
                "made a patch of {} bytes for the {} bytes of {}",
                bytes,
                job.header.fileBytes(),
                job.header.fileName());
        patchTransfers.put(key, header.id());
        wiring.announcer()
                .send(
                        new GroupTransfers.Sending(patch, new OutgoingTransfer(header, transfers)),
                        Optional.empty(),
                        job.limitBitsPerSecond);
        transfers.tellCoordinator((coordinator, now) -> coordinator.downloadCompleted(now, key));
    }

    private void refuse(Job job, String key, String reason) {
        job.offer = job.offer.withRefusal(key, reason);
        sendOffer(job, job.offer);
    }

    /** Applies a transfer's new rate limit to its patches. */
    void setRateLimit(TransferId id, long bitsPerSecond) {
        Job job = jobs.get(id);
        if (job != null) {
            job.limitBitsPerSecond = bitsPerSecond;
            job.chosenPatchKeys.stream()
                    .flatMap(key -> Stream.ofNullable(patchTransfers.get(key)))
                    .forEach(patch -> wiring.transfers()
                            .tellCoordinator(
                                    (coordinator, now) -> coordinator.setRateLimit(now, patch, bitsPerSecond)));
        }
    }

    /** Called when the content of this node's download is complete in the cache. */
    void onDownloadCached(TransferId id) {
        Optional.ofNullable(jobs.get(id)).ifPresent(job -> job.targetAvailable.complete(null));
    }

    /** Called when any transfer ends, including that of a patch. Also used to withdraw a transfer's offer. */
    void onTransferEnded(TransferId id) {
        Job job = jobs.remove(id);
        if (job != null) {
            job.transferEnded = true;
            if (!hasReusablePatches(job.header)) {
                job.chosenPatchKeys.stream()
                        .flatMap(key -> Stream.ofNullable(patchTransfers.remove(key)))
                        .forEach(patch -> wiring.transfers()
                                .tellCoordinator((coordinator, now) -> coordinator.end(now, patch, "finished")));
            }
        }
        patchTransfers.forEach((key, patch) -> {
            if (patch.equals(id)) {
                patchTransfers.remove(key);
                jobs.values().stream()
                        .filter(other -> other.chosenPatchKeys.contains(key))
                        .forEach(other -> refuse(other, key, "the source no longer offers it"));
            }
        });
    }

    /** Returns one choice for each base, with the cache key of its patch. Any thread. */
    static List<Offer.Choice> choices(TransferHeader header, List<Base> bases) {
        return bases.stream()
                .map(base -> new Offer.Choice(base.id(), keyOf(header, base), ""))
                .toList();
    }

    private static String keyOf(TransferHeader header, Base base) {
        String target = hasReusablePatches(header)
                ? header.partialCopyKey()
                : header.id().toString();
        return PatchHandler.KEY_PREFIX + Sha256.hex(header.source() + " " + target + " " + base.id());
    }

    /** Whether the header identifies the content, so that later transfers of it can use the same patch. */
    private static boolean hasReusablePatches(TransferHeader header) {
        return header.isOpen() || header.kind().isSupply();
    }
}
