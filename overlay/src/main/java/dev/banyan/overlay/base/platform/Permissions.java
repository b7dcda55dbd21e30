package dev.banyan.overlay.base.platform;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import org.jspecify.annotations.Nullable;

/**
 * File permissions. They are written as {@code ls -l} shows them, such as {@code rw-r-----}. Where a file system has ACLs instead of
 * modes, permissions that exclude other users become an {@linkplain OwnerOnlyAcl owner-only ACL}, and any other permissions leave the
 * inherited ACL in place.
 *
 * <p>All methods block.
 */
public final class Permissions {
    /** A file for its owner alone. */
    public static final String PRIVATE_FILE = "rw-------";

    /** A directory for its owner alone. */
    public static final String PRIVATE_DIRECTORY = "rwx------";

    private Permissions() {}

    /** Whether this path's file system has POSIX permission bits (modes). */
    public static boolean arePosix(Path path) {
        return hasView(path, "posix");
    }

    static boolean hasView(Path path, String view) {
        return path.getFileSystem().supportedFileAttributeViews().contains(view);
    }

    private static boolean needsAcl(Path path, String permissions) {
        return permissions.endsWith("---") && !arePosix(path) && hasView(path, "acl");
    }

    /** The attributes with which to create a file or directory; the umask applies. Call {@link #removeInheritedAcl} before writing to it. */
    public static FileAttribute<?>[] creationAttributes(Path path, String permissions) throws IOException {
        if (arePosix(path)) {
            return new FileAttribute<?>[] {
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
            };
        }
        return needsAcl(path, permissions)
                ? new FileAttribute<?>[] {OwnerOnlyAcl.attribute(path, permissions.charAt(2) == 'x')}
                : new FileAttribute<?>[0];
    }

    /** Removes the ACL entries that a new file may have inherited in addition to those of {@link #creationAttributes}. Does nothing where files have modes. */
    public static void removeInheritedAcl(Path created, String permissions) throws IOException {
        if (needsAcl(created, permissions)) {
            OwnerOnlyAcl.apply(created);
        }
    }

    /** Sets the permissions of an existing file or directory, whatever the umask. Follows links. */
    public static void set(Path path, String permissions) throws IOException {
        if (arePosix(path)) {
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions));
        } else {
            removeInheritedAcl(path, permissions);
        }
    }

    /** The permissions of a file; the empty string if its file system has no modes. Follows links. */
    public static String of(Path file) throws IOException {
        return arePosix(file) ? PosixFilePermissions.toString(Files.getPosixFilePermissions(file)) : "";
    }

    /** Creates an empty file for this user alone. Fails if the name exists. */
    public static Path createPrivateFile(Path file) throws IOException {
        removeInheritedAcl(Files.createFile(file, creationAttributes(file, PRIVATE_FILE)), PRIVATE_FILE);
        return file;
    }

    /** Creates a directory and its missing parents for this user alone, without syncing them. An existing directory keeps its permissions. */
    public static void createPrivateDirectories(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory, creationAttributes(directory, PRIVATE_DIRECTORY));
            removeInheritedAcl(directory, PRIVATE_DIRECTORY);
        }
    }

    /** Whether the mode lets every user read the file. False if the file system has no modes. */
    public static boolean isReadableByAll(Path file) throws IOException {
        return arePosix(file) && Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ);
    }

    /** Whether the file is marked read-only or this user cannot write it. Unlike {@link Files#isWritable}, it makes no exception for root. */
    public static boolean isReadOnly(Path file) throws IOException {
        return !Files.isWritable(file)
                || (arePosix(file) && !Files.getPosixFilePermissions(file).contains(PosixFilePermission.OWNER_WRITE));
    }

    /** Lets every user read a new file or directory, whatever the umask. Follows no link, and does nothing if the file system has no modes. */
    public static void makeReadableByAll(Path created) throws IOException {
        PosixFileAttributeView view = viewWithoutLinks(created);
        if (view != null) {
            view.setPermissions(
                    PosixFilePermissions.fromString(Files.isDirectory(created) ? "rwxr-xr-x" : "rw-r--r--"));
        }
    }

    /**
     * Gives a new file the owner, group and mode of {@code model}. Does not follow a link at {@code created}. Does
     * nothing if the file system has no modes.
     */
    public static void copyAccess(Path model, Path created) throws IOException {
        PosixFileAttributeView view = viewWithoutLinks(created);
        if (view == null) {
            return;
        }
        PosixFileAttributes wanted = Files.readAttributes(model, PosixFileAttributes.class);
        try {
            view.setGroup(wanted.group());
            view.setOwner(wanted.owner());
        } catch (FileSystemException e) {
            // A container may lack the capability to change owners. That is harmless if every user may read the file.
            if (!wanted.permissions().contains(PosixFilePermission.OTHERS_READ)) {
                throw e;
            }
        }
        view.setPermissions(wanted.permissions());
    }

    /** Follows no link, because the owner of the directory could replace a new file with a link. */
    private static @Nullable PosixFileAttributeView viewWithoutLinks(Path path) {
        return Files.getFileAttributeView(path, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    }
}
