package dev.banyan.server.cli.node;

import dev.banyan.server.admin.json.EdgeResetReport;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.options.NodeOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code banyan reset-edges}: makes the core nodes forget that they have admitted edge nodes. */
@Command(
        name = "reset-edges",
        description = {
            "Accept nodes of earlier releases again.",
            "Once an edge node has joined, the core nodes refuse nodes of releases without edge nodes. Run this"
                    + " command on any core node before you downgrade. It applies to the whole cluster, and fails"
                    + " while an edge node is running or a core node is unreachable."
        },
        footer = {"banyan reset-edges"})
public final class ResetEdgesCommand implements Runnable {
    private final Console console;

    @Option(names = "--json", description = "Print the result as a JSON object.")
    private boolean json;

    @Mixin
    private final NodeOptions node = new NodeOptions();

    ResetEdgesCommand(Console console) {
        this.console = console;
    }

    @Override
    public void run() {
        EdgeResetReport report = node.client().resetEdges();
        if (json) {
            console.printJson(report);
        } else {
            console.print("nodes of earlier releases are accepted again by " + String.join(", ", report.coreNodes()));
        }
    }
}
