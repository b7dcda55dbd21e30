package dev.banyan.server.cli.client;

import dev.banyan.overlay.group.enrol.JoinToken;
import dev.banyan.server.access.AccessToken;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;

/** A node that is reached through its remote (HTTPS) port. See {@link AdminClient} for threads and errors. */
public final class RemoteNode {
    private final AccessToken token;
    private final RemoteConnection connection;

    /** @param source describes where the token is from, as in "the token in BANYAN_TOKEN" */
    public RemoteNode(AccessToken token, String source, Console console) {
        this.token = token;
        this.connection = new RemoteConnection(token, source, console);
    }

    /** Parses a token, or throws a {@link CommandFailedException} that names the token's source but does not contain the token. */
    public static AccessToken parseToken(String text, String source) {
        try {
            return AccessToken.parse(text);
        } catch (IllegalArgumentException e) {
            String problem = JoinToken.looksLikeToken(text)
                    ? "this is a join token, which adds a node to the cluster; create an access token with 'banyan access create' on the node with the remote port"
                    : e.getMessage();
            throw CommandFailedException.usage("cannot use " + source + ": " + problem);
        }
    }

    public AccessToken token() {
        return token;
    }

    public AdminClient client() {
        return new AdminClient(connection);
    }

    /** Logs in, and returns a password that the node accepts: the access token, or an OIDC login's session token. */
    public String authenticate() {
        connection.authenticate();
        return connection.credential();
    }
}
