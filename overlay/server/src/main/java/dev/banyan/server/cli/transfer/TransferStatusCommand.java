package dev.banyan.server.cli.transfer;

import dev.banyan.server.admin.json.BottleneckReport;
import dev.banyan.server.admin.json.TransferMembers;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.text.Listing;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code banyan transfer status}: shows each recipient's progress. */
@Command(
        name = "status",
        description = {
            "Show each recipient's progress in a transfer.",
            "Works during and after the transfer. Run this on the source; any other node knows only its"
                    + " own progress. In a group with several sites, any node also shows the bytes between them.",
            "For a running transfer, it measures for a few seconds what holds back the slowest recipient."
        },
        footer = {"banyan transfer status node-1/1700000000000/3"})
final class TransferStatusCommand implements Runnable {
    private final Console console;

    @Parameters(
            paramLabel = "ID",
            converter = TransferIdConverter.class,
            description = "The transfer ID, as listed by 'banyan transfer list'.")
    private String id = "";

    @Option(
            names = "--all",
            description = "List all recipients on a terminal, not only the 50 that are furthest behind.")
    private boolean all;

    @Option(names = "--json", description = "Print the result as a JSON object.")
    private boolean json;

    /** Receives the options that select the node, wherever they appear on the command line. */
    @ParentCommand
    @SuppressWarnings("NullAway.Init") // picocli sets it before any method runs
    private TransferCommand parent;

    TransferStatusCommand(Console console) {
        this.console = console;
    }

    @Override
    public void run() {
        TransferMembers found = parent.client().recipients(id);
        found = new TransferMembers(
                found.transfer(),
                found.members(),
                found.crossSite() == null ? null : parent.client().links(id).crossSite(),
                isRunning(found) ? bottleneck() : null);
        if (json) {
            console.printJson(found);
        } else {
            RecipientsText.of(found, console.resultColumns(), new Listing(console.outIsTerminal() && !all))
                    .forEach(console::print);
        }
    }

    /** A download has an outcome as soon as this node has the file, while it may still supply others. */
    private static boolean isRunning(TransferMembers found) {
        return found.transfer().outcome() == null
                || found.members().stream().anyMatch(member -> member.state().equals("RECEIVING"));
    }

    private BottleneckReport.@Nullable Finding bottleneck() {
        try {
            return parent.client().bottleneck(id).bottleneck();
        } catch (CommandFailedException unavailable) {
            // The progress report is valid without the measurement.
            return null;
        }
    }
}
