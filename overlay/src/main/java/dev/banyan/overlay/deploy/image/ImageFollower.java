package dev.banyan.overlay.deploy.image;

import dev.banyan.overlay.base.platform.FileLinks;
import dev.banyan.overlay.base.text.WarningBackoff;
import dev.banyan.overlay.deploy.common.DeployContext;
import dev.banyan.overlay.deploy.common.DeployMessages;
import dev.banyan.overlay.deploy.common.DeployedVersions;
import dev.banyan.overlay.deploy.common.DownloadLog;
import dev.banyan.overlay.deploy.common.RootRequests;
import dev.banyan.overlay.deploy.core.Content;
import dev.banyan.overlay.deploy.core.DownloadQueue;
import dev.banyan.overlay.deploy.core.Downloads;
import dev.banyan.overlay.deploy.core.PushedImage;
import dev.banyan.overlay.deploy.core.SupplyPlan;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.files.release.VersionSupply;
import dev.banyan.overlay.files.release.store.Integrity;
import dev.banyan.overlay.files.release.store.StoredVersion;
import dev.banyan.overlay.group.Callbacks;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Downloads, verifies and deletes this member's copies of one repository's images. Runs on the deploy thread, unless stated otherwise. */
final class ImageFollower {
    private static final Logger LOG = LoggerFactory.getLogger(ImageFollower.class);

    /**
     * The state that other threads read.
     *
     * @param inspected the wanted images that have been looked for on disk
     * @param held the intact copies on disk
     */
    private record PublishedState(
            Set<PushedImage> inspected, Map<Content, StoredVersion> held, Optional<String> failure) {}

    private final DeployContext context;
    private final RootRequests root;
    private final String repository;

    /** Makes repositories that may share layers take turns. Lock order: {@link #downloads}, then this queue. */
    private final DownloadQueue queue;

    private final Runnable queueChanged;

    private final Downloads downloads = new Downloads();

    private final DownloadLog downloadLog = new DownloadLog();
    private final Set<Content> verifying = ConcurrentHashMap.newKeySet();

    /** The versions for which a verification could not record its result on disk. */
    private final Set<Content> toVerifyAgain = ConcurrentHashMap.newKeySet();

    private final WarningBackoff storeWarnings = new WarningBackoff();

    /** The number of postponements from {@link #postpone} that have not ended. */
    private final AtomicInteger postponements = new AtomicInteger();

    private final Map<Content, ArrivingImage> arriving = new ConcurrentHashMap<>();

    private volatile PublishedState published = new PublishedState(Set.of(), Map.of(), Optional.empty());
    private List<PushedImage> knownImages = List.of();
    private List<PushedImage> wantedImages = List.of();

    private Optional<Content> layersRequestedFor = Optional.empty();

    /** Set if a lack of symlinks prevents a download. No need is then reported, so the root does not wait. */
    private volatile boolean cannotReceive;

    /** @param queueChanged runs when a queued repository may now have its turn, or may need {@link #lookUpLayers} */
    ImageFollower(
            DeployContext context, RootRequests root, String repository, DownloadQueue queue, Runnable queueChanged) {
        this.queue = queue;
        this.queueChanged = queueChanged;
        this.context = context;
        this.root = root;
        this.repository = repository;
    }

    /**
     * Sets the images of the repository and, if they have changed, calls {@link #reconcileWithDisk}. Both lists have the newest image first.
     *
     * @param known the images to keep if this node has them
     * @param wanted the images that this node must also download if it lacks them
     */
    void update(List<PushedImage> known, List<PushedImage> wanted) {
        if (known.equals(knownImages) && wanted.equals(wantedImages)) {
            return;
        }
        for (PushedImage image : wanted) {
            // A repeated push verifies and repairs the copy. Removing a tag also creates a PushedImage, but with the
            // time of the original push, so it does not count as a new push.
            if (!knownImages.isEmpty()
                    && !published.inspected().contains(image)
                    && wantedImages.stream()
                            .noneMatch(earlier ->
                                    earlier.push().millis() == image.push().millis()
                                            && earlier.content().equals(image.content()))) {
                // The author has verified its copy during the push.
                if (!image.push().author().equalsIgnoreCase(context.self())) {
                    verify(image.content());
                }
                downloads.resetAttempts(context.nowNanos(), image.content()::equals);
            }
        }
        knownImages = known;
        wantedImages = wanted;
        reconcileWithDisk();
    }

