package dev.banyan.overlay.base.platform;

import dev.banyan.tree.config.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * File access for root in the directories of another user, who can replace any entry with a symbolic link at any time. Each operation
 * is relative to an open directory, so an entry cannot be swapped between the check and the operation. Where the platform lacks
 * {@code openat}, that race remains. All methods block.
 */
public final class RootAccess {
    private static final String ROOT_USER = "root";

    private RootAccess() {}

    /**
     * If this process runs as root, throws if the path contains a symbolic link whose owner is neither root nor the
     * owner of the link's target.
     */
    public static void refuseForeignLinks(Path path) throws IOException {
        if (isRoot()) {
            resolveTrustedLinks(path);
        }
    }

    /** Reads text in UTF-8, UTF-16 or UTF-32, subject to {@link #refuseForeignLinks}. */
    public static String read(Path file) throws IOException {
        byte[] bytes = readBytes(file);
        return new String(bytes, TextFile.detectCharset(bytes));
    }

    private static byte[] readBytes(Path file) throws IOException {
        try (InputStream in = isRoot()
                ? Channels.newInputStream(openResolved(resolveTrustedLinks(file)))
                : Files.newInputStream(file)) {
            return in.readAllBytes();
        }
    }

    /** Appends text in the file's encoding and syncs it, subject to {@link #refuseForeignLinks}. Creates a missing file. */
    public static void append(Path file, String text) throws IOException {
        Charset charset = Files.exists(file) ? TextFile.detectCharset(readBytes(file)) : StandardCharsets.UTF_8;
        OpenOption[] options = {
            StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.APPEND, StandardOpenOption.SYNC
        };
        try (OutputStream out = isRoot()
                ? Channels.newOutputStream(openResolved(resolveTrustedLinks(file), options))
                : Files.newOutputStream(file, options)) {
            out.write(text.getBytes(charset));
        }
    }

    /** Opens a result of {@link #resolveTrustedLinks}, for reading by default. Fails if any part of the path has since become a link. */
    static SeekableByteChannel openResolved(Path real, OpenOption... options) throws IOException {
        Set<OpenOption> noFollowOptions = new HashSet<>(List.of(options));
        noFollowOptions.add(LinkOption.NOFOLLOW_LINKS);
        try (DirectoryStream<Path> parent = openParent(real)) {
            return parent instanceof SecureDirectoryStream<Path> secure
                    ? secure.newByteChannel(name(real), noFollowOptions)
                    : Files.newByteChannel(real, noFollowOptions);
        } catch (NoSuchFileException e) {
            throw new NoSuchFileException(real.toString());
        }
    }

    /** Changes the owner or mode of a directory's entry. */
    @FunctionalInterface
    interface Change {
        /** Applies the change through {@code entry}, which does not follow a symbolic link. */
        void apply(PosixFileAttributeView entry, PosixFileAttributes directory) throws IOException;
    }

    /** Changes a file or directory that this process has just created. Throws as {@link #resolveTrustedLinks} does. */
    static void change(Path created, Change change) throws IOException {
        Path directory = resolveTrustedLinks(
                Objects.requireNonNull(created.toAbsolutePath().getParent()));
        Path real = directory.resolve(name(created));
        try (DirectoryStream<Path> parent = openParent(real)) {
            change.apply(
                    view(parent, real), view(parent, directory.resolve(".")).readAttributes());
        }
    }

    /** Gives a file that root has just created the owner and group of its directory. Does nothing for the files of other users. */
    public static void inheritOwner(Path created) throws IOException {
        Path parent = created.toAbsolutePath().getParent();
        if (UnixAttributes.uid(created, LinkOption.NOFOLLOW_LINKS) != 0
                || parent == null
                || UnixAttributes.uid(parent) == 0) {
            return;
        }
        try {
            change(created, (entry, directory) -> {
                entry.setGroup(directory.group());
                entry.setOwner(directory.owner());
            });
        } catch (FileSystemException e) {
            // Root in a container may lack CAP_CHOWN. The node then runs as root too, so it can still use the file.
        }
    }

    /** Sets the permissions, such as {@code rw-r-----}, of a file that root has just created. */
    public static void setPermissions(Path created, String permissions) throws IOException {
        change(created, (entry, _) -> entry.setPermissions(PosixFilePermissions.fromString(permissions)));
    }

    /** Gives a file that root has just created the owner of {@code model}. */
    public static void copyOwner(Path model, Path created) throws IOException {
        change(created, (entry, _) -> entry.setOwner(Files.getOwner(model)));
    }

    /** Gives a file that root has just created the group of {@code model}. */
    public static void copyGroup(Path model, Path created) throws IOException {
        change(
                created,
                (entry, _) -> entry.setGroup(
                        Files.readAttributes(model, PosixFileAttributes.class).group()));
    }

    /**
     * Resolves the links in a path, which need not exist. Throws like {@link #refuseForeignLinks}, even if not root.
     */
    static Path resolveTrustedLinks(Path path) throws IOException {
        Path absolute = path.toAbsolutePath();
        Path real = Objects.requireNonNull(absolute.getRoot());
        for (Path name : absolute) {
            Path next = real.resolve(name).normalize();
            real = Files.isSymbolicLink(next) ? followIfTrusted(next) : next;
        }
        return real;
    }

    private static Path followIfTrusted(Path link) throws IOException {
        PosixFileAttributes linkAttributes = attributes(link);
        if (!linkAttributes.isSymbolicLink()) {
            return link;
        }
        boolean exists = Files.exists(link);
        Path target = exists ? link.toRealPath() : link;
        if (!linkAttributes.owner().getName().equals(ROOT_USER)
                && !(exists && attributes(target).owner().equals(linkAttributes.owner()))) {
            throw new IOException(link + " is a symbolic link of the user "
                    + linkAttributes.owner().getName()
                    + " to a file that this user does not own; remove it, or run this as that user");
        }
        return target;
    }

    private static PosixFileAttributes attributes(Path real) throws IOException {
        try (DirectoryStream<Path> parent = openParent(real)) {
            return view(parent, real).readAttributes();
        }
    }

    private static PosixFileAttributeView view(DirectoryStream<Path> parent, Path real) {
        return parent instanceof SecureDirectoryStream<Path> secure
                ? secure.getFileAttributeView(name(real), PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                : Files.getFileAttributeView(real, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    }

    @SuppressWarnings("StreamResourceLeak") // The caller closes it.
    private static DirectoryStream<Path> openParent(Path real) throws IOException {
        Path parent = Objects.requireNonNullElse(real.getParent(), real);
        if (parent.getParent() == null) {
            return Files.newDirectoryStream(parent);
        }
        try (DirectoryStream<Path> above = openParent(parent)) {
            return above instanceof SecureDirectoryStream<Path> secure
                    ? secure.newDirectoryStream(name(parent), LinkOption.NOFOLLOW_LINKS)
                    : Files.newDirectoryStream(parent);
        }
    }

    private static Path name(Path path) {
        return Objects.requireNonNullElse(path.getFileName(), path);
    }

    /** Whether this process runs as root. Always false on Windows, where an account named root is an ordinary one. */
    public static boolean isRoot() {
        return OperatingSystem.current() != OperatingSystem.WINDOWS
                && ROOT_USER.equals(System.getProperty("user.name"));
    }
}
