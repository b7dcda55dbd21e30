package dev.banyan.overlay.files.release.store;

import dev.banyan.overlay.base.json.JsonFile;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.platform.Permissions;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.disk.StoredName;
import dev.banyan.overlay.engine.bulk.transfer.ReleaseStamp;
import dev.banyan.overlay.files.release.core.VersionHistory;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The on-disk layout of the versions of one received directory, NAME. Blocking.
 *
 * <pre>
 * NAME                            link to the current version: NAME.versions/2/files
 * NAME.versions/banyan-state      {@link State}; also marks the directory as Banyan's
 * NAME.versions/banyan-deployment {@code DeploymentFile}, if the name is deployed
 * NAME.versions/2/files           the directory as it was sent
 * NAME.versions/2/table           the manifest: its names, modes, times and links
 * NAME.versions/2/about           {@link VersionMetadata}
 * .NAME.versions/1/...            hidden variant, from older nodes or if NAME.versions is taken; never moved,
 *                                 because programs may be running there
 * </pre>
 */
public final class VersionLayout {
    /** The name prefix of the temporary link that is renamed to NAME in order to activate a version. */
    static final String NEXT_LINK_PREFIX = "next";

    private static final Logger LOG = LoggerFactory.getLogger(VersionLayout.class);
    private static final Pattern NEXT_LINK = Pattern.compile(NEXT_LINK_PREFIX + "(\\.\\d+)?");
    private static final String STATE_FILE = "banyan-state";
    private static final String DEPLOYMENT_FILE = "banyan-deployment";
    private static final Pattern ANY_BUT_TEMPORARY_STATE_FILE =
            Pattern.compile("(?!" + Pattern.quote(STATE_FILE + AtomicFile.TEMPORARY_SUFFIX) + "$).*", Pattern.DOTALL);

    private final Path target;
    private final Path visible;
    private final Path hidden;

    /** From {@link VersionHistory}: the last applied stamp, and the numbers of the last two good versions. */
    record State(int format, long appliedMillis, String appliedTransfer, List<Integer> good) {
        static final int FORMAT = 1;
        static final State INITIAL = of(VersionHistory.EMPTY);

        State {
            Objects.requireNonNull(appliedTransfer, "appliedTransfer");
            good = List.copyOf(Objects.requireNonNullElse(good, List.of()));
        }

        static State of(VersionHistory history) {
            ReleaseStamp applied = history.applied();
            return new State(FORMAT, applied.millis(), applied.transfer(), history.goodNumbers());
        }

        ReleaseStamp applied() {
            return new ReleaseStamp(appliedMillis, appliedTransfer);
        }
    }

    VersionLayout(Path target) {
        this.target = target;
        this.visible = StoredName.versions(target);
        this.hidden = StoredName.hiddenVersionsDirectory(target);
    }

    /** The names under which directories were received into this directory, including those whose link was removed. */
    public static List<String> names(Path receiveDirectory) throws IOException {
        return list(receiveDirectory, StoredName::isVersionsDirectory).stream()
                .map(StoredName::nameFromVersionsDirectory)
                .distinct()
                .sorted()
                .toList();
    }

    private Path directoryForNewVersions() throws IOException {
        boolean isFree = !Files.exists(visible, LinkOption.NOFOLLOW_LINKS)
                || (isDirectory(visible)
                        && list(visible, named(ANY_BUT_TEMPORARY_STATE_FILE)).isEmpty());
        return isFree || hasStateFile(visible) ? visible : hidden;
    }