    /** Finds the stored copies, pins those of known images so that the others are pruned, and requests the wanted images that are missing. */
    void reconcileWithDisk() {
        Map<Content, StoredVersion> held = published.held();
        Optional<String> failure = Optional.empty();

        try {
            ImageVersions versions =
                    new ImageVersions(context, context.directory().orElseThrow(), repository);
            for (Content unverified : List.copyOf(toVerifyAgain)) {
                versions.verify(unverified);
                toVerifyAgain.remove(unverified);
            }
            List<Content> contents = new ArrayList<>();
            Stream.concat(wantedImages.stream(), knownImages.stream()).forEach(image -> contents.add(image.content()));
            held = versions.findIntact(contents);
            List<Content> damaged = new ArrayList<>(versions.pinned(contents));
            damaged.retainAll(contents);
            damaged.removeAll(held.keySet());
            if (held.isEmpty() && wantedImages.isEmpty()) {
                versions.delete();
            }
            versions.retain(held, damaged);
            hardLinkNewBlobs(held);
        } catch (IOException e) {
            failure = Optional.of("cannot store " + repository + ": " + e);
            if (storeWarnings.shouldLog(context.nowNanos())) {
                LOG.warn("{}", failure.get());
            }
        }
        Set<Content> present = held.keySet();
        List<Content> lacking = wantedImages.stream()
                .map(PushedImage::content)
                .filter(content -> !present.contains(content))
                .toList();
        Optional<String> unsupportedReason =
                lacking.isEmpty() ? Optional.empty() : context.directory().flatMap(FileLinks.system()::whyUnsupported);
        cannotReceive = unsupportedReason.isPresent();
        synchronized (downloads) {
            downloads.setWanted(
                    context.nowNanos(),
                    unsupportedReason.isPresent() ? List.of() : lacking,
                    _ -> SupplyPlan.Need.LACKING);
            published = new PublishedState(
                    Set.copyOf(wantedImages), held, unsupportedReason.isPresent() ? unsupportedReason : failure);
        }
        requestNextImage();
    }

    private void hardLinkNewBlobs(Map<Content, StoredVersion> held) {
        held.forEach((content, version) -> {
            if (!published.held().containsKey(content)) {
                ImageVersions.hardLinkDuplicateBlobs(
                        version, context.storage().directories().budget().index());
            }
        });
    }

    /** Requests the next due image, unless postponed or queued. Reschedules itself while any image is missing. */
    void requestNextImage() {
        Optional<Content> next;
        synchronized (downloads) {
            if (downloads.lacking().isEmpty()) {
                leaveQueue();
                return;
            }
            next = requestTurnIfNeeded() && postponements.get() == 0
                    ? downloads.requestNext(context.nowNanos())
                    : Optional.empty();
        }
        next.ifPresent(content -> root.requestContent(DeployMessages.Want.ofImage(repository, content)));
        context.thread().coalesce(this, Duration.ofNanos(Downloads.REQUEST_INTERVAL_NANOS), this::requestNextImage);
    }

    /** Returns whether the repository has a turn, or needs none. */
    private boolean requestTurnIfNeeded() {
        if (!needsTurn()) {
            leaveQueue();
            return true;
        }
        synchronized (queue) {
            List<String> before = queue.head();
            boolean hasTurn = queue.requestTurn(context.nowNanos(), repository);
            if (!hasTurn && !queue.head().equals(before)) {
                queueChanged.run();
            }
            return hasTurn;
        }
    }

    /** Looks up the layers of the current download once, and passes them to the queue. They stay unknown if no member delivers the manifest. */
    void lookUpLayers(Function<String, CompletionStage<Set<String>>> layerFinder) {
        Optional<Content> current = downloads.currentVersion();
        if (current.isEmpty() || current.equals(layersRequestedFor)) {
            return;
        }
        layersRequestedFor = current;
        wantedImages.stream()
                .filter(image -> image.content().equals(current.get()))
                .limit(1)
                .forEach(image -> layerFinder.apply(image.digest()).thenAccept(digests -> {
                    queue.setLayers(context.nowNanos(), repository, digests);
                    queueChanged.run();
                }));
    }

    /** Whether any missing image is large enough to reuse layers. If none is, the repository bypasses the queue. */
    private boolean needsTurn() {
        return downloads.lacking().stream()
                .anyMatch(content -> content.streamBytes() >= TransferHeader.REUSE_BYTES_MIN);
    }

    private void leaveQueue() {
        layersRequestedFor = Optional.empty();
        if (queue.leave(context.nowNanos(), repository)) {
            queueChanged.run();
        }
    }

    /** Whether the member has all files of a version. If it has lost some, it downloads the version again. Blocking; any thread. */
    boolean isComplete(Content content) {
        StoredVersion version = published.held().get(content);
        if (version != null
                && Integrity.findMissingFile(version, FileOpener.SYSTEM).isPresent()) {
            verify(content);
            return false;
        }
        return version != null;
    }

    /** Verifies a version in the background, and downloads it again if it is modified. Any thread. */
    void verify(Content content) {
        if (verifying.add(content)) {
            // Verification is slow, and would delay all pushes if it ran on the deploy thread.
            Callbacks.POOL.execute(() -> {
                try {
                    new ImageVersions(context, context.directory().orElseThrow(), repository).verify(content);
                } catch (IOException e) {
                    toVerifyAgain.add(content);
                } finally {
                    context.thread().execute(() -> verificationEnded(content));
                }
            });
        }
    }

