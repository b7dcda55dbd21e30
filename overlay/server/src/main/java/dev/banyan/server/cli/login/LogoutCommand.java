package dev.banyan.server.cli.login;

import dev.banyan.server.cli.BaseCommand;
import dev.banyan.server.cli.client.StoredLogin;
import picocli.CommandLine.Command;

/** {@code banyan logout}: deletes the stored access token. */
@Command(
        name = "logout",
        description = {
            "Delete the stored access token.",
            "Copies of the token remain valid until 'banyan access remove' ends its grant on the node."
        },
        footer = {"banyan logout"})
public final class LogoutCommand extends BaseCommand implements Runnable {

    @Override
    public void run() {
        StoredLogin login = StoredLogin.locate(console.environment());
        console.print(login.delete() ? "deleted " + login.file() : "no token is stored");
    }
}
