package dev.banyan.overlay.files.release.store;

import dev.banyan.overlay.base.json.JsonFile;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.platform.FileLinks;
import dev.banyan.overlay.base.platform.RawNames;
import dev.banyan.overlay.base.storage.ContentIndex;
import dev.banyan.overlay.engine.bulk.disk.CommitGuard;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.disk.StoredName;
import dev.banyan.overlay.files.release.manifest.ManifestEntry;
import dev.banyan.overlay.files.release.manifest.ManifestReader;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces paths in a release's version with symbolic links to storage that outlives the version. Each step is
 * idempotent and deletes no data. Blocking.
 *
 * <pre>
 * NAME.shared/logs               the shared storage
 * NAME.versions/2/files/logs     a link to it
 * NAME.versions/2/shipped/logs   what the version had at that path, if anything; used by verification and transfers
 * NAME.versions/2/shared         the list of linked paths
 * </pre>
 */
public record SharedPaths(Path versionDirectory) {

    private static final Logger LOG = LoggerFactory.getLogger(SharedPaths.class);
    private static final String SHIPPED = "shipped";
    private static final String LIST_FILE = "shared";
    private static final String DISPLACED_PREFIX = "displaced-";

    /** The location of the file that was sent for a manifest path: in {@code shipped} if a link has replaced it, else in {@code files}. */
    Path sentLocation(Path relative) {
        Path shipped = versionDirectory.resolve(SHIPPED);
        boolean isMoved = shipped.toFile().exists()
                && !relative.toString().isEmpty()
                && Files.exists(shipped.resolve(relative), LinkOption.NOFOLLOW_LINKS);
        return (isMoved ? shipped : Versions.filesIn(versionDirectory)).resolve(relative);
    }

    /** Returns {@link #sentLocation} for many paths in quick succession, without its system call if nothing has been moved. */
    UnaryOperator<Path> locator() {
        return versionDirectory.resolve(SHIPPED).toFile().exists()
                ? this::sentLocation
                : Versions.filesIn(versionDirectory)::resolve;
    }

    /** The directories that contain the version's own files, whether their paths are linked or not. */
    List<Path> roots() {
        return List.of(Versions.filesIn(versionDirectory), versionDirectory.resolve(SHIPPED));
    }

    /** The files and directories that an application put in place of a link, and that relinking moved aside. */
    List<Path> displacedFiles() {
        return ContentIndex.list(versionDirectory, Integer.MAX_VALUE).stream()
                .filter(path -> String.valueOf(path.getFileName()).startsWith(DISPLACED_PREFIX))
                .toList();
    }

    public List<String> linkedPaths() throws IOException {
        Path list = versionDirectory.resolve(LIST_FILE);
        try {
            return Files.exists(list) ? List.of(JsonFile.read(list, String[].class)) : List.of();
        } catch (IOException e) {
            if (!JsonFile.isDamage(e)) {
                throw e;
            }
            LOG.warn("{} is damaged, so the version is searched for its links: {}", list, e.getMessage());
            return findLinks();
        }
    }

