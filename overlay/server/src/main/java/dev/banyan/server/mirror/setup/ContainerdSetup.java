package dev.banyan.server.mirror.setup;

import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.net.security.PemFile;
import dev.banyan.overlay.net.security.SecretFiles;
import dev.banyan.server.mirror.config.MirrorSettings;
import dev.banyan.server.mirror.config.Registry;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Adds the mirror to containerd's {@code hosts.toml} files, or removes it. Both are idempotent. Blocking; use an instance once. */
public final class ContainerdSetup {
    private static final Base64.Encoder PEM_ENCODER = Base64.getMimeEncoder(64, new byte[] {'\n'});

    private final HostsDirectory directory;
    private final HostsWriter writer;
    private final Consumer<String> changes;
    private final Consumer<String> warnings;
    private final List<String> failures = new ArrayList<>();

    /** Creates a set-up for the hosts directory {@code root}. The consumers receive lines for the operator. */
    public ContainerdSetup(Path root, Consumer<String> changes, Consumer<String> warnings) {
        this(root, FileChannel::open, changes, warnings);
    }

    ContainerdSetup(Path root, AtomicFile.Opener opener, Consumer<String> changes, Consumer<String> warnings) {
        this.directory = new HostsDirectory(root);
        this.writer = new HostsWriter(directory.root(), opener);
        this.changes = changes;
        this.warnings = warnings;
    }

    /**
     * Adds the mirror for the configured registries where that is safe, and removes it for all others.
     *
     * @param caFile the node's additional CAs, which are copied
     * @throws IOException if a folder cannot be written; the other folders are still written
     */
    public void write(MirrorSettings settings, Optional<Path> caFile) throws IOException {
        writer.createRoot();
        HostsLock.run(directory.root(), () -> {
            Set<Path> foldersInUse = new HashSet<>();
            settings.containerdPorts()
                    .forEach((registry, port) ->
                            setUp(settings, registry, port, caFile).ifPresent(foldersInUse::add));
            removeMirrorExcept(foldersInUse);
        });
        throwFailures();
    }

    /** Adds the mirror for one registry. Returns the folder with Banyan's entry; empty if no entry is to be added. */
    private Optional<Path> setUp(MirrorSettings settings, Registry registry, int port, Optional<Path> caFile) {
        try {
            HostsPlan plan = HostsPlan.of(directory, registry, port);
            plan.sharingWarnings(settings).forEach(warnings);
            if (!plan.hasMirror()) {
                writeEntry(plan, caFile.filter(_ -> registry.usesTls()));
                return Optional.of(plan.target().path());
            }
            changes.accept("kept " + plan.source().file() + ", which names the mirror already");
        } catch (IOException e) {
            warnings.accept("kept the configuration of " + registry.name() + ", which does not use the mirror: "
                    + describeFailure(e));
        }
        return Optional.empty();
    }

    /**
     * Regenerates the generated files that no longer match the operator's settings, or removes the mirror from them if
     * it can no longer be added. Adds no registry.
     */
    void refresh(MirrorSettings settings, Optional<Path> caFile) throws IOException {
        for (Map.Entry<Registry, Integer> entry : settings.containerdPorts().entrySet()) {
            Registry registry = entry.getKey();
            int port = entry.getValue();
            if (outdatedFolder(registry, port).isPresent()) {
                // Test again under the lock, because an undo may get the lock first.
                HostsLock.run(
                        directory.root(),
                        () -> outdatedFolder(registry, port).ifPresent(folder -> {
                            if (!setUp(settings, registry, port, caFile).equals(Optional.of(folder))) {
                                removeMirror(folder);
                            }
                        }));
            }
        }
        throwFailures();
    }

    private Optional<Path> outdatedFolder(Registry registry, int port) {
        return directory.current(registry).filter(path -> {
            boolean isGeneratedForPort = false;
            try {
                HostsFolder folder = HostsFolder.read(path);
                isGeneratedForPort = folder.isGenerated()
                        && !folder.isLinked()
                        && folder.text().orElse("").contains(":" + port + "\"]" + HostsEntry.MARK)
                        && !directory.isMountedElsewhere(registry, folder);
                return isGeneratedForPort
                        && !HostsPlan.of(directory, registry, port).isUpToDateIn(folder);
            } catch (IOException e) {
                return isGeneratedForPort;
            }
        });
    }

    /**
     * Removes everything that {@link #write} has added, in this or an earlier release.
     *
     * @throws IOException if the mirror cannot be removed from a folder; the other folders are still processed
     */
    public void undo() throws IOException {
        HostsLock.run(directory.root(), () -> {
            boolean hasChanged = removeMirrorExcept(Set.of());
            throwFailures();
            directory.folders().forEach(this::checkUndone);
            throwFailures();
            if (!hasChanged && Files.notExists(directory.root())) {
                // Not an error, because an earlier undo may have removed the directory.
                warnings.accept("nothing to undo: " + directory.root() + " does not exist; check the path");
            } else if (!hasChanged) {
                changes.accept("nothing to undo in " + directory.root());
            }
        });
        writer.removeRoot();
    }

