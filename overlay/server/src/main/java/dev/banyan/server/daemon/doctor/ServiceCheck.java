package dev.banyan.server.daemon.doctor;

import com.typesafe.config.ConfigException;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.base.platform.UnixAttributes;
import dev.banyan.server.service.ServiceUnit;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Checks that the node starts at boot, and that the node's user can access the node's files, even if root runs the check. Blocking. */
public final class ServiceCheck {
    private static final int CHECKED_FILES_MAX = 200_000;
    private static final int READ = 4;
    private static final int READ_WRITE = 6;

    private final UserPrincipal user;
    private final List<Finding> findings;

    private ServiceCheck(UserPrincipal user, List<Finding> findings) {
        this.user = user;
        this.findings = findings;
    }

    public static List<Finding> examine(Path config, OverlaySettings settings) {
        return examine(config, Section.at(settings.config(), "banyan"), ServiceUnit.of(config));
    }

    static List<Finding> examine(Path config, Section banyan, Optional<ServiceUnit> unit) {
        List<Finding> findings = new ArrayList<>();
        if (unit.isPresent() && !unit.get().isEnabled()) {
            findings.add(
                    Finding.problem(
                            "service",
                            "banyan.service is not enabled, so the node does not start at boot; run 'systemctl enable --now banyan'"));
        }
        try {
            Optional<Path> state = banyan.optionalPath("state-directory").filter(Files::exists);
            if ((unit.isPresent() || state.isPresent()) && UnixAttributes.areSupported(config)) {
                UserPrincipal user = unit.isPresent()
                        ? config.getFileSystem()
                                .getUserPrincipalLookupService()
                                .lookupPrincipalByName(unit.get().user())
                        : Files.getOwner(state.orElseThrow());
                if (!user.getName().matches("root|0")) {
                    new ServiceCheck(user, findings).examineFiles(config, banyan, unit.isPresent());
                }
            }
        } catch (IOException | ConfigException e) {
            findings.add(Finding.warning("ownership", "the owners of the node's files were not checked: " + e));
        }
        return findings;
    }

    /** @param isUserCertain false if the user was only inferred from the owner of the state directory, so that the node may in fact run as root */
    private void examineFiles(Path config, Section banyan, boolean isUserCertain) throws IOException {
        checkWritable(banyan.optionalPath("state-directory"), Integer.MAX_VALUE, isUserCertain);
        checkWritable(banyan.section("origin").optionalPath("directory"), Integer.MAX_VALUE, isUserCertain);
        // Check only the directory itself, because its content may belong to applications.
        checkWritable(banyan.section("bulk").optionalPath("receive-directory"), 0, isUserCertain);
        List<Path> filesToRead = new ArrayList<>(List.of(config));
        for (String key : List.of("certificate", "key", "trusted")) {
            banyan.section("security")
                    .optionalPath(key)
                    .filter(file -> banyan.optionalPath("state-directory")
                            .filter(file::startsWith)
                            .isEmpty())
                    .ifPresent(filesToRead::add);
        }
        for (Path file : filesToRead) {
            if (isDenied(file, READ)) {
                findings.add(new Finding(
                        "ownership",
                        isUserCertain,
                        "the user " + user.getName() + " cannot read " + file + "; run 'chgrp " + user.getName()
                                + "' and 'chmod g+r' on it"));
            }
        }
    }

    private void checkWritable(Optional<Path> configured, int depthMax, boolean isUserCertain) throws IOException {
        if (configured.filter(Files::exists).isEmpty()) {
            return;
        }
        Path directory = configured.orElseThrow().toRealPath();
        UnwritableFinder search = new UnwritableFinder();
        Files.walkFileTree(directory, Set.of(), depthMax, search);
        search.denied.ifPresent(path -> findings.add(new Finding(
                "ownership",
                isUserCertain,
                path + " belongs to another user, so a node that runs as " + user.getName()
                        + " cannot use it; run 'chown -R " + user.getName() + ": " + directory + "'")));
    }

    /**
     * Whether the file belongs to another user, and its mode denies {@code access}. The user is assumed to be in the
     * file's group, unless that group is root. A write test counts the group bits even for that group, because they
     * may be an ACL mask.
     */
    private boolean isDenied(Path path, int access) {
        try {
            int mode = UnixAttributes.mode(path);
            boolean mayBeInGroup = access == READ_WRITE || UnixAttributes.gid(path) != 0;
            int granted = mayBeInGroup ? (mode | (mode >> 3)) : mode;
            return (granted & access) != access && !Files.getOwner(path).equals(user);
        } catch (IOException goneOrHidden) {
            return false;
        }
    }

    private final class UnwritableFinder extends SimpleFileVisitor<Path> {
        private Optional<Path> denied = Optional.empty();
        private int count;

        @Override
        public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            return visit(directory);
        }

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            return attributes.isSymbolicLink() ? FileVisitResult.CONTINUE : visit(file);
        }

        @Override
        public FileVisitResult visitFileFailed(Path file, IOException failure) {
            return visit(file);
        }

        private FileVisitResult visit(Path path) {
            if (path.endsWith("lost+found")) {
                return FileVisitResult.SKIP_SUBTREE;
            }
            if (isDenied(path, READ_WRITE)) {
                denied = Optional.of(path);
            }
            return denied.isPresent() || ++count >= CHECKED_FILES_MAX
                    ? FileVisitResult.TERMINATE
                    : FileVisitResult.CONTINUE;
        }
    }
}
