package dev.banyan.overlay.deploy;

import dev.banyan.overlay.bulk.transfer.TransferHeader;
import dev.banyan.overlay.deploy.core.Content;
import dev.banyan.overlay.deploy.core.ImageStaging;
import dev.banyan.overlay.deploy.core.PushedImage;
import dev.banyan.overlay.deploy.core.SupplyPlan;
import dev.banyan.overlay.release.VersionSupply;
import dev.banyan.overlay.release.store.StoredVersion;
import dev.banyan.overlay.warning.WarningBackoff;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the images of one repository on this member. Runs no hook or health check. On the images' thread, unless a method states otherwise. */
final class ImageFollower {
    private static final Logger LOG = LoggerFactory.getLogger(ImageFollower.class);

    /** The state that other threads read. */
    private record Published(Set<PushedImage> inspected, Map<Content, StoredVersion> held, Optional<String> failure) {}

    private final DeployContext context;
    private final RootRequests root;
    private final String name;

    /** Guarded by itself. */
    private final ImageStaging staging = new ImageStaging();

    private final DownloadLog downloads = new DownloadLog();
    private final Set<Content> suspects = ConcurrentHashMap.newKeySet();
    private final WarningBackoff storeWarnings = new WarningBackoff();
    private final Set<Content> arrived = ConcurrentHashMap.newKeySet();
    private volatile Published published = new Published(Set.of(), Map.of(), Optional.empty());
    private List<PushedImage> known = List.of();
    private List<PushedImage> wanted = List.of();
    private boolean isWaiting;

    ImageFollower(DeployContext context, RootRequests root, String name) {
        this.context = context;
        this.root = root;
        this.name = name;
    }

    /**
     * Applies the records and labels. Both lists have the newest image first.
     *
     * @param all the images to keep if this node has them
     * @param selected those to download too
     */
    void update(List<PushedImage> all, List<PushedImage> selected) {
        if (all.equals(known) && selected.equals(wanted)) {
            return;
        }
        for (PushedImage image : selected) {
            // Pushing an image again repairs it.
            if (!known.isEmpty() && !published.inspected().contains(image)) {
                suspects.add(image.content());
                synchronized (staging) {
                    staging.retry(context.host().nowNanos(), image.content());
                }
            }
        }
        known = all;
        wanted = selected;
        refresh();
    }

    /** Compares the disk with the records. */
    void refresh() {
        Map<Content, StoredVersion> held = published.held();
        Optional<String> failure = Optional.empty();
        try {
            ImageVersions versions =
                    new ImageVersions(context, context.directory().orElseThrow(), name);
            for (Content suspect : List.copyOf(suspects)) {
                versions.verify(suspect);
                suspects.remove(suspect);
            }
            List<Content> contents = Stream.concat(wanted.stream(), known.stream())
                    .map(PushedImage::content)
                    .toList();
            held = versions.find(contents);
            List<Content> pinned = versions.pinned(contents);
            arrived.addAll(pinned);
            List<Content> damaged = new ArrayList<>(pinned);
            damaged.retainAll(contents);
            damaged.removeAll(held.keySet());
            if (held.isEmpty() && wanted.isEmpty()) {
                versions.delete();
            }
            versions.retain(held, damaged);
            shareBlobs(held);
        } catch (IOException e) {
            failure = Optional.of("cannot store " + name + ": " + e);
            if (storeWarnings.takeDue(context.host().nowNanos())) {
                LOG.warn("{}", failure.get());
            }
        }
        Set<Content> present = held.keySet();
        synchronized (staging) {
            staging.lacks(
                    context.host().nowNanos(),
                    wanted.stream()
                            .map(PushedImage::content)
                            .filter(content -> !present.contains(content))
                            .toList());
            published = new Published(Set.copyOf(wanted), held, failure);
        }
        arrived.addAll(present);
        arrived.retainAll(wanted.stream().map(PushedImage::content).collect(Collectors.toSet()));
        request();
    }

    private void shareBlobs(Map<Content, StoredVersion> held) {
        Map<Content, StoredVersion> earlier = new LinkedHashMap<>(held);
        earlier.keySet().retainAll(published.held().keySet());
        held.forEach((content, version) -> {
            if (earlier.putIfAbsent(content, version) == null) {
                ImageVersions.shareBlobs(version, earlier.values());
            }
        });
    }

    private void request() {
        Optional<Content> next;
        synchronized (staging) {
            if (staging.lacking().isEmpty()) {
                return;
            }
            next = staging.request(context.host().nowNanos());
        }
        // An image has no generation, and an empty one would denote a dry run.
        next.ifPresent(content -> root.content(new DeployMessages.Want(name, content, "image")));
        if (!isWaiting) {
            isWaiting = true;
            context.thread().later(ImageStaging.REQUEST_NANOS, () -> {
                isWaiting = false;
                request();
            });
        }
    }

    /** Has the member read a version, and download it again if it is modified. Any thread. */
    void verify(Content content) {
        if (suspects.add(content)) {
            context.thread().execute(this::refresh);
        }
    }

    /** Whether the member has had a version, also before a restart. Any thread. */
    boolean hasArrived(Content content) {
        return arrived.contains(content);
    }

    /** The directory of a version, if the member has it. Any thread. */
    Optional<Path> layout(Content content) {
        return Optional.ofNullable(published.held().get(content)).map(StoredVersion::files);
    }

    /** Any thread. */
    ImageState state(PushedImage image) {
        synchronized (staging) {
            if (!published.inspected().contains(image)) {
                return ImageState.of(ImageState.Kind.FETCHING);
            }
            return published
                    .failure()
                    .or(() -> staging.failure(image.content()))
                    .map(cause -> new ImageState(ImageState.Kind.FAILED, cause))
                    .orElseGet(() -> ImageState.of(
                            layout(image.content()).isPresent() ? ImageState.Kind.READY : ImageState.Kind.FETCHING));
        }
    }

    /** Empty if the member has not yet looked for the version. Any thread. */
    Optional<SupplyPlan.Demand> demand(Content content) {
        synchronized (staging) {
            return staging.demand(context.host().nowNanos(), content)
                    .or(() -> layout(content).map(held -> SupplyPlan.Demand.NONE));
        }
    }

    /** As {@link FollowerRunner#accept}. Any thread. */
    Optional<VersionSupply.Arrival> accept(TransferHeader header) {
        synchronized (staging) {
            return staging.lacking().stream()
                    .filter(content -> DeployedName.announces(header, name, content))
                    .findFirst()
                    .filter(staging::accept)
                    .map(content -> arrival(content, header.source().name()));
        }
    }

    private VersionSupply.Arrival arrival(Content content, String holder) {
        return new VersionSupply.Arrival() {
            @Override
            public Optional<String> contentId() {
                return Optional.of(content.digest());
            }

            @Override
            public void ended(Optional<String> failure) {
                downloads.ended(context.host().nowNanos(), "an image of " + name, failure);
                context.thread().execute(() -> received(content, holder, failure));
            }
        };
    }

    private void received(Content content, String holder, Optional<String> failure) {
        // The repository has been removed, and another follower owns it if it has been pushed again.
        if (known.isEmpty() && wanted.isEmpty()) {
            return;
        }
        // First, so that a version that has arrived is never reported as lacking.
        refresh();
        synchronized (staging) {
            staging.received(context.host().nowNanos(), content, holder, failure);
        }
    }
}
