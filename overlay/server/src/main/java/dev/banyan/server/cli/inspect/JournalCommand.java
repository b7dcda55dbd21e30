package dev.banyan.server.cli.inspect;

import dev.banyan.server.admin.json.JournalEntry;
import dev.banyan.server.cli.UsageException;
import dev.banyan.server.cli.options.AdminCommand;
import dev.banyan.server.cli.text.Wrapping;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code banyan journal}: shows the node's event log. */
@Command(
        name = "journal",
        description = {
            "Show the node's event log.",
            "Lists changes to the node's position in the tree and to its cluster membership, oldest"
                    + " first. Times are local, and include the date unless it is today."
        },
        footer = {"banyan journal", "banyan journal --limit 200 --json"})
public final class JournalCommand extends AdminCommand implements Runnable {
    private static final int LIMIT_MAX = 1_000;
    /** Continuation lines are aligned after the time. */
    private static final int CONTINUATION_INDENT = "12:00:01.123 ".length();

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "20",
            description = "Show the last N events, 1 to " + LIMIT_MAX + " (default: ${DEFAULT-VALUE}).")
    private int limit;

    @Option(names = "--json", description = "Print the result as a JSON array.")
    private boolean json;

    @Override
    public void run() {
        if (limit < 1 || limit > LIMIT_MAX) {
            throw new UsageException("--limit must be between 1 and " + LIMIT_MAX + ", was " + limit);
        }
        List<JournalEntry> entries = node.client().events(limit);
        if (json) {
            console.printJson(entries);
        } else if (entries.isEmpty()) {
            console.print("no events");
        } else {
            EventText text = new EventText(ZoneId.systemDefault(), LocalDate.now(ZoneId.systemDefault()));
            entries.forEach(entry -> Wrapping.lines(text.line(entry), console.resultColumns(), CONTINUATION_INDENT)
                    .forEach(console::print));
        }
    }
}
