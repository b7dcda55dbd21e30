package dev.banyan.overlay.engine.bulk.disk;

import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * Determines the names under which received files and directories are stored on disk. The <em>target</em> of a
 * received directory is the path at which it appears. That path is a symbolic link to one of its stored versions.
 */
public final class StoredName {
    /** The subdirectory of a version that holds its files. */
    public static final String FILES = "files";

    private static final String VERSIONS_SUFFIX = ".versions";

    private StoredName() {}

    /**
     * Returns the directory in which the versions of a received directory are stored. Its name has no leading dot
     * unless the target's name has one, because web frameworks refuse to serve files below a hidden directory.
     */
    public static Path versions(Path target) {
        String name = String.valueOf(target.getFileName());
        return name.startsWith(".") ? hiddenVersionsDirectory(target) : target.resolveSibling(name + VERSIONS_SUFFIX);
    }

    /**
     * Returns the hidden directory in which earlier releases of Banyan stored the versions. This directory is also used
     * if an unrelated file or directory occupies the path that {@link #versions} returns.
     */
    public static Path hiddenVersionsDirectory(Path target) {
        return target.resolveSibling("." + target.getFileName() + VERSIONS_SUFFIX);
    }

    /** Whether this is a directory whose name {@link #versions} or {@link #hiddenVersionsDirectory} could return. */
    public static boolean isVersionsDirectory(Path path) {
        String name = String.valueOf(path.getFileName());
        return name.length() > VERSIONS_SUFFIX.length() + (name.startsWith(".") ? 1 : 0)
                && name.endsWith(VERSIONS_SUFFIX)
                && Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS);
    }

    /** Returns the name of the received directory whose versions are stored in {@code versions}. */
    public static String nameFromVersionsDirectory(Path versions) {
        String name = String.valueOf(versions.getFileName());
        return name.substring(name.startsWith(".") ? 1 : 0, name.length() - VERSIONS_SUFFIX.length());
    }

    /** Whether this is the link to a version of a received directory. */
    public static boolean isReceivedDirectory(Path target) throws IOException {
        return linkedVersion(target).isPresent();
    }

    /**
     * Returns the directory of the version to which the target links; empty if the target is not such a link. The link
     * may also be absolute, as when an operator has replaced it.
     */
    public static Optional<Path> linkedVersion(Path target) throws IOException {
        if (!Files.isSymbolicLink(target)) {
            return Optional.empty();
        }
        Path linked = target.resolveSibling(Files.readSymbolicLink(target));
        Optional<Path> version = versionOf(target, linked);
        // If a single file was deployed instead of a directory, the link points to that file, which is inside the
        // version's FILES directory.
        Path parent = linked.getParent();
        return version.isPresent() || parent == null ? version : versionOf(target, parent);
    }

    /**
     * Returns the version whose files are at {@code linked}, if there is one.
     *
     * @param linked must not be normalized: if the receive directory is reached through a link, removing {@code ..}
     *     could make the path refer to another file
     */
    private static Optional<Path> versionOf(Path target, Path linked) throws IOException {
        Path files = linked.normalize();
        int count = files.getNameCount();
        if (count >= 3 && files.endsWith(FILES)) {
            for (Path versions : List.of(versions(target), hiddenVersionsDirectory(target))) {
                Path version = versions.resolve(files.getName(count - 2));
                Path versionFiles = version.resolve(FILES);
                if (versionFiles.normalize().equals(files)
                        || (Files.exists(versionFiles)
                                && Files.exists(linked)
                                && Files.isSameFile(versionFiles, linked))) {
                    return Optional.of(version);
                }
            }
        }
        return Optional.empty();
    }

    /** Returns the name under which the content is stored: the file name or, for a download, a name derived from the cache key. */
    static String of(TransferHeader header) {
        return header.kind().cacheKey().map(StoredName::of).orElse(header.fileName());
    }

    /** Returns the file name of downloaded content: the SHA-256 of its cache key, in hexadecimal. */
    public static String of(String key) {
        return HexFormat.of().formatHex(Digests.ofAll(List.of(key.getBytes(StandardCharsets.UTF_8))));
    }
}
