package dev.banyan.server.cli;

import dev.banyan.server.admin.json.SendReport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code banyan transfers cancel}: ends a transfer for the whole group. */
@Command(
        name = "cancel",
        description = {
            "Ends a transfer for the whole group; unfinished copies are removed.",
            "Ask the node that sends the file; it tells the others."
        })
final class CancelCommand implements Runnable {
    private final Console console;

    @Parameters(
            paramLabel = "ID",
            converter = TransferArgument.class,
            description = "The transfer, as 'banyan transfers' lists it.")
    private String id = "";

    /** Has the options that name the node, wherever they stand. */
    @ParentCommand
    @SuppressWarnings("NullAway.Init") // picocli sets it before any method runs
    private TransfersCommand transfers;

    CancelCommand(Console console) {
        this.console = console;
    }

    @Override
    public void run() {
        SendReport report = transfers.client().cancel(id);
        String had = report.verified() == 0
                ? ""
                : "; " + report.verified() + " of " + report.members() + " members have the file already";
        console.print(id + ": cancelled" + had);
    }
}
