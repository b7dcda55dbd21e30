package dev.banyan.server.cli.inspect;

import dev.banyan.overlay.group.status.NodeStatus;
import dev.banyan.server.cli.options.AdminCommand;
import dev.banyan.server.cli.text.Listing;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code banyan status}: shows the status of a running node. */
@Command(
        name = "status",
        description = {
            "Show a node's membership, tree position and traffic.",
            "Also shows its addresses, certificate expiry, bandwidth limits, topics and transfers."
        },
        footer = {"banyan status", "banyan status --node conf/node-2.conf --json"})
public final class StatusCommand extends AdminCommand implements Runnable {

    @Option(names = "--json", description = "Print the result as a JSON object.")
    private boolean json;

    @Override
    public void run() {
        NodeStatus status = node.client().status();
        console.printResult(
                json,
                status,
                () -> StatusText.of(status, console.resultColumns(), new Listing(console.outIsTerminal())));
    }
}