    private void verificationEnded(Content content) {
        try {
            if (!knownImages.isEmpty() || !wantedImages.isEmpty()) {
                reconcileWithDisk();
            }
        } finally {
            verifying.remove(content);
        }
    }

    /** The downloads in progress. Any thread. */
    Collection<ArrivingImage> arriving() {
        return arriving.values();
    }

    /**
     * Whether the download of an image is about to start, or has ended and the image is about to be served. Also true
     * until the image has been looked for on disk. Any thread.
     */
    boolean isExpected(PushedImage image) {
        synchronized (downloads) {
            ArrivingImage download = arriving.get(image.content());
            return !published.inspected().contains(image)
                    || (download != null
                            ? download.hasEnded()
                            : downloads.isImminent(image.content()) && !isPostponedOrQueued());
        }
    }

    private boolean isPostponedOrQueued() {
        return postponements.get() > 0 || (needsTurn() && !queue.hasTurn(repository));
    }

    /** Starts no download until the returned action is run; see {@link MemberImages#postponeDownloads}. Any thread. */
    Runnable postpone() {
        // With the lock, a concurrent transfer is either refused or already among the arriving ones.
        synchronized (downloads) {
            postponements.incrementAndGet();
        }
        return postponements::decrementAndGet;
    }

    /** The OCI layout directory of a version, if the member has it. Any thread. */
    Optional<Path> layout(Content content) {
        return Optional.ofNullable(published.held().get(content)).map(StoredVersion::files);
    }

    /** Returns this member's state for the content of an image. Blocking; any thread. */
    ImageState state(PushedImage image) {
        boolean isComplete = !verifying.contains(image.content()) && isComplete(image.content());
        synchronized (downloads) {
            if (!published.inspected().contains(image)) {
                return ImageState.of(ImageState.Kind.FETCHING);
            }
            return published
                    .failure()
                    .or(() -> downloads.failure(image.content()))
                    .or(() -> Optional.of("no member that responds has the image; push it again")
                            .filter(_ -> downloads.isUnavailable(image.content())))
                    .map(cause -> new ImageState(ImageState.Kind.FAILED, cause))
                    // Check again, because update() may have started a verification since the check above.
                    .orElseGet(() -> isComplete && !verifying.contains(image.content())
                            ? ImageState.of(ImageState.Kind.READY)
                            : new ImageState(
                                    ImageState.Kind.FETCHING,
                                    needsTurn() && !queue.hasTurn(repository)
                                            ? "queued behind the download of another image"
                                            : ""));
        }
    }

    /** This member's need for a version; empty if it neither has the version nor has found it missing. Any thread. */
    Optional<SupplyPlan.Demand> demand(Content content) {
        if (cannotReceive) {
            return Optional.of(SupplyPlan.Demand.NONE);
        }
        synchronized (downloads) {
            return downloads
                    .demand(context.nowNanos(), content)
                    .map(demand -> demand.need() == SupplyPlan.Need.LACKING && isPostponedOrQueued()
                            ? SupplyPlan.Demand.NONE
                            : demand)
                    .or(() -> layout(content).map(_ -> SupplyPlan.Demand.NONE));
        }
    }

    /** Accepts an announced transfer if it carries a missing image and downloads are not postponed. Any thread. */
    Optional<VersionSupply.Arrival> accept(TransferHeader header) {
        synchronized (downloads) {
            return downloads
                    .acceptTransfer(content ->
                            postponements.get() == 0 && DeployedVersions.isSupplyHeaderFor(header, repository, content))
                    .map(content -> startArrival(content, header));
        }
    }

    private VersionSupply.Arrival startArrival(Content content, TransferHeader header) {
        String holder = header.source().name();
        ArrivingImage download =
                new ArrivingImage(TransferKind.Directory.of(header).directory().manifestBytes(), context::nowNanos);
        arriving.put(content, download);
        queue.downloadStarted(repository);
        return new VersionSupply.Arrival(Optional.of(content.digest()), download, failure -> {
            download.end();
            downloadLog.downloadEnded(context.nowNanos(), "an image of " + repository, failure);
            context.thread().execute(() -> {
                transferEnded(content, holder, failure);
                arriving.remove(content, download);
            });
        });
    }

    private void transferEnded(Content content, String holder, Optional<String> failure) {
        // The repository has been removed. If it was pushed again, a new ImageFollower now owns its files.
        if (knownImages.isEmpty() && wantedImages.isEmpty()) {
            return;
        }
        leaveQueue();
        downloads.transferEnded(context.nowNanos(), content, holder, failure);
        reconcileWithDisk();
    }
}
