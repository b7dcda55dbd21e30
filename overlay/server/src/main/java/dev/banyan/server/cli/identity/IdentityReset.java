package dev.banyan.server.cli.identity;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.platform.RootAccess;
import dev.banyan.overlay.engine.bulk.disk.RecursiveDelete;
import dev.banyan.overlay.group.enrol.IdentityDirectory;
import dev.banyan.overlay.group.enrol.JoinToken;
import dev.banyan.overlay.net.security.SecretFiles;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.overlay.node.control.StateDirectory;
import dev.banyan.server.admin.AdminFiles;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.options.NodeOptions;
import dev.banyan.server.cli.text.ShellWord;
import dev.banyan.server.identity.issuer.IssuerDirectory;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** {@code banyan node reset}: deletes what a cloned machine must not share with its original. Contacts no node, and can be repeated after a crash. Blocking. */
public final class IdentityReset {
    /** The entries to delete from the state directory, besides the identity. The cache, deployed versions and replay protection stay. */
    private static final List<String> STATE_TO_DELETE = List.of(
            AdminFiles.TOKEN,
            AdminFiles.ADDRESS,
            "incarnation",
            "incarnation.copy",
            "members",
            "contacts",
            "cores",
            "edges",
            "records",
            "hooks",
            "received"); // the records of received files, not the files

    private static final List<String> SETTINGS_TO_CLEAR = List.of(
            "name",
            "link.host",
            "link.advertised-host",
            "control.host",
            "control.advertised-host",
            "security.certificate",
            "security.key",
            "security.trusted");

    private final Path configFile;
    private final Section banyan;
    private final Path stateDirectory;
    private final IdentityDirectory identity;

    /** @param configFile the node's configuration */
    public IdentityReset(Path configFile) {
        this.configFile = configFile.toAbsolutePath().normalize();
        this.banyan = Section.at(NodeConfig.readWithoutJoinState(configFile), "banyan");
        this.stateDirectory = banyan.optionalPath("state-directory")
                .orElseThrow(() -> new CommandFailedException(
                        configFile + " sets no banyan.state-directory, so the node has no identity to reset"))
                .toAbsolutePath()
                .normalize();
        this.identity = IdentityDirectory.in(stateDirectory);
    }

    /** Resets the node, and prints the next step. */
    public void run(Console console) {
        Optional<Path> certificate = banyan.section("security").optionalPath("certificate");
        try {
            requireResettable(certificate);
            try (StateDirectory ignored = lock()) {
                for (String name : STATE_TO_DELETE) {
                    delete(stateDirectory.resolve(name));
                }
                AtomicFile.at(identity.path()).syncParent();
                if (certificate.isPresent()) {
                    clearSettings();
                }
                deleteIdentity();
            }
        } catch (IOException e) {
            throw new CommandFailedException(
                    "cannot reset the node in " + stateDirectory + ": "
                            + (e instanceof AccessDeniedException ? "permission denied for " : "") + e.getMessage(),
                    e);
        }
        console.print("reset the identity in " + stateDirectory + "; received files are kept");
        if (certificate.isEmpty() && !banyan.optionalText("name").isEmpty()) {
            console.notice("warning: " + configFile + " sets the name " + banyan.optionalText("name")
                    + "; change it if another machine has that name");
        }
        boolean isInstalled = NodeOptions.isInstalledFile(configFile);
        console.print("enrol this machine with:");
        console.print(
                isInstalled || configFile.endsWith("node.conf")
                        ? "  echo TOKEN | " + NodeSetup.launcherCommand() + " join -"
                                + (isInstalled
                                        ? ""
                                        : " --directory "
                                                + ShellWord.of(Objects.requireNonNull(configFile.getParent())))
                        : "  " + JoinToken.ENVIRONMENT_VARIABLE + "=TOKEN " + NodeSetup.launcherCommand()
                                + " node --config " + ShellWord.of(configFile));
    }

    private void requireResettable(Optional<Path> certificate) throws IOException {
        if (!certificate.map(identity.files().certificate()::equals).orElseGet(() -> Files.exists(identity.path()))) {
            throw new IOException(
                    "it has no identity from a join token that this user can read; on a clone without one, change banyan.name and any certificate in "
                            + configFile);
        }
        Path siblingStateDirectory = configFile.resolveSibling("state");
        if (IdentityDirectory.in(siblingStateDirectory).hasCertificate()
                && !Files.isSameFile(siblingStateDirectory, stateDirectory)) {
            throw new IOException(configFile
                    + " appears to be a copy that still names the original's state directory; change its paths to "
                    + siblingStateDirectory);
        }
        IssuerDirectory issuer = IssuerDirectory.in(stateDirectory);
        if (issuer.ca().exists()) {
            throw new IOException("it is the issuer; if this machine is a clone and the original has the CA, delete "
                    + issuer.path() + " here, and repeat the command");
        }
        RootAccess.refuseForeignLinks(identity.path());
        if (certificate.isPresent() && !Files.isWritable(configFile)) {
            throw new AccessDeniedException(configFile.toString());
        }
    }

    private StateDirectory lock() throws IOException {
        try {
            return StateDirectory.lockForCommand(stateDirectory);
        } catch (OverlayException e) {
            throw new IOException(e.getCause() == null ? "it is running; stop it first" : e.getMessage(), e);
        }
    }

    private void clearSettings() throws IOException {
        NodeSetup.append(
                configFile,
                "Written by 'banyan node reset'. These values are chosen again when the node joins.",
                Stream.concat(
                                SETTINGS_TO_CLEAR.stream().map(key -> key + " = \"\""),
                                Stream.of("edge-seeds = []", "seed-nodes = []"))
                        .toList());
    }

    /**
     * Empties the identity directory; an empty one marks a node that has yet to join. The key is deleted first, because
     * a join would reuse a key that a crash left behind.
     */
    private void deleteIdentity() throws IOException {
        SecretFiles.createDirectory(identity.path());
        AtomicFile.at(identity.files().key()).delete();
        try (Stream<Path> entries = Files.list(identity.path())) {
            for (Path entry : entries.toList()) {
                delete(entry);
            }
        }
        AtomicFile.at(identity.files().certificate()).syncParent();
    }

    /** Deletes a path recursively, unless it is or contains the receive directory. Follows no symbolic links. */
    private void delete(Path path) throws IOException {
        Optional<Path> receiveDirectory =
                banyan.section("bulk").optionalPath("receive-directory").filter(Files::exists);
        if (Files.exists(path)
                && !(receiveDirectory.isPresent()
                        && receiveDirectory.get().toRealPath().startsWith(path.toRealPath()))) {
            RecursiveDelete.delete(path);
        }
    }
}
