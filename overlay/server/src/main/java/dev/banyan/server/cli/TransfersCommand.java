package dev.banyan.server.cli;

import dev.banyan.server.admin.json.TransferReport;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code banyan transfers}: the transfers at a running node. */
@Command(
        name = "transfers",
        description = {
            "Lists the transfers that a running node takes part in and the last that have ended, the oldest first. 'banyan transfers show'"
                    + " tells of each member.",
            "state is what the node does with the file, or how it ended: complete, partial (some members do not have it), nobody (there"
                    + " was no other member), cancelled or failed (also if a hook failed). At the node that sends the file, done and 'have it' are about all"
                    + " receivers; at the others, done is what is here.",
            "A narrow terminal shows fewer columns; a pipe gets all. received and sent are payload bytes over links since the node started; resumed is what it had before that; limit is"
                    + " what each node may send of the file. rejected, if there are any, are chunks that came damaged and were"
                    + " fetched again."
        },
        subcommands = {ShowCommand.class, LimitCommand.class, CancelCommand.class})
public final class TransfersCommand implements Runnable {
    private final Console console;

    @Option(names = "--json", description = "Print one JSON array.")
    private boolean json;

    @Mixin
    private final NodeOptions node = new NodeOptions();

    TransfersCommand(Console console) {
        this.console = console;
    }

    /** Of the node that this command or one below it was told to ask. */
    AdminClient client() {
        return node.client();
    }

    @Override
    public void run() {
        List<TransferReport> transfers = client().transfers();
        if (json) {
            console.printJson(transfers);
        } else if (transfers.isEmpty()) {
            console.print("no transfers");
        } else {
            TransferTable.of(transfers, console.resultColumns()).forEach(console::print);
        }
    }
}
