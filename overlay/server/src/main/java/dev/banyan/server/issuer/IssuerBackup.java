package dev.banyan.server.issuer;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.bulk.disk.RecursiveDelete;
import dev.banyan.overlay.durable.AtomicFile;
import dev.banyan.overlay.enrol.IdentityDirectory;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.overlay.node.control.StateDirectory;
import dev.banyan.overlay.security.SecretFiles;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Everything that another machine needs to become the issuer: the CA, tokens, enrolled names, revocations and deployments, and the node's identity and
 * configuration. Immutable. All methods block, and the messages of their failures are meant for the user.
 */
public final class IssuerBackup {
    private static final List<String> CREDENTIALS = List.of("certificate", "key", "trusted");
    private static final String STAGING = "restore" + AtomicFile.TEMPORARY_SUFFIX;

    /** In the order of their installation: the node cannot start without its identity. */
    private static final List<String> IRREPLACEABLE = List.of("issuer", "identity");

    private final BackupContent content;

    private IssuerBackup(BackupContent content) {
        this.content = content;
    }

    /** Takes a consistent backup of an issuer, which may be running. */
    public static IssuerBackup take(Path config, Path stateDirectory) throws IOException {
        Path state = stateDirectory.toAbsolutePath().normalize();
        SortedMap<String, String> files = IssuerFiles.snapshot(state);
        if (!IssuerDirectory.in(state).exists()) {
            throw new IOException(state + " has no issuer; run this on the machine that ran 'banyan init'");
        }
        IssuerFiles.verify(state);
        SortedMap<String, String> credentials = new TreeMap<>();
        for (Map.Entry<String, Path> file : credentialsOutside(config, state).entrySet()) {
            SecretFiles.refuseForeignLinks(file.getValue());
            credentials.put(file.getKey(), Files.readString(file.getValue()));
        }
        boolean isPrivate = !Files.getPosixFilePermissions(config).contains(PosixFilePermission.OTHERS_READ);
        return new IssuerBackup(new BackupContent(
                System.currentTimeMillis(), state.toString(), Files.readString(config), isPrivate, files, credentials));
    }

    /** An issuer that has adopted a CA keeps its certificates where the operator has put them. */
    private static Map<String, Path> credentialsOutside(Path config, Path state) {
        Section security = Section.at(NodeConfig.raw(config), "banyan.security");
        Map<String, Path> files = new TreeMap<>();
        for (String key : CREDENTIALS) {
            security.optionalPath(key)
                    .map(file -> file.toAbsolutePath().normalize())
                    .filter(file -> !file.startsWith(IdentityDirectory.in(state).path()))
                    .ifPresent(file -> files.put(key, file));
        }
        return files;
    }

    /** Reads the result of {@link #text}, and verifies its checksum. */
    public static IssuerBackup read(InputStream in) throws IOException {
        BackupContent content = BackupContent.decode(in);
        if (!content.files().keySet().stream().allMatch(IssuerFiles::isIncluded)) {
            throw new IOException("it contains files that do not belong to an issuer");
        }
        return new IssuerBackup(content);
    }

    /** The stored form, in ASCII. It contains the CA's key. */
    public String text() throws IOException {
        return content.encode();
    }

    /** When the backup was taken. */
    public Instant created() {
        return Instant.ofEpochMilli(content.createdMillis());
    }

    /** The state directory of which the backup was taken. */
    public Path stateDirectory() {
        return Path.of(content.stateDirectory());
    }

    /** This backup without its join tokens, which may have been deleted or used up since. */
    public IssuerBackup withoutTokens() {
        SortedMap<String, String> files = new TreeMap<>(content.files());
        files.keySet().removeIf(name -> name.startsWith("issuer/tokens/") || name.startsWith("issuer/uses/"));
        return new IssuerBackup(new BackupContent(
                content.createdMillis(),
                content.stateDirectory(),
                content.config(),
                content.privateConfig(),
                files,
                content.credentials()));
    }

    /**
     * Restores the issuer. Never replaces an issuer or an identity. Can be repeated after a crash; the identity is installed last.
     *
     * @param config replaced by the backup's if it is missing, or if it is writable and describes no node yet
     * @return whether the configuration was written
     */
    public boolean restore(Path config, Path stateDirectory) throws IOException {
        Path state = stateDirectory.toAbsolutePath().normalize();
        RestoredConfig target = new RestoredConfig(config, state, content);
        boolean writesConfig = target.isReplaceable();
        if (!writesConfig) {
            target.requireSameNode();
        }
        SecretFiles.createDirectory(state);
        try (StateDirectory ignored = StateDirectory.borrow(state)) {
            requireNothingToLose(state);
            Path staging = state.resolve(STAGING);
            try {
                stage(staging);
                if (writesConfig) {
                    target.write();
                }
                target.writeMissing(credentialsOutside(config, state));
                install(staging, state);
            } finally {
                RecursiveDelete.delete(staging);
            }
        } catch (OverlayException e) {
            throw new IOException(
                    e.getCause() == null ? "a node is running in " + state + "; stop it first" : e.getMessage(), e);
        }
        return writesConfig;
    }

    private void requireNothingToLose(Path state) throws IOException {
        for (String entry : IRREPLACEABLE) {
            SortedMap<String, String> present = IssuerFiles.read(state, List.of(entry));
            SortedMap<String, String> saved = new TreeMap<>(content.files());
            saved.keySet().removeIf(name -> !name.startsWith(entry + "/"));
            if (!present.isEmpty() && !present.equals(saved)) {
                throw new IOException(
                        state.resolve(entry)
                                + " differs from the backup, and is never replaced; to discard it, move it elsewhere and repeat the command");
            }
        }
    }

    private void stage(Path staging) throws IOException {
        RecursiveDelete.delete(staging);
        SecretFiles.createDirectory(staging);
        for (String entry : IRREPLACEABLE) {
            SecretFiles.createDirectory(staging.resolve(entry));
        }
        for (Map.Entry<String, String> file : content.files().entrySet()) {
            SecretFiles.write(SecretFiles.Content.secret(staging.resolve(file.getKey()), file.getValue()));
        }
        IssuerFiles.verify(staging);
    }

    /** Records that the directory already has are kept, because they may be newer. */
    private void install(Path staging, Path state) throws IOException {
        for (String name : content.files().keySet()) {
            Path file = state.resolve(name);
            if (IRREPLACEABLE.stream().noneMatch(Path.of(name)::startsWith) && Files.notExists(file)) {
                SecretFiles.createDirectory(Objects.requireNonNull(file.getParent()));
                AtomicFile.at(file).moveFrom(staging.resolve(name));
            }
        }
        for (String entry : IRREPLACEABLE) {
            if (IssuerFiles.read(state, List.of(entry)).isEmpty()) {
                RecursiveDelete.delete(state.resolve(entry));
                AtomicFile.at(state.resolve(entry)).moveFrom(staging.resolve(entry));
            }
        }
    }
}