    private void checkUndone(Path folder) {
        Path file = folder.resolve(HostsFile.NAME);
        try {
            String text = Toml.readIfExists(file).orElse("");
            if (HostsEntry.isPresentIn(text)) {
                failures.add("cannot remove the mirror from " + file + ", which is linked or invalid; edit it");
            } else if (HostsEntry.mayBeUnmarkedIn(text)) {
                warnings.accept("kept a host at 127.0.0.1 in " + file
                        + ", which lacks the comment of --write; remove it if it is Banyan's mirror");
            }
        } catch (IOException e) {
            // removeMirror() has already warned about this file. If access is denied, the file may still have the
            // entry.
            if (e instanceof AccessDeniedException) {
                failures.add(describeFailure(e));
            }
        }
    }

    private void throwFailures() throws IOException {
        if (!failures.isEmpty()) {
            throw new IOException(String.join("; ", failures));
        }
    }

    private void writeEntry(HostsPlan plan, Optional<Path> caFile) throws IOException {
        HostsFolder target = plan.target();
        Path caCopy = target.path().resolve(HostsFolder.CA_COPY);
        Set<String> certificatesToCopy =
                new LinkedHashSet<>(caFile.map(this::readPemBlocks).orElse(List.of()));
        HostsFile fallback = plan.fallbackFile(certificatesToCopy.isEmpty() ? Optional.empty() : Optional.of(caCopy));
        List<Path> referencedCaFiles = new ArrayList<>();
        if (plan.isGenerated()) {
            // Refer to the operator's CA files directly: the route to the registry itself does so anyway, and a copy
            // would go stale when they are renewed.
            referencedCaFiles.addAll(plan.tls().authorities());
        } else {
            plan.tls().authorities().forEach(file -> certificatesToCopy.addAll(readPemBlocks(file)));
        }
        if (!certificatesToCopy.isEmpty()) {
            referencedCaFiles.add(caCopy);
        }
        String text = (plan.isGenerated() ? target.createdMark(fallback.text()) : "")
                + fallback.withFirstHost(plan.mirrorTable(HostsEntry.MARK, referencedCaFiles));
        try {
            if (writer.write(
                    target,
                    text,
                    String.join("", certificatesToCopy),
                    plan.source().file())) {
                changes.accept("wrote " + target.file() + ": " + plan.mirrorUrl() + " is the first host of "
                        + plan.registry().name());
                if (!certificatesToCopy.isEmpty()) {
                    changes.accept("  its CA certificates are copied to " + caCopy);
                }
            } else {
                changes.accept(target.file() + " is up to date");
            }
            plan.notes().forEach(note -> changes.accept("  " + note));
        } catch (IOException e) {
            failures.add("cannot write " + target.file() + ": " + describeFailure(e));
        }
    }

    /**
     * Encodes the file's certificates as new PEM blocks. The file itself cannot be copied, because it may also hold a
     * key, or have a form that containerd rejects.
     */
    private List<String> readPemBlocks(Path file) {
        List<String> blocks = new ArrayList<>();
        try {
            for (X509Certificate certificate : PemFile.readCertificates(file)) {
                blocks.add("-----BEGIN CERTIFICATE-----\n" + PEM_ENCODER.encodeToString(certificate.getEncoded())
                        + "\n-----END CERTIFICATE-----\n");
            }
        } catch (IOException | CertificateEncodingException e) {
            warnings.accept(e.getMessage() + "; the mirror's entry lacks this CA");
        }
        return blocks;
    }

    private boolean removeMirrorExcept(Set<Path> foldersInUse) throws IOException {
        writer.discardStaging();
        boolean hasChanged = false;
        for (Path path : directory.folders()) {
            if (!foldersInUse.contains(path)) {
                hasChanged |= removeMirror(path);
            }
        }
        return hasChanged;
    }

    private boolean removeMirror(Path path) {
        HostsFolder folder;
        try {
            folder = HostsFolder.read(path);
        } catch (IOException e) {
            warnings.accept("kept " + path + ", which cannot be read: " + describeFailure(e));
            return false;
        }
        try {
            if (folder.isLinked() || !writer.restore(folder)) {
                return false;
            }
            changes.accept((folder.original().isPresent() ? "removed the mirror from " : "removed ")
                    + (folder.isCreatedByBanyan() ? path : folder.file()));
            return true;
        } catch (IOException e) {
            failures.add("cannot remove the mirror from " + folder.file() + ": " + describeFailure(e));
            return false;
        }
    }

    /** Describes a failure, with the file that it concerns. */
    public static String describeFailure(IOException failure) {
        return failure instanceof FileSystemException access
                ? access.getFile() + ": " + SecretFiles.reason(failure)
                : String.valueOf(failure.getMessage());
    }
}
