package dev.banyan.server.issuer;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import dev.banyan.overlay.durable.AtomicFile;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.overlay.security.SecretFiles;
import dev.banyan.server.service.ServiceFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Map;

/** The part of a restore outside the state directory: the configuration file, and the certificates that it names. All methods block. */
record RestoredConfig(Path file, Path state, BackupContent backup) {
    /** Whether the file is missing, or is a writable one that describes no node, such as the package's default. */
    boolean isReplaceable() throws IOException {
        if (Files.notExists(file)) {
            return true;
        }
        Config banyan = NodeConfig.raw(file).getConfig("banyan");
        return Files.isWritable(file)
                && Files.getPosixFilePermissions(file).contains(PosixFilePermission.OWNER_WRITE)
                && banyan.getString("name").isEmpty()
                && banyan.getString("security.certificate").isEmpty();
    }

    /** Throws if the file names another node or cluster than the backup's identity. */
    void requireSameNode() throws IOException {
        Config banyan = NodeConfig.raw(file).getConfig("banyan");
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

    /** Writes the backup's configuration for this state directory, and keeps a copy of the file that it replaces. */
    void write() throws IOException {
        String text = backup.config();
        if (!state.toString().equals(backup.stateDirectory())) {
            text = text.replace('"' + backup.stateDirectory() + '/', "\"" + state + '/') + "\nbanyan.state-directory = "
                    + ConfigUtil.quoteString(state.toString()) + "\n";
        }
        if (Files.exists(file)) {
            SecretFiles.refuseForeignLinks(file);
            SecretFiles.write(SecretFiles.Content.secret(
                    file.resolveSibling(file.getFileName() + ".before-restore"), Files.readString(file)));
        }
        writeForNode(file, text, backup.privateConfig() ? "rw-r-----" : "rw-r--r--", "unix:gid");
    }

    /** @param credentials the files by their settings */
    void writeMissing(Map<String, Path> credentials) throws IOException {
        for (Map.Entry<String, Path> credential : credentials.entrySet()) {
            if (Files.notExists(credential.getValue())) {
                String text = backup.credentials().get(credential.getKey());
                if (text == null) {
                    throw new IOException(file + " names the missing file " + credential.getValue()
                            + "; remove banyan.security there to use the backup's identity");
                }
                writeForNode(credential.getValue(), text, "rw-------", "unix:uid");
            }
        }
    }

    /** @param owner the attribute that root copies from the state directory, so that the node can read the file */
    private void writeForNode(Path path, String text, String permissions, String owner) throws IOException {
        ServiceFiles.createParents(path);
        AtomicFile.at(path)
                .withPermissions(permissions)
                .withSetup(created -> {
                    ServiceFiles.share(created, permissions);
                    if (Files.getAttribute(created, "unix:uid").equals(0)) {
                        Files.setAttribute(created, owner, Files.getAttribute(state, owner), LinkOption.NOFOLLOW_LINKS);
                    }
                })
                .write(text);
    }
}
