package dev.banyan.overlay.base.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes clones (reflinks): copies that share their blocks with the original until either is modified, on file systems
 * such as XFS and Btrfs. Runs {@code cp --reflink}, because if {@link Files#copy} cannot clone a file, it silently
 * writes a full copy, for which no space has been reserved. Blocking; thread-safe.
 */
public final class Clones {
    private static final Logger LOG = LoggerFactory.getLogger(Clones.class);

    /** The file system types on which cloning is attempted. */
    private static final Set<String> FILE_SYSTEM_TYPES = Set.of("xfs", "btrfs", "bcachefs", "zfs", "ocfs2");

    /** Caches the result of {@link #mayBeSupportedIn}, with one entry per mounted file system. */
    private static final Map<Object, Boolean> SUPPORTED = new ConcurrentHashMap<>();

    private Clones() {}

    /** Whether the file system of a directory may support clones. */
    public static boolean mayBeSupportedIn(Path directory) {
        return SUPPORTED.computeIfAbsent(FileSystemSpace.idOf(directory), _ -> {
            try {
                return FILE_SYSTEM_TYPES.contains(Files.getFileStore(directory).type());
            } catch (IOException e) {
                LOG.debug("cannot find the file system of {}", directory, e);
                return false;
            }
        });
    }

    /**
     * Copies a file, link or empty directory with its attributes. {@link Files#copy} fills holes, and nothing else in
     * Java preserves ACLs, so a large file is left to GNU {@code cp} if the system has it.
     */
    public static void copyWithAttributes(Path from, Path to) throws IOException {
        boolean isLarge =
                Files.isRegularFile(from, LinkOption.NOFOLLOW_LINKS) && Files.size(from) >= ContentIndex.FILE_BYTES_MIN;
        if (!isLarge
                || !SystemCommand.succeeds(List.of(
                        "cp", "--sparse=auto", "--preserve=all", "-PT", "--", from.toString(), to.toString()))) {
            Files.copy(
                    from,
                    to,
                    LinkOption.NOFOLLOW_LINKS,
                    StandardCopyOption.COPY_ATTRIBUTES,
                    StandardCopyOption.REPLACE_EXISTING);
        }
    }

    /**
     * Clones files into a directory, keeping their file names, which must be distinct. A file that cannot be cloned is
     * missing or empty in that directory.
     *
     * @param directory must exist, and be private to the caller
     */
    public static void cloneInto(Path directory, List<Path> files) {
        SystemCommand.run(
                List.of("cp", "--reflink=always", "--no-dereference", "--target-directory=.", "--"),
                files.stream().map(file -> file.toAbsolutePath().toString()).toList(),
                Optional.of(directory));
    }
}