    private List<String> findLinks() throws IOException {
        Path versions = Objects.requireNonNull(versionDirectory.getParent());
        Path storage = versions.resolveSibling(StoredName.nameFromVersionsDirectory(versions) + SharedStorage.SUFFIX);
        Path files = Versions.filesIn(versionDirectory);
        List<String> paths = new ArrayList<>();
        try (Stream<Path> links =
                Files.find(files, Integer.MAX_VALUE, (_, attributes) -> attributes.isSymbolicLink())) {
            for (Path link : links.sorted().toList()) {
                Path relative = files.relativize(link);
                if (isOwnLink(link, relative, storage)) {
                    paths.add(relative.toString());
                }
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        return paths;
    }

    /** Whether these paths are linked, themselves or through a parent, and all links are intact. */
    public boolean areLinked(List<String> paths) throws IOException {
        List<String> linked = linkedPaths();
        return paths.stream().allMatch(path -> linked.stream().anyMatch(Path.of(path)::startsWith))
                && linked.stream().allMatch(path -> {
                    Path link = Versions.filesIn(versionDirectory).resolve(path);
                    return Files.isSymbolicLink(link)
                            && (Files.exists(link) || !SharedStorage.looksLikeDirectory(path));
                });
    }

    /** Fails if a parent of a shared path is a link or a file instead of a directory. {@code files} is the version's root. */
    public static void requireDirectoryParents(Path files, List<String> paths) throws StoreException {
        for (String path : paths) {
            for (Path parent = Path.of(path).getParent(); parent != null; parent = parent.getParent()) {
                if (Files.exists(files.resolve(parent), LinkOption.NOFOLLOW_LINKS)
                        && !Files.isDirectory(files.resolve(parent), LinkOption.NOFOLLOW_LINKS)) {
                    throw notDirectory(Path.of(path), parent);
                }
            }
        }
    }

    /** As {@link #requireDirectoryParents(Path, List)}, for a version that is not on disk. */
    public static void requireDirectoryParents(ManifestReader entries, List<String> paths) throws IOException {
        while (!paths.isEmpty() && entries.hasNext()) {
            ManifestEntry entry = entries.next();
            for (String path : paths) {
                if (entry.kind() != ManifestEntry.Kind.DIRECTORY && path.startsWith(entry.displayPath() + "/")) {
                    throw notDirectory(Path.of(path), RawNames.toPath(entry.path()));
                }
            }
        }
    }

    private static StoreException notDirectory(Path shared, Path parent) {
        return StoreException.nameRefused("cannot share " + shared + ": " + parent
                + " is a link or a file in this version; share that path instead");
    }

    /**
     * Links these paths to the shared storage, and restores all other paths that were linked.
     *
     * @param running the current version, whose data at these paths is carried over
     */
    public void link(SharedStorage shared, List<String> paths, Optional<StoredVersion> running) throws IOException {
        link(shared, paths, running, false);
    }

    /**
     * Links these paths for a hook that runs before the activation, such as a migration. If the running version does
     * not share a path yet, the link points to that version's data, because a copy would diverge before the activation.
     * {@link #link} replaces such links.
     */
    public void linkProvisionally(SharedStorage shared, List<String> paths, Optional<StoredVersion> running)
            throws IOException {
        link(shared, paths, running, true);
    }

    private void link(SharedStorage shared, List<String> paths, Optional<StoredVersion> running, boolean isProvisional)
            throws IOException {
        Path storage = shared.root();
        List<String> before = linkedPaths();
        for (String path : before) {
            if (!paths.contains(path)) {
                restoreOriginal(Path.of(path), storage);
            }
        }
        // Check before writing the list: a listed path with an invalid parent could not be restored, so all later calls
        // for this version would fail.
        requireDirectoryParents(Versions.filesIn(versionDirectory), paths);
        if (!before.equals(paths)) {
            JsonFile.write(versionDirectory.resolve(LIST_FILE), paths);
        }
        for (String path : paths) {
            Path relative = Path.of(path);
            Path inVersion = createParents(Versions.filesIn(versionDirectory), relative);
            if (isProvisional && running.isPresent() && shared.hasUnsharedData(relative, running.get())) {
                restoreOriginal(relative, storage);
                replaceWithLink(inVersion, relative, running.get().files());
                continue;
            }
            shared.prepare(path, running, Versions.filesIn(versionDirectory));
            if (!linksTo(inVersion, storage.resolve(relative))) {
                replaceWithLink(inVersion, relative, storage);
            }
        }
    }

    private static Path relativeTarget(Path link, Path shared) {
        return Objects.requireNonNull(link.getParent()).relativize(shared);
    }

    private static boolean linksTo(Path link, Path shared) throws IOException {
        return Files.isSymbolicLink(link) && Files.readSymbolicLink(link).equals(relativeTarget(link, shared));
    }

    /** Whether a link leads to the same path in the shared storage or in another version. */
    private boolean isOwnLink(Path link, Path relative, Path storage) throws IOException {
        if (!Files.isSymbolicLink(link)) {
            return false;
        }
        Path target = link.resolveSibling(Files.readSymbolicLink(link)).normalize();
        Path thisVersion = versionDirectory.normalize();
        return linksTo(link, storage.resolve(relative))
                || (target.endsWith(relative)
                        && target.startsWith(Objects.requireNonNull(thisVersion.getParent()))
                        && !target.startsWith(thisVersion));
    }

    private void replaceWithLink(Path inVersion, Path relative, Path targetRoot) throws IOException {
        withWritableParent(inVersion, () -> {
            if (isOwnLink(inVersion, relative, targetRoot)) {
                AtomicFile.at(inVersion).delete();
            }
            if (Files.exists(inVersion, LinkOption.NOFOLLOW_LINKS)) {
                Path shipped = createParents(versionDirectory, Path.of(SHIPPED).resolve(relative));
                // If the original is already saved, an application has replaced the link; keep its file as well.
                Path saved = Files.exists(shipped, LinkOption.NOFOLLOW_LINKS)
                        ? versionDirectory.resolve(DISPLACED_PREFIX + UUID.randomUUID())
                        : shipped;
                AtomicFile.at(saved).moveFrom(inVersion);
            }
            FileLinks.createSymbolic(inVersion, relativeTarget(inVersion, targetRoot.resolve(relative)));
            AtomicFile.at(inVersion).syncParent();
        });
    }

    private void restoreOriginal(Path relative, Path storage) throws IOException {
        Path inVersion = createParents(Versions.filesIn(versionDirectory), relative);
        Path shipped = versionDirectory.resolve(SHIPPED).resolve(relative);
        withWritableParent(inVersion, () -> {
            if (isOwnLink(inVersion, relative, storage)) {
                AtomicFile.at(inVersion).delete();
            }
            if (Files.exists(shipped, LinkOption.NOFOLLOW_LINKS)
                    && !Files.exists(inVersion, LinkOption.NOFOLLOW_LINKS)) {
                AtomicFile.at(inVersion).moveFrom(shipped);
            }
        });
        for (Path parent = relative.getParent();
                parent != null
                        && versionDirectory
                                .resolve(SHIPPED)
                                .resolve(parent)
                                .toFile()
                                .delete(); ) {
            parent = parent.getParent();
        }
    }

    /** Runs the step while the path's parent is writable. A build may have made that directory read-only. */
    static void withWritableParent(Path path, CommitGuard.Step step) throws IOException {
        File parent = Objects.requireNonNull(path.getParent()).toFile();
        boolean wasMadeWritable = !parent.canWrite() && parent.setWritable(true);
        try {
            step.run();
        } finally {
            if (wasMadeWritable && !parent.setWritable(false)) {
                LOG.warn("cannot make {} read-only again", parent);
            }
        }
    }

    /** Returns {@code root.resolve(relative)}, after creating the directories above it without following a link. */
    private static Path createParents(Path root, Path relative) throws IOException {
        for (int count = 1; count < relative.getNameCount(); count++) {
            Path parent = root.resolve(relative.subpath(0, count));
            if (!Files.exists(parent, LinkOption.NOFOLLOW_LINKS)) {
                withWritableParent(parent, () -> VersionLayout.createOpenToAll(parent));
            } else if (!Files.isDirectory(parent, LinkOption.NOFOLLOW_LINKS)) {
                throw notDirectory(relative, relative.subpath(0, count));
            }
        }
        return root.resolve(relative);
    }
}
