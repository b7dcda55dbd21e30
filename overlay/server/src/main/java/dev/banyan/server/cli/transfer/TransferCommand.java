package dev.banyan.server.cli.transfer;

import dev.banyan.server.admin.json.BottleneckReport;
import dev.banyan.server.admin.json.SendReport;
import dev.banyan.server.admin.json.TransferMembers;
import dev.banyan.server.admin.json.TransferReport;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.client.TransferClient;
import dev.banyan.server.cli.options.AdminCommand;
import dev.banyan.server.cli.options.LimitConverter;
import dev.banyan.server.cli.text.Listing;
import dev.banyan.tree.config.BitRate;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan transfer}: lists, inspects, limits and cancels a running node's transfers. */
@Command(
        name = "transfer",
        description = {
            "List, inspect, limit or cancel transfers.",
            "Commands such as 'banyan send' and 'banyan preload' start transfers. With --detach, they print the transfer ID."
        },
        footer = {"banyan transfer list", "banyan transfer status node-1/1700000000000/3"})
public final class TransferCommand extends AdminCommand {
    private static final String ID_DESCRIPTION = "The transfer ID, as listed by 'banyan transfer list'.";

    private TransferClient client() {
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

    @Command(
            name = "status",
            description = {
                "Show each recipient's progress in a transfer.",
                "Works during and after the transfer. Run this on the source; any other node knows only its"
                        + " own progress. In a group with several sites, any node also shows the bytes between them.",
                "For a running transfer, it measures for a few seconds what holds back the slowest recipient."
            },
            footer = {"banyan transfer status node-1/1700000000000/3"})
    void status(
            @Parameters(paramLabel = "ID", converter = TransferIdConverter.class, description = ID_DESCRIPTION)
                    String id,
            @Option(
                            names = "--all",
                            description =
                                    "List all recipients on a terminal, not only the 50 that are furthest behind.")
                    boolean all,
            @Option(names = "--json", description = "Print the result as a JSON object.") boolean json) {
        TransferMembers progress = client().recipients(id);
        TransferMembers report = progress.withDiagnostics(
                progress.crossSite() == null ? null : client().links(id).crossSite(),
                isRunning(progress) ? measureBottleneck(id) : null);
        console.printResult(
                json,
                report,
                () -> RecipientsText.of(report, console.resultColumns(), new Listing(console.outIsTerminal() && !all)));
    }

    /** Also checks the members, because a download has an outcome once this node has the file, while others may still be receiving. */
    private static boolean isRunning(TransferMembers progress) {
        return progress.transfer().outcome() == null
                || progress.members().stream().anyMatch(member -> member.state().equals("RECEIVING"));
    }

    private BottleneckReport.@Nullable Finding measureBottleneck(String id) {
        try {
            return client().bottleneck(id).bottleneck();
        } catch (CommandFailedException unavailable) {
            // The progress report is valid without the measurement.
            return null;
        }
    }

    @Command(
            name = "limit",
            description = {
                "Change the rate limit of a running transfer.",
                "The limit applies to each node's total upload rate for this transfer. Run this on the"
                        + " source of the transfer."
            },
            footer = {
                "banyan transfer limit node-1/1700000000000/3 40mbit",
                "banyan transfer limit node-1/1700000000000/3 none"
            })
    void limit(
            @Parameters(
                            index = "0",
                            paramLabel = "ID",
                            converter = TransferIdConverter.class,
                            description = ID_DESCRIPTION)
                    String id,
            @Parameters(
                            index = "1",
                            paramLabel = "RATE",
                            converter = LimitConverter.class,
                            description =
                                    "Bits per second, such as 64kbit, 40mbit or 1.5gbit; 'none' removes the limit.")
                    BitRate rate) {
        client().setLimit(id, rate);
        console.print(id + ": " + (rate.bitsPerSecond() == 0 ? "no limit" : "limited to " + rate + " per node"));
    }

    @Command(
            name = "cancel",
            description = {
                "Cancel a transfer on all members.",
                "Members delete their partial copies. Run this on the source of the transfer."
            },
            footer = {"banyan transfer cancel node-1/1700000000000/3"})
    void cancel(
            @Parameters(paramLabel = "ID", converter = TransferIdConverter.class, description = ID_DESCRIPTION)
                    String id) {
        SendReport report = client().cancel(id);
        String verifiedSuffix = report.verified() == 0
                ? ""
                : "; " + report.verified() + " of " + report.members() + " recipients already have the file";
        console.print(id + ": cancelled" + verifiedSuffix);
    }
}
