package dev.banyan.overlay.deploy.image;

import dev.banyan.overlay.deploy.common.DeployContext;
import dev.banyan.overlay.deploy.common.DeployMessages;
import dev.banyan.overlay.deploy.common.RootRequests;
import dev.banyan.overlay.deploy.core.DownloadQueue;
import dev.banyan.overlay.deploy.core.PushedImage;
import dev.banyan.overlay.deploy.core.SupplyPlan;
import dev.banyan.overlay.deploy.records.ImageRecords;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.files.release.VersionSupply;
import dev.banyan.overlay.files.release.receive.Reservations;
import dev.banyan.overlay.files.release.store.StoredImages;
import dev.banyan.overlay.files.release.store.VersionLayout;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps an {@link ImageFollower} for each repository of a group, and dispatches queries and transfers to them. Thread-safe. */
public final class ImageFollowers implements MemberImages {
    private static final Logger LOG = LoggerFactory.getLogger(ImageFollowers.class);

    /** The interval between checks that the images are still on disk. */
    private static final Duration REFRESH_INTERVAL = Duration.ofMinutes(1);

    private final DeployContext context;
    private final RootRequests rootRequests;
    private final TagChecks tagChecks;

    /** By {@link StoredImages#name}. */
    private final Map<String, ImageFollower> followers = new ConcurrentHashMap<>();

    private final DownloadQueue queue = new DownloadQueue();
    private final Runnable recordsListener = this::scheduleUpdate;
    private final Reservations.Source reservedNames = (_, name) -> StoredImages.isRepositoryName(name);
    private volatile boolean isStarted;
    private volatile Function<String, CompletionStage<Set<String>>> layerFinder = _ -> new CompletableFuture<>();

    /** The port of the member's registry mirror; 0 if it has none. */
    private volatile int mirrorPort;

    /** Updates wait until this is true, because with records missing, a tag could resolve to an earlier image. */
    private volatile boolean areRecordsRestored;

    public ImageFollowers(DeployContext context, RootRequests rootRequests, TagChecks tagChecks) {
        this.tagChecks = tagChecks;
        this.context = context;
        this.rootRequests = rootRequests;
    }

    int mirrorPort() {
        return mirrorPort;
    }

    public void start(int port) {
        mirrorPort = port;
        isStarted = true;
        watchForStaleRecords();
        context.storage().directories().reservations().add(reservedNames);
        context.records().images().listen(recordsListener);
        context.records().damageRepaired().thenRun(() -> {
            areRecordsRestored = true;
            scheduleUpdate();
        });
    }

    public void stop() {
        context.storage().directories().reservations().remove(reservedNames);
        context.records().images().unlisten(recordsListener);
    }

    /** Call this after a change of the image records or of this member's labels. */
    public void scheduleUpdate() {
        if (areRecordsRestored) {
            context.thread().coalesce(recordsListener, Duration.ZERO, this::update);
        }
    }

    private void update() {
        ImageRecords.View view = context.images();
        if (context.directory().isEmpty()) {
            return;
        }
        view.repositories()
                .forEach((name, repository) -> followers
                        .computeIfAbsent(
                                name, _ -> new ImageFollower(context, rootRequests, name, queue, this::advanceQueue))
                        .update(view.trusted().of(repository), imagesToServe(repository)));
        Map.copyOf(followers).forEach((name, follower) -> {
            if (!view.repositories().containsKey(name)) {
                followers.remove(name);
                follower.update(List.of(), List.of());
            }
        });
        if (!view.pages().pages().isEmpty()) {
            context.thread().coalesce(this, REFRESH_INTERVAL, this::refresh);
        }
    }

