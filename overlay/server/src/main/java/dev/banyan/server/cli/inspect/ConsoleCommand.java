package dev.banyan.server.cli.inspect;

import dev.banyan.overlay.base.platform.OperatingSystem;
import dev.banyan.server.admin.json.ConsoleCode;
import dev.banyan.server.admin.request.LoginBodies.ConsoleCodeRequest;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.options.AdminCommand;
import dev.banyan.tree.config.Durations;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code banyan console}: opens the node's web console. */
@Command(
        name = "console",
        description = {
            "Open the node's web console.",
            "Prints a single-use URL and, on a desktop, opens it in a browser. The browser session lasts"
                    + " 12 hours or until the node stops.",
            "The console shows what runs on each member, and the deployments, images, transfers, tree, topics and events. It can also control rollouts, change limits and send files."
        },
        footer = {"banyan console", "banyan console --read-only --no-browser"})
public final class ConsoleCommand extends AdminCommand implements Runnable {

    @Option(names = "--read-only", description = "Open a session that cannot change anything.")
    private boolean readOnly;

    @Option(names = "--no-browser", description = "Print the URL without opening a browser.")
    private boolean noBrowser;

    @Override
    public void run() {
        AdminClient client = node.localOrRemoteClient(console);
        console.makeOutPrivate();
        ConsoleCode code = client.post(
                "/v1/console",
                new ConsoleCodeRequest(readOnly ? Optional.of(true) : Optional.empty()),
                ConsoleCode.class);
        String url = (client.isRemote() ? "https://" : "http://") + client.address() + code.path();
        console.print(url);
        List<String> browserCommand = noBrowser || !console.outIsTerminal()
                ? List.of()
                : Browser.openCommand(OperatingSystem.current(), System.getenv());
        if (browserCommand.isEmpty() || !Browser.open(browserCommand, client.stateFile("console.html"), url)) {
            console.note("open this single-use URL in a browser within "
                    + Durations.format(Duration.ofSeconds(code.validSeconds())));
        }
    }
}
