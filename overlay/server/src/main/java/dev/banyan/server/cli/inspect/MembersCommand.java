package dev.banyan.server.cli.inspect;

import dev.banyan.server.admin.json.MemberLine;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.options.NodeOptions;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.cli.text.Table;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code banyan members}: lists the members of the group. */
@Command(
        name = "members",
        description = {
            "List the members of the group.",
            "Shows each member's address, uptime, labels and round-trip time from this node. Times"
                    + " marked with ~ are estimated from network coordinates; the others are measured.",
            "Set labels in a node's configuration, as in 'banyan.labels { role = web }', and select"
                    + " members by label with --to or --where in other commands."
        },
        footer = {"banyan members", "banyan members --json"})
public final class MembersCommand implements Runnable {
    private final Console console;

    @Option(names = "--json", description = "Print the result as a JSON array.")
    private boolean json;

    @Mixin
    private final NodeOptions node = new NodeOptions();

    MembersCommand(Console console) {
        this.console = console;
    }

    @Override
    public void run() {
        List<MemberLine> members = node.client().members();
        if (json) {
            console.printJson(members);
            return;
        }
        Table table = new Table()
                .name("member")
                .text("address", 1)
                .figure("uptime", 1)
                .figure("round trip", 1)
                .name("labels");
        members.forEach(member -> table.row(List.of(
                member.name(),
                member.address(),
                Format.duration(Duration.ofSeconds(member.runsSeconds())),
                roundTrip(member),
                member.labels().entrySet().stream()
                        .map(label -> label.getKey() + "=" + label.getValue())
                        .collect(Collectors.joining(" ")))));
        table.lines(console.resultColumns()).forEach(console::print);
    }

    private static String roundTrip(MemberLine member) {
        Double millis = member.rttMillis();
        return millis == null ? "-" : (member.rttEstimated() ? "~" : "") + Format.millis(millis);
    }
}