    private static boolean isDirectory(Path path) {
        return Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS);
    }

    private static boolean hasStateFile(Path directory) {
        return isDirectory(directory) && Files.exists(directory.resolve(STATE_FILE), LinkOption.NOFOLLOW_LINKS);
    }

    /** The versions directories that exist and belong to Banyan. */
    private List<Path> directories() {
        List<Path> directories = new ArrayList<>();
        if (!visible.equals(hidden) && hasStateFile(visible)) {
            directories.add(visible);
        }
        if (isDirectory(hidden)) {
            directories.add(hidden);
        }
        return directories;
    }

    /** Whether the path is directly within one of the versions directories. */
    boolean contains(Path version) {
        return directories().contains(version.getParent());
    }

    /** Fails if a file that Banyan does not manage occupies the name, or if versions would be written through a link. */
    void requireNameUsable() throws IOException {
        if (Files.isSymbolicLink(directoryForNewVersions())) {
            throw StoreException.nameRefused("cannot receive the directory " + target + ": its version directory "
                    + directoryForNewVersions() + " is a symbolic link; remove the link");
        }
        if (Files.exists(target, LinkOption.NOFOLLOW_LINKS) && !StoredName.isReceivedDirectory(target)) {
            String what = isDirectory(target) ? "a directory" : Files.isSymbolicLink(target) ? "a link" : "a file";
            throw StoreException.nameRefused("cannot receive the directory " + target + ": " + what
                    + " with this name exists and is not managed by Banyan; move or remove it");
        }
    }

    /** Creates the directory for new versions if necessary, and returns it. */
    public Path createVersionsDirectory() throws IOException {
        Path directory = directoryForNewVersions();
        if (!isDirectory(directory)) {
            createOpenToAll(directory);
        }
        if (!hasStateFile(directory)) {
            JsonFile.write(directory.resolve(STATE_FILE), readState());
        }
        return directory;
    }

    /** Creates a directory durably, with the permissions of {@link #openToAll}. Missing parents get the default permissions. */
    static void createOpenToAll(Path directory) throws IOException {
        AtomicFile.at(Objects.requireNonNull(directory.getParent())).createDirectories();
        AtomicFile.at(directory).withSetup(VersionLayout::openToAll).createDirectories();
    }

    /** Makes a directory readable for all despite the umask, so that only the modes of the sent files decide who may read them. */
    static void openToAll(Path directory) throws IOException {
        Permissions.set(directory, "rwxr-xr-x");
    }

    State readState() {
        for (Path directory : directories()) {
            if (hasStateFile(directory)) {
                try {
                    return JsonFile.read(directory.resolve(STATE_FILE), State.class, State.FORMAT);
                } catch (IOException e) {
                    LOG.warn("ignoring {}: {}", directory.resolve(STATE_FILE), e.toString());
                }
            }
        }
        return State.INITIAL;
    }

    void writeState(State state, FileOpener opener) throws IOException {
        JsonFile.write(createVersionsDirectory().resolve(STATE_FILE), state, opener);
    }

    /** The path of the name's {@code DeploymentFile}. The file need not exist. */
    public Path deploymentFile() throws IOException {
        return directoryForNewVersions().resolve(DEPLOYMENT_FILE);
    }

    /** The entries of the versions directories whose file names match the pattern. */
    List<Path> entries(Pattern pattern) throws IOException {
        List<Path> found = new ArrayList<>();
        for (Path directory : directories()) {
            found.addAll(list(directory, named(pattern)));
        }
        return found;
    }

    private static DirectoryStream.Filter<Path> named(Pattern pattern) {
        return path -> pattern.matcher(String.valueOf(path.getFileName())).matches();
    }

    private static List<Path> list(Path directory, DirectoryStream.Filter<Path> filter) throws IOException {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> paths = Files.newDirectoryStream(directory, filter)) {
            paths.forEach(found::add);
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        return List.copyOf(found);
    }

    /**
     * Deletes leftover temporary links, then the versions directories that are empty. Other programs' files stay.
     *
     * @param withState whether the name has no version left, so that its state file is deleted too, unless the name is
     *     deployed
     */
    void deleteEmptyDirectories(boolean withState) throws IOException {
        for (Path directory : directories()) {
            for (Path link : list(directory, named(NEXT_LINK))) {
                if (Files.isSymbolicLink(link) && Files.readSymbolicLink(link).startsWith(directory.getFileName())) {
                    Files.delete(link);
                }
            }
            if (withState && !Files.exists(directory.resolve(DEPLOYMENT_FILE))) {
                Files.deleteIfExists(directory.resolve(STATE_FILE));
            }
            try {
                Files.deleteIfExists(directory);
            } catch (DirectoryNotEmptyException e) {
                LOG.debug("{} is still in use", directory);
            }
        }
    }
}