    private void refresh() {
        watchForStaleRecords();
        update();
        followers.values().forEach(ImageFollower::reconcileWithDisk);
        Path directory = context.directory().orElseThrow();
        try {
            // Delete the versions that remain if the node stopped after a repository's removal but before deleting its
            // files.
            for (String name : VersionLayout.names(directory)) {
                if (StoredImages.isRepositoryName(name) && !followers.containsKey(name)) {
                    new ImageVersions(context, directory, name).delete();
                }
            }
        } catch (IOException e) {
            LOG.warn("cannot delete the removed images in {}: {}", directory, e.toString());
        }
    }

    private void watchForStaleRecords() {
        if (acceptsPushes()) {
            tagChecks.recheckWhileStale();
        }
    }

    private void advanceQueue() {
        context.thread().execute(() -> {
            List<String> head = queue.head();
            for (String name : head) {
                Optional.ofNullable(followers.get(name)).ifPresent(follower -> {
                    follower.requestNextImage();
                    if (head.size() > 1) {
                        follower.lookUpLayers(layerFinder);
                    }
                });
            }
        });
    }

    private boolean acceptsPushes() {
        return canServe() && !context.settings().from().isEmpty();
    }

    private boolean canServe() {
        return mirrorPort > 0 && context.storage().directory().isPresent();
    }

    /** The images of a repository that this member is to serve, the newest first. */
    List<PushedImage> imagesToServe(String repository) {
        return imagesToServe(context.images().followed().of(repository));
    }

    /** As {@link #imagesToServe(String)}, with the auxiliary images of the repository. */
    List<PushedImage> imagesToServeWithAuxiliary(String repository) {
        return imagesToServe(context.images().followed().withAuxiliary(repository));
    }

    @Override
    public List<ServedImage> servedImages(String repository) {
        return imagesToServeWithAuxiliary(repository).stream().map(this::copyOf).toList();
    }

    @Override
    public Optional<String> awaitCurrent() throws InterruptedException {
        if (!acceptsPushes()) {
            return Optional.empty();
        }
        return areRecordsRestored ? tagChecks.awaitCurrent() : Optional.of("this member is replacing damaged records");
    }

    @Override
    public Optional<InputStream> openArrivingBlob(String digest, long position, boolean mayWait) {
        return followers.values().stream()
                .flatMap(follower -> follower.arriving().stream())
                .flatMap(image -> image.openBlob(digest, position, mayWait).stream())
                .findFirst();
    }

    @Override
    public boolean isExpected(String repository, String imageDigest) {
        return imagesToServeWithAuxiliary(repository).stream()
                .filter(image -> image.digest().equals(imageDigest))
                .anyMatch(image -> followerOf(image.repository())
                        .map(one -> one.isExpected(image))
                        .orElse(true));
    }

    @Override
    public boolean isDownloadStarting(String repository) {
        return followersWithAuxiliary(repository)
                .flatMap(follower -> follower.arriving().stream())
                .anyMatch(ArrivingImage::isStarting);
    }

    @Override
    public Runnable postponeDownloads(String repository) {
        List<Runnable> resumeActions =
                followersWithAuxiliary(repository).map(ImageFollower::postpone).toList();
        return () -> resumeActions.forEach(Runnable::run);
    }

    private Stream<ImageFollower> followersWithAuxiliary(String repository) {
        return imagesToServeWithAuxiliary(repository).stream()
                .flatMap(image -> followerOf(image.repository()).stream())
                .distinct();
    }

    @Override
    public void setLayerFinder(Function<String, CompletionStage<Set<String>>> finder) {
        layerFinder = finder;
    }

    /** This member's copy of an image. The result exists even if the member does not have the image's files yet. */
    public ServedImage copyOf(PushedImage image) {
        Optional<ImageFollower> follower = followerOf(image.repository());
        return new ServedImage(
                image.tag(),
                image.digest(),
                follower.flatMap(one -> one.layout(image.content())),
                () -> follower.filter(one -> one.isComplete(image.content())).isPresent(),
                () -> follower.ifPresent(one -> one.verify(image.content())));
    }

