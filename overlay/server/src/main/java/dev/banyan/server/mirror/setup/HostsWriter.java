package dev.banyan.server.mirror.setup;

import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.platform.Permissions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Changes the files below containerd's {@code config_path}, in such an order that pulls work after every step. An empty
 * folder would keep containerd from falling back to another one, such as {@code _default}, so folders are created and
 * removed by atomic renames. A CA file exists for as long as {@code hosts.toml} names it. Blocking; the caller holds
 * the {@link HostsLock}, except to create or remove the root.
 */
record HostsWriter(Path root, AtomicFile.Opener opener) {
    /** The directory in which a folder is prepared or deleted. No registry can have this name. */
    private static final String STAGING = ".banyan-staging";

    /** The name of an empty file that marks the root, or one of its parents, as created by Banyan. */
    private static final String CREATED_MARKER_FILE = ".banyan-created";

    /**
     * Writes a folder's files, and returns whether anything changed.
     *
     * @param accessTemplate the file whose owner and permissions are copied to {@code hosts.toml}, which may contain passwords;
     *     need not exist
     */
    boolean write(HostsFolder folder, String text, String caCertificates, Path accessTemplate) throws IOException {
        boolean isNew = Files.notExists(folder.path());
        Path destination = isNew ? root.resolve(STAGING) : folder.path();
        if (isNew) {
            discardStaging();
            // Copy the directory's permissions too, because they may be all that protects the passwords.
            Path templateDirectory = Objects.requireNonNull(accessTemplate.getParent());
            atomicFile(destination)
                    .withSetup(
                            Files.exists(accessTemplate)
                                    ? created -> Permissions.copyAccess(templateDirectory, created)
                                    : Permissions::makeReadableByAll)
                    .createDirectories();
        }
        Path caCopy = destination.resolve(HostsFolder.CA_COPY);
        boolean hasNewCaCopy = !caCertificates.isEmpty()
                && !(Files.isRegularFile(caCopy, LinkOption.NOFOLLOW_LINKS)
                        && Files.size(caCopy) == caCertificates.length()
                        && Files.readString(caCopy, StandardCharsets.ISO_8859_1).equals(caCertificates));
        if (hasNewCaCopy) {
            atomicFile(caCopy).withSetup(Permissions::makeReadableByAll).write(caCertificates);
        }
        boolean hasNewText = !folder.text().equals(Optional.of(text));
        if (hasNewText) {
            Path draft = destination.resolve(HostsFolder.DRAFT);
            atomicFile(draft)
                    .withPermissions("rw-------")
                    .withSetup(
                            Files.exists(accessTemplate)
                                    ? created -> Permissions.copyAccess(accessTemplate, created)
                                    : Permissions::makeReadableByAll)
                    .write(text);
            atomicFile(destination.resolve(HostsFile.NAME)).moveFrom(draft);
        }
        if (isNew) {
            atomicFile(folder.path()).moveFrom(destination);
        }
        removeUnusedFiles(folder, text);
        return hasNewCaCopy || hasNewText;
    }

    /** Removes Banyan's changes from a folder, and returns whether there were any. */
    boolean restore(HostsFolder folder) throws IOException {
        if (folder.isCreatedByBanyan()) {
            discardStaging();
            atomicFile(root.resolve(STAGING)).moveFrom(folder.path());
            discardStaging();
            return true;
        }
        if (folder.original().isPresent()) {
            if (!folder.original().equals(folder.text())) {
                // Validate first: if the mirror's TOML table was edited, removing it can leave invalid text.
                HostsFile.parse(folder.path(), folder.original().get());
            }
            return write(folder, folder.original().get(), "", folder.file());
        }
        boolean existed = folder.text().isPresent() && atomicFile(folder.file()).delete();
        removeUnusedFiles(folder, "");
        return existed;
    }

    private void removeUnusedFiles(HostsFolder folder, String text) throws IOException {
        if (!text.contains(HostsFolder.CA_COPY)) {
            atomicFile(folder.path().resolve(HostsFolder.CA_COPY)).delete();
        }
        for (String name : HostsFolder.TEMPORARY_FILES) {
            atomicFile(folder.path().resolve(name)).delete();
        }
    }

    /** Deletes the staging directory, if it exists. An interrupted run may have left it behind. */
    void discardStaging() throws IOException {
        Path staging = root.resolve(STAGING);
        if (Files.isDirectory(staging, LinkOption.NOFOLLOW_LINKS)) {
            for (Path file : list(staging)) {
                Files.delete(file);
            }
            atomicFile(staging).delete();
        }
    }

    /** Removes the root and then each of its parents, provided that Banyan has created it and it is empty. */
    void removeRoot() throws IOException {
        for (Path path = root;
                path != null && atomicFile(path.resolve(CREATED_MARKER_FILE)).delete();
                path = path.getParent()) {
            if (list(path).isEmpty()) {
                atomicFile(path).delete();
            }
        }
    }

    void createRoot() throws IOException {
        atomicFile(root)
                .withSetup(created -> {
                    Permissions.makeReadableByAll(created);
                    atomicFile(created.resolve(CREATED_MARKER_FILE)).write("");
                })
                .createDirectories();
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    private AtomicFile atomicFile(Path path) {
        return AtomicFile.at(path, opener);
    }
}
