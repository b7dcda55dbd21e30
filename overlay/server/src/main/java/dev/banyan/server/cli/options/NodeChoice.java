package dev.banyan.server.cli.options;

import com.typesafe.config.ConfigException;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.access.AccessToken;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.client.RemoteConnection;
import dev.banyan.server.cli.client.StoredLogin;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Chooses between a remote node and the local one, for a command without {@code --node}. An access token in the
 * environment always selects its node. A stored login is used only if there is no local node, so that it cannot
 * redirect or break local scripts.
 *
 * @param config the default configuration file, which need not exist
 */
public record NodeChoice(Path config, Map<String, String> environment) {
    private static final String TOKEN_SOURCE = "the token in " + AccessToken.VARIABLE;

    /**
     * Whether this user has a node on this machine: the configuration file is readable, and either is invalid or names
     * a state directory with files. The file alone is no proof, because packages and checkouts include one.
     */
    public boolean hasLocalNode() {
        if (!Files.isReadable(config)) {
            return false;
        }
        try {
            Path stateDirectory = Path.of(NodeConfig.readQuickly(config).getString("banyan.state-directory"));
            String[] files = stateDirectory.toFile().list();
            return files != null && files.length > 0;
        } catch (ConfigException e) {
            return true;
        }
    }

    /** Returns the remote node; empty for the local one. */
    Optional<AdminClient> chooseRemote(Console console) {
        String tokenText = environment.get(AccessToken.VARIABLE);
        if (tokenText == null && !StoredLogin.existsIn(environment)) {
            return Optional.empty();
        }
        boolean isNonBlank = tokenText != null && !tokenText.isBlank();
        if ((tokenText != null && AccessToken.resembles(tokenText)) || !hasLocalNode()) {
            return Optional.of(nodeOfToken(console));
        }
        if (tokenText != null) {
            console.notice("using the node on this machine, because " + AccessToken.VARIABLE
                    + (isNonBlank ? " is not an access token" : " is empty"));
        } else if (console.errIsTerminal()) {
            console.notice("using the node on this machine, not the stored login; to use that, run 'export "
                    + AccessToken.VARIABLE + "=$(banyan login --print)'");
        }
        return Optional.empty();
    }

    /** Returns the node that {@code BANYAN_TOKEN} or else the stored login names, whether or not there is a local node. */
    public RemoteConnection nodeOfToken(Console console) {
        String tokenText = environment.get(AccessToken.VARIABLE);
        if (tokenText == null && StoredLogin.existsIn(environment)) {
            return new RemoteConnection(
                    StoredLogin.locate(environment).read(), "the token that 'banyan login' has stored", console);
        }
        if (tokenText == null) {
            throw CommandFailedException.usage(
                    "there is no token; set " + AccessToken.VARIABLE + ", or run 'banyan login'");
        }
        if (tokenText.isBlank()) {
            throw CommandFailedException.usage(
                    AccessToken.VARIABLE + " is empty; check that the secret is available to this job, or unset it");
        }
        return new RemoteConnection(RemoteConnection.parseToken(tokenText, TOKEN_SOURCE), TOKEN_SOURCE, console);
    }

    /** Throws a usage error if the user has an access token but no local node, which {@code command} needs. */
    void refuseTokenOnlyUser(String command) {
        String tokenText = environment.get(AccessToken.VARIABLE);
        boolean hasToken = (tokenText != null && AccessToken.resembles(tokenText)) || StoredLogin.existsIn(environment);
        if (hasToken && !hasLocalNode()) {
            throw CommandFailedException.usage("'" + command
                    + "' does not work with an access token; run it on a node's machine, as its user. The remote"
                    + " commands are deploy, deployment, rollback, send, transfer, release, image, member and console");
        }
    }
}
