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
record RestoredConfig(Path file, Path state, BackupContent backup) {
    /** Whether the file is missing, or is writable and sets no name or certificate, like the installed default. */
    boolean isReplaceable() throws IOException {
        if (Files.notExists(file)) {
            return true;
        }
        Config banyan = NodeConfig.readWithoutJoinState(file).getConfig("banyan");
        return !Permissions.isReadOnly(file)
                && banyan.getString("name").isEmpty()
                && banyan.getString("security.certificate").isEmpty();
    }

    /** Throws if the configuration file names another node or cluster than the backup's identity. */
    void requireSameNode() throws IOException {
        Config banyan = NodeConfig.readWithoutJoinState(file).getConfig("banyan");
        Config saved = ConfigFactory.parseString(backup.files().getOrDefault("identity/enrolment.conf", ""));
        for (String key : List.of("name", "cluster")) {
            String value = banyan.getString(key);
            boolean isSet = !value.isEmpty() && banyan.getValue(key).origin().resource() == null;
            if (isSet && saved.hasPath(key) && !saved.getString(key).equals(value)) {
                throw new IOException(file + " sets banyan." + key + " to " + value + ", but the backup has "
                        + saved.getString(key) + "; change or remove that file");
            }
        }
    }

    /** The backup's configuration, with the state directory and a default receive directory moved to the new place. */
    private String relocatedConfig() {
        Path former = Path.of(backup.stateDirectory());
        if (state.equals(former)) {
            return backup.config();
        }
        return backup.config()
                        .replace("\"" + former + '/', "\"" + state + '/')
                        .replace(quoted(former.resolveSibling("received")), quoted(state.resolveSibling("received")))
                + "\nbanyan.state-directory = " + quoted(state) + "\n";
    }

    private static String quoted(Path path) {
        return ConfigUtil.quoteString(path.toString());
    }

    /** Saves the backup's configuration beside the existing one. Empty if equal, or if the directory is read-only. */
    Optional<Path> writeBeside() throws IOException {
        if (RootAccess.read(file).equals(relocatedConfig()) || !Files.isWritable(file.resolveSibling("."))) {
            return Optional.empty();
        }
        Path copy = file.resolveSibling(file.getFileName() + ".from-backup");
        SecretFiles.write(SecretFiles.Content.secret(copy, relocatedConfig()));
        return Optional.of(copy);
    }

    /** Writes the backup's configuration, and keeps a copy of the file that it replaces. */
    void write() throws IOException {
        if (Files.exists(file)) {
            SecretFiles.write(SecretFiles.Content.secret(
                    file.resolveSibling(file.getFileName() + ".before-restore"), RootAccess.read(file)));
        }
        writeForNode(
                file,
                relocatedConfig(),
                backup.privateConfig() ? "rw-r-----" : "rw-r--r--",
                created -> RootAccess.copyGroup(state, created));
    }

    /** Restores the missing files among {@code credentials}, which maps {@code banyan.security} settings to paths. */
    void writeMissingCredentials(Map<String, Path> credentials) throws IOException {
        for (Map.Entry<String, Path> credential : credentials.entrySet()) {
            if (Files.notExists(credential.getValue())) {
                String text = backup.credentials().get(credential.getKey());
                if (text == null) {
                    throw new IOException(file + " names the missing file " + credential.getValue()
                            + "; remove banyan.security there to use the backup's identity");
                }
                writeForNode(credential.getValue(), text, "rw-------", created -> RootAccess.copyOwner(state, created));
            }
        }
    }

    /** @param access makes the file readable by the node's user; applied only if the file belongs to root */
    private void writeForNode(Path path, String text, String permissions, AtomicFile.Setup access) throws IOException {
        ServiceFiles.createParents(path);
        AtomicFile.at(path)
                .withPermissions(permissions)
                .withSetup(created -> {
                    ServiceFiles.makeUsableByNode(created, permissions);
                    if (UnixAttributes.uid(created) == 0) {
                        access.apply(created);
                    }
                })
                .write(text);
    }
}
