package dev.banyan.server.identity.issuer;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.platform.Permissions;
import dev.banyan.overlay.base.platform.RootAccess;
import dev.banyan.overlay.base.platform.UnixAttributes;
import dev.banyan.overlay.net.security.SecretFiles;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.service.ServiceFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Restores the configuration and certificates of an {@link IssuerBackup}, outside the state directory. Blocking. */
record RestoredConfig(Path configFile, Path stateDirectory, BackupContent backup) {
    /** Whether the configuration is missing, or is writable and sets no name or certificate, as when installed. */
    boolean isReplaceable() throws IOException {
        if (Files.notExists(configFile)) {
            return true;
        }
        Config banyan = NodeConfig.readWithoutJoinState(configFile).getConfig("banyan");
        return !Permissions.isReadOnly(configFile)
                && banyan.getString("name").isEmpty()
                && banyan.getString("security.certificate").isEmpty();
    }

    /** Throws if the configuration file names another node or cluster than the backup's identity. */
    void requireSameNode() throws IOException {
        Config banyan = NodeConfig.readWithoutJoinState(configFile).getConfig("banyan");
        Config backupIdentity = ConfigFactory.parseString(backup.files().getOrDefault("identity/enrolment.conf", ""));
        for (String key : List.of("name", "cluster")) {
            String value = banyan.getString(key);
            boolean isSet = !value.isEmpty() && banyan.getValue(key).origin().resource() == null;
            if (isSet
                    && backupIdentity.hasPath(key)
                    && !backupIdentity.getString(key).equals(value)) {
                throw new IOException(configFile + " sets banyan." + key + " to " + value + ", but the backup has "
                        + backupIdentity.getString(key) + "; change or remove that file");
            }
        }
    }

    /** The backup's configuration, with the state directory and a default receive directory moved to the new place. */
    private String relocatedConfig() {
        Path formerStateDirectory = Path.of(backup.stateDirectory());
        if (stateDirectory.equals(formerStateDirectory)) {
            return backup.config();
        }
        return backup.config()
                        .replace("\"" + formerStateDirectory + '/', "\"" + stateDirectory + '/')
                        .replace(
                                quoted(formerStateDirectory.resolveSibling("received")),
                                quoted(stateDirectory.resolveSibling("received")))
                + "\nbanyan.state-directory = " + quoted(stateDirectory) + "\n";
    }

    private static String quoted(Path path) {
        return ConfigUtil.quoteString(path.toString());
    }

    /**
     * Saves the backup's configuration beside the existing one, and returns the new file. Returns empty, and saves
     * nothing, if the two are equal or the directory is read-only.
     */
    Optional<Path> writeBeside() throws IOException {
        if (RootAccess.read(configFile).equals(relocatedConfig())
                || !Files.isWritable(configFile.resolveSibling("."))) {
            return Optional.empty();
        }
        Path copy = configFile.resolveSibling(configFile.getFileName() + ".from-backup");
        SecretFiles.write(SecretFiles.Content.secret(copy, relocatedConfig()));
        return Optional.of(copy);
    }

    /** Writes the backup's configuration, and keeps a copy of the file that it replaces. */
    void write() throws IOException {
        if (Files.exists(configFile)) {
            SecretFiles.write(SecretFiles.Content.secret(
                    configFile.resolveSibling(configFile.getFileName() + ".before-restore"),
                    RootAccess.read(configFile)));
        }
        writeForNode(
                configFile,
                relocatedConfig(),
                backup.privateConfig() ? "rw-r-----" : "rw-r--r--",
                created -> RootAccess.copyGroup(stateDirectory, created));
    }

    /** Restores the missing files among {@code credentials}, which maps {@code banyan.security} settings to paths. */
    void writeMissingCredentials(Map<String, Path> credentials) throws IOException {
        for (Map.Entry<String, Path> credential : credentials.entrySet()) {
            if (Files.notExists(credential.getValue())) {
                String text = backup.credentials().get(credential.getKey());
                if (text == null) {
                    throw new IOException(configFile + " names the missing file " + credential.getValue()
                            + "; remove banyan.security there to use the backup's identity");
                }
                writeForNode(
                        credential.getValue(),
                        text,
                        "rw-------",
                        created -> RootAccess.copyOwner(stateDirectory, created));
            }
        }
    }

    /** @param grantAccess makes the file readable by the node's user; applied only if the file belongs to root */
    private void writeForNode(Path path, String text, String permissions, AtomicFile.Setup grantAccess)
            throws IOException {
        ServiceFiles.createParents(path);
        AtomicFile.at(path)
                .withPermissions(permissions)
                .withSetup(created -> {
                    ServiceFiles.makeUsableByNode(created, permissions);
                    if (UnixAttributes.uid(created) == 0) {
                        grantAccess.apply(created);
                    }
                })
                .write(text);
    }
}
