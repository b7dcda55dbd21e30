package dev.banyan.server.cli;

import dev.banyan.server.admin.json.WhyReport;
import java.time.LocalDate;
import java.time.ZoneId;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan why}: the reason for a member's place in the tree. */
@Command(
        name = "why",
        description = {
            "Prints why a member has its place in the tree: what made it change its parent, what spoke for the new one, and who was"
                    + " turned down.",
            "The member itself tells what it knew when it decided. A place costs the delay from the root and a part of the delay of its own"
                    + " link."
        })
public final class WhyCommand implements Runnable {
    private final Console console;

    @Parameters(paramLabel = "NODE", description = "Name of a member of the group.")
    private String member = "";

    @Option(names = "--json", description = "Print one JSON object.")
    private boolean json;

    @Mixin
    private final NodeOptions node = new NodeOptions();

    WhyCommand(Console console) {
        this.console = console;
    }

    @Override
    public void run() {
        WhyReport report = node.client().why(member);
        if (json) {
            console.printJson(report);
        } else {
            ZoneId zone = ZoneId.systemDefault();
            WhyText.of(report, new JournalText(zone, LocalDate.now(zone)), console.resultColumns())
                    .forEach(console::print);
        }
    }
}
