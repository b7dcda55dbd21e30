package dev.banyan.server.service;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.platform.RootAccess;
import dev.banyan.overlay.base.platform.Scratch;
import dev.banyan.overlay.base.platform.UnixAttributes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;

/** Keeps root from creating files that the node's user cannot use. All methods block. */
public final class ServiceFiles {
    private static final int SYSTEM_UID_MAX = 999;

    private ServiceFiles() {}

    /** Throws an {@link OverlayException} if this process is root, but the node normally runs as another user. */
    public static void refuseRoot(Path stateDirectory) {
        if (!RootAccess.isRoot()) {
            return;
        }
        nonRootNodeUser(stateDirectory.toAbsolutePath()).ifPresent(user -> {
            throw new OverlayException("the state directory " + stateDirectory + " belongs to the user " + user
                    + ", who could not use the files of a node that runs as root; "
                    + (Systemd.isRunning() ? "start the service with 'systemctl start banyan', or " : "")
                    + "run this with 'sudo -u " + user
                    + "'; to run the node as root from now on, give the directory to root with 'chown -R'");
        });
    }

    /**
     * Returns the non-root user who last ran the node or, for a new node, the service account that owns its directory. Other
     * owners do not count, because root is allowed to start a new node in a person's directory or a container's volume.
     */
    private static Optional<String> nonRootNodeUser(Path stateDirectory) {
        Path incarnationFile = stateDirectory.resolve("incarnation");
        Path nearestExisting = incarnationFile;
        while (!Files.exists(nearestExisting) && nearestExisting.getParent() != null) {
            nearestExisting = nearestExisting.getParent();
        }
        try {
            int uid = UnixAttributes.uid(nearestExisting);
            String name = Files.getOwner(nearestExisting).getName();
            boolean isService = Systemd.isRunning() && (uid <= SYSTEM_UID_MAX || name.equals("banyan"));
            return uid != 0
                            && (nearestExisting.equals(incarnationFile) || isService)
                            && !squashesRoot(nearestExisting.equals(incarnationFile) ? stateDirectory : nearestExisting)
                    ? Optional.of(name)
                    : Optional.empty();
        } catch (IOException reportedByNodeStartup) {
            return Optional.empty();
        }
    }

    /** Whether files that root creates here get another owner, as with NFS root squashing or shared folders. */
    private static boolean squashesRoot(Path directory) throws IOException {
        Path probe = Scratch.createFile(directory, ".owner", "");
        try {
            return UnixAttributes.uid(probe) != 0;
        } finally {
            Files.deleteIfExists(probe);
        }
    }

    /**
     * Makes a file or directory that root has just created usable for the node, whatever the umask. If another user owns the parent
     * directory, that user becomes the owner.
     *
     * @param permissions the permissions to set if root owns the parent directory, as {@code ls -l} shows them
     */
    public static void makeUsableByNode(Path created, String permissions) throws IOException {
        if (UnixAttributes.uid(Objects.requireNonNull(created.toAbsolutePath().getParent())) == 0
                && UnixAttributes.uid(created) == 0) {
            RootAccess.setPermissions(created, permissions);
        } else {
            RootAccess.inheritOwner(created);
        }
    }

    /** Creates the missing parents of a file, with an owner or permissions that let the node enter them. */
    public static void createParents(Path file) throws IOException {
        RootAccess.refuseForeignLinks(file);
        AtomicFile.at(Objects.requireNonNull(file.toAbsolutePath().getParent()))
                .withSetup(created -> makeUsableByNode(created, "rwxr-xr-x"))
                .createDirectories();
    }
}
