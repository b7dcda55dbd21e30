package dev.banyan.server.admin.registry;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.base.storage.ContentIndex;
import dev.banyan.overlay.deploy.core.AuxiliaryImages;
import dev.banyan.overlay.deploy.core.PushedImage;
import dev.banyan.overlay.deploy.core.Selectors;
import dev.banyan.overlay.deploy.image.ImageCommands;
import dev.banyan.server.access.Caller;
import dev.banyan.server.access.Verb;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The images and blobs that a caller may see in one repository. Every lookup of the registry goes through this class, so no response
 * depends on content outside the caller's access grant. Blocking.
 */
record VisibleContent(ImageCommands commands, StagingArea staging, Caller caller, String repository) {
    /** A blob's file. If the file is damaged, run {@code repair}, which replaces or deletes it. */
    record Blob(Path file, Runnable repair) {}

    StagingArea.Owner owner() {
        return new StagingArea.Owner(caller.grant().name(), repository);
    }

    /** The label selector that limits the caller's grant to some members; empty for all members. */
    String selector() {
        return caller.grant().permissions().selector();
    }

    /** Returns the visible images of the repository, the newest first. */
    List<PushedImage> images() {
        return commands.catalog().withAuxiliary(repository).stream()
                .filter(this::isVisible)
                .toList();
    }

    private boolean isVisible(PushedImage image) {
        return caller.coversSelector(image.selector()) || targetsAllGrantMembers(image);
    }

    /** Whether an image targets every member that the grant's selector matches. */
    boolean targetsAllGrantMembers(PushedImage image) {
        return Selectors.implies(selector(), image.selector());
    }

    /** Whether the caller may use the blobs of {@code other}: true for this repository and any that it may push to. */
    private boolean mayUseBlobsOf(String other) {
        return other.equals(repository) || caller.can(Verb.PUSH, other);
    }

    /** The digest of the manifest that a tag or a digest names, if there is one. */
    Optional<String> resolve(String reference) {
        return images().stream()
                .filter(image -> image.tag().equals(reference) || image.digest().equals(reference))
                .map(PushedImage::digest)
                .findFirst();
    }

    /** Finds a blob in a stored image of the repository, without reading it. */
    Optional<Blob> storedBlob(String digest) {
        return storedBlobs(repository::equals, digest).findFirst();
    }

    private Stream<Blob> storedBlobs(Predicate<String> repositories, String digest) {
        return commands.catalog().all().stream()
                .filter(image ->
                        repositories.test(AuxiliaryImages.mainRepositoryOf(image.repository())) && isVisible(image))
                .map(commands::copyOf)
                .flatMap(copy -> copy.blob(digest).map(file -> new Blob(file, copy.verify())).stream());
    }

    /** Finds a stored or staged blob of the repository, without reading it. */
    Optional<Blob> blob(String digest) {
        return storedBlob(digest)
                .or(() -> staging.find(owner(), digest)
                        .map(file -> new Blob(file, () -> staging.remove(owner(), digest))));
    }

    /** Finds an undamaged blob in any repository that {@link #mayUseBlobsOf} accepts. Hashes stored blobs, and repairs damaged ones. */
    Optional<Path> intactBlob(String digest) {
        Optional<Path> staged = staging.find(owner(), digest)
                .or(() -> staging.findShared(caller.grant().name(), this::mayUseBlobsOf, digest));
        if (staged.isPresent()) {
            return staged;
        }
        for (Blob blob : storedBlobs(this::mayUseBlobsOf, digest).toList()) {
            if (ContentIndex.hasDigest(blob.file(), digest.substring(Sha256.PREFIX.length()))) {
                return Optional.of(blob.file());
            }
            blob.repair().run();
        }
        return Optional.empty();
    }
}
