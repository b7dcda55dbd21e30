package dev.banyan.overlay.deploy;

import dev.banyan.overlay.deploy.core.Content;
import dev.banyan.overlay.deploy.core.Follower;
import dev.banyan.overlay.digest.Sha256;
import dev.banyan.overlay.durable.AtomicFile;
import dev.banyan.overlay.release.core.VersionId;
import dev.banyan.overlay.release.store.StoredVersion;
import dev.banyan.overlay.release.store.Versions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The images of one repository on disk. Each is a version of one deployed name, and an OCI layout. Blocking; one thread. */
final class ImageVersions {
    private static final Logger LOG = LoggerFactory.getLogger(ImageVersions.class);
    private static final Pattern NAME = Pattern.compile("banyan-image-[a-z0-9_-]*-[0-9a-f]{16}");
    private static final int READABLE_CHARS_MAX = 60;
    private static final String BLOBS = "blobs/sha256";

    private final String group;
    private final DeployedName deployed;
    private final Versions versions;

    ImageVersions(DeployContext context, Path directory, String name) {
        this.group = context.host().group();
        this.deployed = new DeployedName(context.storage().directories(), directory, name);
        this.versions = context.storage().directories().versions(directory, name);
    }

    /** The name under which members store a repository. */
    static String name(String group, String repository) {
        String readable = repository.substring(Math.max(0, repository.length() - READABLE_CHARS_MAX));
        return "banyan-image-" + readable.replaceAll("[^a-z0-9-]", "_") + "-"
                + Sha256.hex(group + " " + repository).substring(0, 16);
    }

    static boolean isName(String name) {
        return NAME.matcher(name).matches();
    }

    /** The copies of these versions that are not known to be modified, in the same order. */
    Map<Content, StoredVersion> find(List<Content> contents) throws IOException {
        Map<VersionId, StoredVersion> intact = new HashMap<>();
        versions.all().stream()
                .filter(version -> version.modification().isEmpty())
                .forEach(version -> intact.put(version.metadata().id(), version));
        Map<Content, StoredVersion> found = new LinkedHashMap<>();
        for (Content content : contents) {
            Optional.ofNullable(intact.get(DeployedName.idOf(content)))
                    .ifPresent(version -> found.put(content, version));
        }
        return found;
    }

    /** Reads a version, so that it is no longer found if it is modified. */
    void verify(Content content) throws IOException {
        Optional<String> unrecorded = deployed.verify(DeployedName.idOf(content));
        if (unrecorded.isPresent()) {
            throw new IOException(unrecorded.get());
        }
    }

    /** The versions that were last retained. If that list is lost, any of the {@code known} ones may have been. */
    List<Content> pinned(List<Content> known) throws IOException {
        return deployed.state()
                .map(DeploymentFile::pinned)
                .orElse(
                        Files.exists(versions.layout().deploymentFile())
                                ? known.stream().distinct().toList()
                                : List.of());
    }

    /**
     * Lets all other versions be pruned, and makes the first one current, which is the base of the next transfer.
     *
     * @param damaged versions that the member has served, and must remember across a restart until they are repaired
     */
    void retain(Map<Content, StoredVersion> held, List<Content> damaged) throws IOException {
        List<Content> pinned =
                Stream.concat(held.keySet().stream(), damaged.stream()).toList();
        DeploymentFile state = DeploymentFile.of(group, pinned, Follower.Stored.NONE);
        if (held.isEmpty()) {
            return;
        }
        if (!deployed.state().equals(Optional.of(state))) {
            deployed.store(state);
        }
        StoredVersion newest = held.values().iterator().next();
        if (versions.current()
                .filter(current -> current.number() == newest.number())
                .isEmpty()) {
            deployed.activate(newest, 0, "image/" + UUID.randomUUID());
        }
    }

    /** Deletes all versions, if this group has stored them. */
    void delete() throws IOException {
        if (deployed.state().filter(state -> state.group().equals(group)).isPresent()) {
            deployed.delete(true);
            deployed.store(DeploymentFile.of(group, List.of(), Follower.Stored.NONE));
        }
    }

    /** Replaces the blobs that other versions have too with hard links. Without hard links, each version keeps its copy. */
    static void shareBlobs(StoredVersion added, Collection<StoredVersion> others) {
        Path link = added.directory().resolve("blob" + AtomicFile.TEMPORARY_SUFFIX);
        try (Stream<Path> blobs = Files.list(added.files().resolve(BLOBS))) {
            for (Path blob : blobs.toList()) {
                Path same = others.stream()
                        .filter(other -> other.number() != added.number())
                        .map(other -> other.files().resolve(BLOBS).resolve(blob.getFileName()))
                        .filter(Files::isRegularFile)
                        .findFirst()
                        .orElse(blob);
                if (!Files.isSameFile(same, blob) && Files.mismatch(same, blob) < 0) {
                    Files.deleteIfExists(link);
                    AtomicFile.at(blob).moveFrom(Files.createLink(link, same));
                }
            }
        } catch (IOException | UnsupportedOperationException e) {
            LOG.warn("{} keeps its own copy of layers that other images have too: {}", added.directory(), e.toString());
        }
    }
}
