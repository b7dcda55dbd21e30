package dev.banyan.overlay.deploy.image;

import dev.banyan.overlay.deploy.common.DeployContext;
import dev.banyan.overlay.deploy.common.DeployedVersions;
import dev.banyan.overlay.deploy.core.Application;
import dev.banyan.overlay.deploy.core.Inspection;
import dev.banyan.overlay.deploy.core.PushedImage;
import dev.banyan.overlay.files.release.core.VersionId;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Checks that this member has the images of deployed versions. {@link ImageFollowers} downloads them. Thread-safe. */
public final class NeededImages {
    /** How long to wait for an unknown image: the record of its push can arrive after that of the deployment. */
    private static final Duration RECORD_TIMEOUT = Duration.ofSeconds(20);

    private static final int UNKNOWN_IMAGES_MAX = 1024;

    private final DeployContext context;
    private final ImageFollowers followers;
    private final Map<Application.Image, Long> unknownSinceNanos = new ConcurrentHashMap<>();

    public NeededImages(DeployContext context, ImageFollowers followers) {
        this.context = context;
        this.followers = followers;
    }

    /**
     * Adds the state of a version's images to the inspection of its files, and starts any repair needed. Blocking.
     *
     * @param verify whether to read the images and verify their digests
     */
    public Inspection inspect(Application application, Inspection files, boolean verify) throws IOException {
        Inspection result = files;
        for (Application.Image image : application.images()) {
            Optional<Inspection> obstacle = findObstacle(image, files, verify);
            if (obstacle.isPresent() && result.presence() != Inspection.Presence.BLOCKED) {
                result = obstacle.get();
            }
        }
        return result;
    }

    private Optional<Inspection> findObstacle(Application.Image image, Inspection files, boolean verify)
            throws IOException {
        String name = "the image " + image.repository() + "@sha256:"
                + VersionId.abbreviate(image.digest().substring(image.digest().indexOf(':') + 1));
        if (followers.mirrorPort() == 0) {
            return Optional.of(files.withObstacle(
                    Inspection.Presence.BLOCKED,
                    name + " needs a standalone node with banyan.mirror.port; set it there"));
        }
        PushedImage pushed = followers.imagesToServeWithAuxiliary(image.repository()).stream()
                .filter(one -> one.digest().equals(image.digest()))
                .findFirst()
                .orElse(null);
        if (pushed == null) {
            return Optional.of(files.withObstacle(
                    isRecordExpected(image) ? Inspection.Presence.AWAITS_IMAGE : Inspection.Presence.BLOCKED,
                    name + " is missing, because it has been removed or was not pushed to this member; push it again"));
        }
        unknownSinceNanos.remove(image);
        ImageState state = checkStateAndRepair(pushed, verify);
        return switch (state.kind()) {
            case READY -> Optional.empty();
            case FAILED ->
                Optional.of(files.withObstacle(Inspection.Presence.BLOCKED, name + " is missing: " + state.detail()));
            default ->
                Optional.of(files.withObstacle(
                        Inspection.Presence.AWAITS_IMAGE, name + " is missing, and is being downloaded"));
        };
    }

    /** Whether the record of the image's push may still arrive. The first call for an image starts the timeout. */
    private boolean isRecordExpected(Application.Image image) {
        if (unknownSinceNanos.size() > UNKNOWN_IMAGES_MAX) {
            unknownSinceNanos.clear();
        }
        long nowNanos = context.nowNanos();
        return nowNanos - unknownSinceNanos.computeIfAbsent(image, _ -> nowNanos) < RECORD_TIMEOUT.toNanos();
    }

    private ImageState checkStateAndRepair(PushedImage image, boolean verify) throws IOException {
        ImageFollower follower = followers.followerOf(image.repository()).orElse(null);
        if (follower == null) {
            return ImageState.of(ImageState.Kind.FETCHING);
        }
        ImageState state = follower.state(image);
        if (state.kind() == ImageState.Kind.READY) {
            DeployedVersions copies = context.versionsOf(context.storedImageName(image.repository()))
                    .orElseThrow();
            VersionId id = DeployedVersions.idOf(image.content());
            if ((verify && copies.verify(id).isPresent()) || !copies.hasUnmodifiedCopy(id)) {
                follower.verify(image.content());
                return ImageState.of(ImageState.Kind.FETCHING);
            }
        }
        return state;
    }

    /** The environment variables that name the images on this member's mirror. */
    public Map<String, String> variables(Application application) {
        return variables(application.images(), followers.mirrorPort());
    }

    /**
     * The variables for a mirror on this port: one for the first image, one for all, and one for each image. The latter
     * is named after the repository's last path segment, and is omitted if two images would share it.
     */
    public static Map<String, String> variables(List<Application.Image> images, int port) {
        String mirror = "localhost:" + port + "/";
        Map<String, String> variables = new HashMap<>();
        variables.put("BANYAN_IMAGE", images.isEmpty() ? "" : mirror + images.getFirst());
        variables.put(
                "BANYAN_IMAGES", images.stream().map(image -> mirror + image).collect(Collectors.joining(" ")));
        images.stream()
                .collect(Collectors.groupingBy(NeededImages::variableName))
                .forEach((variable, named) -> {
                    if (named.size() == 1) {
                        variables.put(variable, mirror + named.getFirst());
                    }
                });
        return variables;
    }

    private static String variableName(Application.Image image) {
        String last = image.repository().substring(image.repository().lastIndexOf('/') + 1);
        return "BANYAN_IMAGE_" + last.toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]", "_");
    }
}
