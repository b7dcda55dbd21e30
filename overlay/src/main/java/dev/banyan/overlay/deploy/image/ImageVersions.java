package dev.banyan.overlay.deploy.image;

import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.platform.FileLinks;
import dev.banyan.overlay.base.platform.FileStatus;
import dev.banyan.overlay.base.storage.ContentIndex;
import dev.banyan.overlay.deploy.common.DeployContext;
import dev.banyan.overlay.deploy.common.DeployedVersions;
import dev.banyan.overlay.deploy.common.DeploymentFile;
import dev.banyan.overlay.deploy.core.Content;
import dev.banyan.overlay.deploy.core.Follower;
import dev.banyan.overlay.files.release.core.VersionId;
import dev.banyan.overlay.files.release.store.Integrity;
import dev.banyan.overlay.files.release.store.StoredImages;
import dev.banyan.overlay.files.release.store.StoredVersion;
import dev.banyan.overlay.files.release.store.Versions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The images of one repository on disk. Each is an OCI layout, stored like a version of a deployment. Blocking; not thread-safe. */
final class ImageVersions {
    private static final Logger LOG = LoggerFactory.getLogger(ImageVersions.class);

    private final String group;
    private final DeployedVersions deployed;
    private final Versions versions;

    ImageVersions(DeployContext context, Path directory, String name) {
        this.group = context.group();
        this.deployed = new DeployedVersions(context.storage().directories(), directory, name);
        this.versions = context.storage().directories().versions(directory, name);
    }

    /** The copies of these versions that are complete and not known to be modified, in the same order. */
    Map<Content, StoredVersion> findIntact(List<Content> contents) throws IOException {
        Map<VersionId, StoredVersion> intact = new HashMap<>();
        versions.all().stream()
                .filter(version -> version.modification().isEmpty() && checkComplete(version))
                .forEach(version -> intact.put(version.metadata().id(), version));
        Map<Content, StoredVersion> found = new LinkedHashMap<>();
        for (Content content : contents) {
            Optional.ofNullable(intact.get(DeployedVersions.idOf(content)))
                    .ifPresent(version -> found.put(content, version));
        }
        return found;
    }

    /** Returns true if all files are present. If one is missing, also records the version as modified. */
    private boolean checkComplete(StoredVersion version) {
        Optional<String> missing = Integrity.findMissingFile(version, versions.opener());
        if (missing.isPresent() && Files.exists(version.directory())) {
            LOG.warn("{} is damaged, and is downloaded again: {}", version.directory(), missing.get());
            try {
                version.recordModification(missing);
            } catch (IOException e) {
                LOG.debug("cannot record the condition of {}", version.directory(), e);
            }
        }
        return missing.isEmpty();
    }

    /** Verifies a version and records any modification, so that {@link #findIntact} omits the version. Throws if that cannot be recorded. */
    void verify(Content content) throws IOException {
        Optional<String> unsavedModification = deployed.verify(DeployedVersions.idOf(content));
        if (unsavedModification.isPresent()) {
            throw new IOException(unsavedModification.get());
        }
    }

    /**
     * The versions that {@link #retain} last pinned. If that list is unreadable, returns all {@code known} versions, since any may have been
     * pinned.
     */
    List<Content> pinned(List<Content> known) throws IOException {
        return deployed.state()
                .map(DeploymentFile::pinned)
                .orElse(
                        Files.exists(versions.layout().deploymentFile())
                                ? known.stream().distinct().toList()
                                : List.of());
    }

    /**
     * Pins the intact and the damaged versions, so that all others can be pruned. Makes the first intact version
     * current, so that the next transfer can reuse its data. Does nothing if there is no intact version.
     *
     * @param damaged versions that the member has served, and must remember across a restart until they are repaired
     */
    void retain(Map<Content, StoredVersion> intact, List<Content> damaged) throws IOException {
        List<Content> pinned =
                Stream.concat(intact.keySet().stream(), damaged.stream()).toList();
        DeploymentFile state = DeploymentFile.of(group, pinned, Follower.Stored.NONE);
        if (intact.isEmpty()) {
            return;
        }
        if (!deployed.state().equals(Optional.of(state))) {
            deployed.storeState(state);
        }
        StoredVersion firstIntact = intact.values().iterator().next();
        if (versions.current()
                .filter(current -> current.number() == firstIntact.number())
                .isEmpty()) {
            deployed.activate(firstIntact, 0, "image/" + UUID.randomUUID());
        }
    }

    /** Deletes all versions, if this group has stored them. */
    void delete() throws IOException {
        if (deployed.state().filter(state -> state.group().equals(group)).isPresent()) {
            deployed.delete(true);
            deployed.storeState(DeploymentFile.of(group, List.of(), Follower.Stored.NONE));
        }
    }

    /**
     * Replaces the blobs that the node also has elsewhere with hard links. Such duplicates come from earlier releases of Banyan, from small
     * images, and from concurrent downloads. If hard links are unsupported, each version keeps its own copy.
     */
    static void hardLinkDuplicateBlobs(StoredVersion added, ContentIndex index) {
        Path temporaryLink = added.directory().resolve("blob" + AtomicFile.TEMPORARY_SUFFIX);
        try (Stream<Path> blobs = Files.list(added.files().resolve(StoredImages.BLOBS))) {
            for (Path blob : blobs.toList()) {
                // All copies of a blob choose the file with the most hard links, and so converge on it.
                Path mostLinked = index.withDigest(String.valueOf(blob.getFileName()), Files.size(blob)).stream()
                        .filter(other -> isLinkable(other, blob))
                        .max(Comparator.comparingInt(ImageVersions::linkCount))
                        .orElse(blob);
                if (linkCount(mostLinked) >= linkCount(blob)
                        && !mostLinked.equals(blob)
                        && Files.mismatch(mostLinked, blob) < 0) {
                    Files.deleteIfExists(temporaryLink);
                    AtomicFile.at(blob).moveFrom(FileLinks.createHard(temporaryLink, mostLinked));
                }
            }
        } catch (IOException e) {
            LOG.warn("{} keeps its own copy of layers that other images have too: {}", added.directory(), e.toString());
        }
    }

    /**
     * Whether {@code other} is a separate file with the blob's name. Comparing names excludes cache entries, which are
     * never fsynced and so must not replace a blob.
     */
    private static boolean isLinkable(Path other, Path blob) {
        try {
            return Objects.equals(other.getFileName(), blob.getFileName()) && !Files.isSameFile(other, blob);
        } catch (IOException e) {
            return false;
        }
    }

    private static int linkCount(Path file) {
        try {
            FileStatus.Identity identity = FileStatus.of(file).identity();
            return identity == null ? 1 : identity.linkCount();
        } catch (IOException e) {
            return 0;
        }
    }
}
