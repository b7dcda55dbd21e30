package dev.banyan.server.cli.transfer;

import dev.banyan.server.admin.json.TransferReport;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.client.TransferClient;
import dev.banyan.server.cli.options.NodeOptions;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code banyan transfer}: the transfers at a running node. */
@Command(
        name = "transfer",
        description = {
            "List, inspect, limit or cancel transfers.",
            "Commands such as 'banyan send' and 'banyan preload' start transfers. With --detach, they print the transfer ID."
        },
        footer = {"banyan transfer list", "banyan transfer status node-1/1700000000000/3"},
        subcommands = {TransferStatusCommand.class, TransferLimitCommand.class, TransferCancelCommand.class})
public final class TransferCommand {
    private final Console console;

    @Mixin
    private final NodeOptions node = new NodeOptions();

    TransferCommand(Console console) {
        this.console = console;
    }

    /** Returns a client for the node that this command or its subcommand selects. */
    TransferClient client() {
        return node.localOrRemoteClient(console).transfers();
    }

    @Command(
            name = "list",
            description = {
                "List the node's transfers.",
                "Lists the node's active and recently ended transfers, oldest first. A narrow terminal omits"
                        + " some columns; piped output has all of them. The columns are:",
                "  state     sending, receiving, complete, cancelled, failed (also if a hook",
                "            failed), partial (some recipients lack the file), or",
                "            nobody (there was no recipient)",
                "  done      progress of all recipients on the source, otherwise of this node",
                "  verified  recipients that have verified the file (source only)",
                "  received  payload bytes received since the node started",
                "  rejected  corrupt chunks that were requested again, if any",
                "  sent      payload bytes sent since the node started",
                "  limit     upload limit of each node for this transfer",
                "  resumed   bytes that were already on disk when the node started"
            },
            footer = {"banyan transfer list"})
    void list(@Option(names = "--json", description = "Print the result as a JSON array.") boolean json) {
        List<TransferReport> transfers = client().list();
        if (json) {
            console.printJson(transfers);
        } else if (transfers.isEmpty()) {
            console.print("no transfers");
        } else {
            TransferTable.of(transfers, console.resultColumns()).forEach(console::print);
        }
    }
}
