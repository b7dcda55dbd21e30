package dev.banyan.server.cli.transfer;

import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.options.LimitConverter;
import dev.banyan.tree.config.BitRate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code banyan transfer limit}: changes the rate limit of a running transfer. */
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
final class TransferLimitCommand implements Runnable {
    private final Console console;

    @Parameters(
            index = "0",
            paramLabel = "ID",
            converter = TransferIdConverter.class,
            description = "The transfer ID, as listed by 'banyan transfer list'.")
    private String id = "";

    @Parameters(
            index = "1",
            paramLabel = "RATE",
            converter = LimitConverter.class,
            description = "Bits per second, such as 64kbit, 40mbit or 1.5gbit; 'none' removes the limit.")
    private BitRate rate = new BitRate(0);

    /** Receives the options that select the node, wherever they appear on the command line. */
    @ParentCommand
    @SuppressWarnings("NullAway.Init") // picocli sets it before any method runs
    private TransferCommand parent;

    TransferLimitCommand(Console console) {
        this.console = console;
    }

    @Override
    public void run() {
        parent.client().limit(id, rate);
        console.print(id + ": " + (rate.bitsPerSecond() == 0 ? "no limit" : "limited to " + rate + " per node"));
    }
}