    private List<PushedImage> imagesToServe(List<PushedImage> images) {
        Map<String, String> labels = context.host().labels();
        return images.stream()
                .filter(image -> canServe() && DeployContext.matches(image.selector(), labels))
                .toList();
    }

    Optional<ImageFollower> followerOf(String repository) {
        return Optional.ofNullable(followers.get(context.storedImageName(repository)));
    }

    public ImageState state(ImageSurveys.Probe probe) {
        if (!DeployContext.matches(probe.selector(), context.host().labels())) {
            return ImageState.of(ImageState.Kind.OTHER);
        }
        Optional<String> refusalReason = refusalReason(probe.author());
        if (refusalReason.isPresent()) {
            // A push to all members does not fail because its author, or a member not set up for images, refuses it.
            boolean isExempt = context.storage().directory().isEmpty()
                    || probe.author().equalsIgnoreCase(context.self())
                    || (mirrorPort == 0 && context.settings().follows(context.self()));
            return probe.selector().isEmpty() && isExempt
                    ? ImageState.of(ImageState.Kind.OTHER)
                    : new ImageState(ImageState.Kind.REFUSED, refusalReason.get());
        }
        List<PushedImage> images = context.images().followed().ofPush(probe.push());
        return images.size() < probe.tagCount()
                ? ImageState.of(ImageState.Kind.BEHIND)
                : images.stream()
                        .map(image -> probe.byDigest() ? contentState(image) : tagState(image))
                        .max(Comparator.comparing(ImageState::kind))
                        .orElseGet(() -> ImageState.of(ImageState.Kind.READY));
    }

    private Optional<String> refusalReason(String author) {
        if (context.storage().directory().isEmpty()) {
            return Optional.of("banyan.bulk.receive-directory is not set there; set it");
        }
        if (mirrorPort == 0) {
            return Optional.of(
                    isStarted
                            ? "banyan.mirror.port is not set there; set it"
                            : "it is embedded in an application, and has no mirror; run a standalone node there");
        }
        return context.settings().follows(author)
                ? Optional.empty()
                : Optional.of("banyan.deploy.from does not name " + author + " there; add it");
    }

    /** Like {@link #contentState}, but reports a failure if the tag now names another image. */
    private ImageState tagState(PushedImage image) {
        return imagesToServe(image.repository()).stream()
                .filter(other -> other.tag().equals(image.tag()))
                .findFirst()
                .filter(newest -> !newest.digest().equals(image.digest()))
                .map(newest -> new ImageState(
                        ImageState.Kind.FAILED,
                        "a later push from " + newest.push().author() + " has moved " + image.name() + " to "
                                + newest.digest()))
                .orElseGet(() -> contentState(image));
    }

    private ImageState contentState(PushedImage image) {
        return followerOf(image.repository())
                .map(follower -> follower.state(image))
                .orElseGet(() -> ImageState.of(ImageState.Kind.FETCHING));
    }

    /** This member's need for the requested image; undecided while the record of its push may not have arrived. */
    public SupplyPlan.Demand demand(DeployMessages.Want want) {
        ImageRecords.View view = context.images();
        String repository = view.repositories().getOrDefault(want.name(), "");
        Predicate<PushedImage> isWanted = image -> image.content().equals(want.content());
        boolean mayNeed = acceptsPushes()
                && (view.trusted().of(repository).stream().noneMatch(isWanted)
                        || imagesToServe(repository).stream().anyMatch(isWanted));
        return followerOf(repository)
                .flatMap(follower -> follower.demand(want.content()))
                .orElseGet(() ->
                        new SupplyPlan.Demand(mayNeed ? SupplyPlan.Need.UNDECIDED : SupplyPlan.Need.NONE, List.of()));
    }

    public Optional<VersionSupply.Arrival> acceptTransfer(TransferHeader header) {
        return followers.values().stream()
                .flatMap(follower -> follower.accept(header).stream())
                .findFirst();
    }
}
