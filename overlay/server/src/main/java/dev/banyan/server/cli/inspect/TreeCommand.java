package dev.banyan.server.cli.inspect;

import dev.banyan.server.admin.json.TreeReport;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.options.NodeOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code banyan tree}: the tree of a running node's group. */
@Command(
        name = "tree",
        description = {
            "Draw the group's distribution tree.",
            "Queries every member for its current position. Each line shows a member's round-trip time"
                    + " to its parent, the bytes that the parent has sent to it since the parent started, and its"
                    + " number of children."
        },
        footer = {"banyan tree"})
public final class TreeCommand implements Runnable {
    private final Console console;

    @Option(names = "--json", description = "Print the result as a JSON object.")
    private boolean json;

    @Mixin
    private final NodeOptions node = new NodeOptions();

    TreeCommand(Console console) {
        this.console = console;
    }

    @Override
    public void run() {
        TreeReport report = node.client().tree();
        if (json) {
            console.printJson(report);
        } else {
            TreeText.of(report, console.unicode(), console.resultColumns()).forEach(console::print);
        }
    }
}
