package dev.banyan.server.cli;

import dev.banyan.server.admin.json.TransferMembers;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code banyan transfers show}: who has a file, and how far the others are. */
@Command(
        name = "show",
        description = {
            "Tells of each member whether it has the file and how far it is, while a transfer runs and after it has ended.",
            "Ask the node that sends the file; any other knows only of itself."
        })
final class ShowCommand implements Runnable {
    private final Console console;

    @Parameters(
            paramLabel = "ID",
            converter = TransferArgument.class,
            description = "The transfer, as 'banyan transfers' lists it.")
    private String id = "";

    @Option(names = "--json", description = "Print one JSON object.")
    private boolean json;

    /** Has the options that name the node, wherever they stand. */
    @ParentCommand
    @SuppressWarnings("NullAway.Init") // picocli sets it before any method runs
    private TransfersCommand transfers;

    ShowCommand(Console console) {
        this.console = console;
    }

    @Override
    public void run() {
        TransferMembers found = transfers.client().members(id);
        if (json) {
            console.printJson(found);
        } else {
            MembersText.of(found, console.resultColumns()).forEach(console::print);
        }
    }
}
