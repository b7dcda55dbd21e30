package dev.banyan.server.identity.issuer;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.platform.Permissions;
import dev.banyan.overlay.base.platform.RootAccess;
import dev.banyan.overlay.engine.bulk.disk.RecursiveDelete;
import dev.banyan.overlay.group.enrol.IdentityDirectory;
import dev.banyan.overlay.net.security.SecretFiles;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.overlay.node.control.StateDirectory;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Everything that another machine needs to become the issuer: the CA, tokens, enrolled names, revocations and deployments, and the node's identity and
 * configuration. Immutable. All methods block, and the messages of their failures are meant for the user.
 */
public final class IssuerBackup {
    private static final List<String> CREDENTIAL_KEYS = List.of("certificate", "key", "trusted");
    private static final Pattern INCLUDE = Pattern.compile("(?m)^\\s*include\\s");
    private static final String ISSUER_KEY = "issuer/issuer.key";
    private static final String STAGING_DIRECTORY = "restore" + AtomicFile.TEMPORARY_SUFFIX;

    /** The directories that a restore never overwrites. The identity is installed last, so that a half-restored node cannot start. */
    private static final List<String> IRREPLACEABLE_DIRECTORIES = List.of("issuer", "identity");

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
            credentials.put(file.getKey(), RootAccess.read(file.getValue()));
        }
        boolean isConfigPrivate = !Permissions.isReadableByAll(config);
        return new IssuerBackup(new BackupContent(
                System.currentTimeMillis(),
                state.toString(),
                RootAccess.read(config),
                isConfigPrivate,
                files,
                credentials));
    }

    /** Maps each credential setting to its file if that is outside the identity directory, as with an adopted CA. */
    private static Map<String, Path> credentialsOutside(Path config, Path state) {
        Section security = Section.at(NodeConfig.readWithoutJoinState(config), "banyan.security");
        Map<String, Path> files = new TreeMap<>();
        for (String key : CREDENTIAL_KEYS) {
            security.optionalPath(key)
                    .map(file -> file.toAbsolutePath().normalize())
                    .filter(file -> !file.startsWith(IdentityDirectory.in(state).path()))
                    .ifPresent(file -> files.put(key, file));
        }
        return files;
    }

    /** Reads the result of {@link #toText}, and verifies its checksum. */
    public static IssuerBackup read(InputStream in) throws IOException {
        BackupContent content = BackupContent.decode(in);
        if (!content.files().keySet().stream().allMatch(IssuerFiles::isIncluded)) {
            throw new IOException("it contains files that do not belong to an issuer");
        }
        return new IssuerBackup(content);
    }

    /** The stored form, in ASCII. It contains the CA's key. */
    public String toText() throws IOException {
        return content.encode();
    }

    public Instant created() {
        return Instant.ofEpochMilli(content.createdMillis());
    }

    public Path stateDirectory() {
        return Path.of(content.stateDirectory());
    }

    /** Whether both are backups of the same issuer. Compares the issuer's key, which survives a rotation of the CA. */
    public boolean hasSameIssuer(IssuerBackup other) {
        return Objects.equals(
                content.files().get(ISSUER_KEY), other.content.files().get(ISSUER_KEY));
    }

    public boolean hasTokens() {
        return content.files().keySet().stream().anyMatch(IssuerBackup::isToken);
    }

    private static boolean isToken(String name) {
        return name.startsWith("issuer/tokens/");
    }

    /** Whether the configuration includes other files, which the backup lacks. */
    public boolean hasIncludes() {
        return INCLUDE.matcher(content.config()).find();
    }

    /**
     * Restores the issuer. Never replaces an issuer or an identity. Can be repeated after a crash; the identity is installed last.
     *
     * @param config the configuration file; restored only if it is missing, or is writable and describes no node yet
     * @param withTokens whether to restore the join tokens, which may have been deleted or used up since the backup
     * @return the file to which the backup's configuration was written, if any
     */
    public Optional<Path> restore(Path config, Path stateDirectory, boolean withTokens) throws IOException {
        Path state = stateDirectory.toAbsolutePath().normalize();
        RestoredConfig restoredConfig = new RestoredConfig(config, state, content);
        boolean writesConfig = restoredConfig.isReplaceable();
        SecretFiles.createDirectory(state);
        try (StateDirectory ignored = StateDirectory.lockForCommand(state)) {
            requireNothingToLose(config, state);
            if (!writesConfig) {
                restoredConfig.requireSameNode();
            }
            Path staging = state.resolve(STAGING_DIRECTORY);
            try {
                stage(staging, withTokens);
                if (writesConfig) {
                    restoredConfig.write();
                }
                restoredConfig.writeMissingCredentials(credentialsOutside(config, state));
                install(staging, state);
                return writesConfig ? Optional.of(config) : restoredConfig.writeBeside();
            } finally {
                RecursiveDelete.delete(staging);
            }
        } catch (OverlayException e) {
            throw new IOException(
                    e.getCause() == null ? "a node is running in " + state + "; stop it first" : e.getMessage(), e);
        }
    }

    /** Throws if an existing issuer or identity differs from the backup. Ignores tokens that only the backup has. */
    private void requireNothingToLose(Path config, Path state) throws IOException {
        for (String directory : IRREPLACEABLE_DIRECTORIES) {
            SortedMap<String, String> present = IssuerFiles.read(state, List.of(directory));
            SortedMap<String, String> saved = new TreeMap<>(content.files());
            saved.keySet()
                    .removeIf(
                            name -> !name.startsWith(directory + "/") || (isToken(name) && !present.containsKey(name)));
            if (!present.isEmpty() && !present.equals(saved)) {
                throw new IOException(state.resolve(directory)
                        + " differs from the backup, and is never replaced; to discard this node, move " + state
                        + " and " + config + " elsewhere, and repeat the command");
            }
        }
    }

    private void stage(Path staging, boolean withTokens) throws IOException {
        RecursiveDelete.delete(staging);
        SecretFiles.createDirectory(staging);
        for (String directory : IRREPLACEABLE_DIRECTORIES) {
            SecretFiles.createDirectory(staging.resolve(directory));
        }
        for (Map.Entry<String, String> file : content.files().entrySet()) {
            if (withTokens || !isToken(file.getKey())) {
                SecretFiles.write(SecretFiles.Content.secret(staging.resolve(file.getKey()), file.getValue()));
            }
        }
        IssuerFiles.verify(staging);
    }

    /** Moves the staged files into place, but keeps existing ones, which may be newer. Also adds missing tokens. */
    private void install(Path staging, Path state) throws IOException {
        boolean hasIssuer = IssuerDirectory.in(state).exists();
        for (String name : content.files().keySet()) {
            Path file = state.resolve(name);
            boolean isMovedIndividually = isToken(name)
                    ? hasIssuer && Files.exists(staging.resolve(name))
                    : IRREPLACEABLE_DIRECTORIES.stream().noneMatch(Path.of(name)::startsWith);
            if (isMovedIndividually && Files.notExists(file)) {
                SecretFiles.createDirectory(Objects.requireNonNull(file.getParent()));
                AtomicFile.at(file).moveFrom(staging.resolve(name));
            }
        }
        for (String directory : IRREPLACEABLE_DIRECTORIES) {
            if (IssuerFiles.read(state, List.of(directory)).isEmpty()) {
                RecursiveDelete.delete(state.resolve(directory));
                AtomicFile.at(state.resolve(directory)).moveFrom(staging.resolve(directory));
            }
        }
    }
}
