package dev.banyan.server.cli.transfer;

import dev.banyan.server.admin.json.SendReport;
import dev.banyan.server.cli.Console;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code banyan transfer cancel}: cancels a transfer on all members. */
@Command(
        name = "cancel",
        description = {
            "Cancel a transfer on all members.",
            "Members delete their partial copies. Run this on the source of the transfer."
        },
        footer = {"banyan transfer cancel node-1/1700000000000/3"})
final class TransferCancelCommand implements Runnable {
    private final Console console;

    @Parameters(
            paramLabel = "ID",
            converter = TransferIdConverter.class,
            description = "The transfer ID, as listed by 'banyan transfer list'.")
    private String id = "";

    /** Receives the options that select the node, wherever they appear on the command line. */
    @ParentCommand
    @SuppressWarnings("NullAway.Init") // picocli sets it before any method runs
    private TransferCommand parent;

    TransferCancelCommand(Console console) {
        this.console = console;
    }

    @Override
    public void run() {
        SendReport report = parent.client().cancel(id);
        String had = report.verified() == 0
                ? ""
                : "; " + report.verified() + " of " + report.members() + " recipients already have the file";
        console.print(id + ": cancelled" + had);
    }
}
