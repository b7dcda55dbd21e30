package dev.banyan.server.cli.login;

import dev.banyan.server.access.AccessToken;
import dev.banyan.server.cli.BaseCommand;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Stdin;
import dev.banyan.server.cli.client.RemoteConnection;
import dev.banyan.server.cli.client.StoredLogin;
import dev.banyan.server.cli.options.NodeChoice;
import dev.banyan.server.cli.options.NodeOptions;
import dev.banyan.tree.config.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan login}: verifies an access token and stores it, or prints a password for the remote port. */
@Command(
        name = "login",
        description = {
            "Store an access token for remote commands.",
            "Reads the output of 'banyan access create' from a prompt or from stdin, has the node verify it, and stores it in ~/.config/banyan/login.json. Commands use it unless BANYAN_TOKEN or --node is given, or a node is set up on this machine."
        },
        footer = {"banyan login < token.txt", "banyan login --print | docker login deploy-1:7443 -u ci --password-stdin"
        })
public final class LoginCommand extends BaseCommand implements Runnable {
    private static final int TOKEN_BYTES_MAX = 64 * 1024;

    private final InputStream stdin;

    @Option(
            names = "--print",
            description =
                    "Store nothing, and print a password for the remote port: the token in BANYAN_TOKEN or the stored one, or a session if the grant uses OIDC.")
    private boolean printsPassword;

    /** Catches a token that is passed as an argument, which picocli would otherwise echo in its error message. */
    @Parameters(hidden = true)
    private List<String> arguments = List.of();

    LoginCommand() {
        this(System.in);
    }

    /** Creates a command that reads the given stream instead of this process's stdin. */
    public LoginCommand(InputStream stdin) {
        this.stdin = new Stdin(stdin);
    }

    @Override
    public void run() {
        if (!arguments.isEmpty() && !arguments.equals(List.of("-"))) {
            throw CommandFailedException.usage(
                    "login takes no argument, because other users can see those; enter the token at the prompt, or pipe it in");
        }
        NodeChoice choice = new NodeChoice(NodeOptions.defaultFile(), console.environment());
        if (printsPassword) {
            String password = choice.nodeOfToken(console).authenticate();
            console.makeOutPrivate();
            console.print(password);
            return;
        }
        RemoteConnection node =
                new RemoteConnection(RemoteConnection.parseToken(readToken(), "the token"), "the token", console);
        node.authenticate();
        StoredLogin login = StoredLogin.locate(console.environment());
        login.write(node.token());
        console.print("logged in to " + node.address() + " with the grant "
                + node.token().grant() + "; the token is in " + login.file());
        if (console.environment().containsKey(AccessToken.VARIABLE)) {
            console.notice(AccessToken.VARIABLE + " is set and takes precedence; unset it to use this login");
        } else if (choice.hasLocalNode()) {
            console.notice("commands still use the node on this machine; to use this login, run 'export "
                    + AccessToken.VARIABLE + "=$(banyan login --print)'");
        }
    }

    @SuppressWarnings("SystemConsoleNull") // outIsTerminal covers the JDKs that always return a console
    private String readToken() {
        java.io.Console terminal = System.console();
        if (console.outIsTerminal() && terminal != null) {
            char[] typed = terminal.readPassword("Access token: ");
            return typed == null ? "" : new String(typed);
        }
        try {
            return TextFile.read(stdin, TOKEN_BYTES_MAX);
        } catch (IOException e) {
            throw new CommandFailedException("cannot read the token from stdin: " + e.getMessage(), e);
        }
    }
}
