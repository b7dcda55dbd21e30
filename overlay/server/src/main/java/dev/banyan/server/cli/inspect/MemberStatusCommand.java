package dev.banyan.server.cli.inspect;

import dev.banyan.server.admin.json.MemberLine;
import dev.banyan.server.admin.json.TreeReport;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.options.AdminCommand;
import dev.banyan.server.cli.text.Fields;
import dev.banyan.server.cli.text.Format;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan member status}: shows one member of the group. */
@Command(
        name = "status",
        description = {
            "Show one member and its position in the tree.",
            "Shows the fields of 'banyan member list', and the parent and children that the member reports. With an access token, the position is omitted, and only the membership is checked.",
            "The exit code is 1 if the member is unknown, does not respond, or is not attached to the tree."
        },
        footer = {"banyan member status web-7", "banyan member status web-7 --json"})
public final class MemberStatusCommand extends AdminCommand implements Runnable {

    @Parameters(paramLabel = "NAME", description = "The member's name.")
    private String name = "";

    @Option(names = "--json", description = "Print the result as a JSON object.")
    private boolean json;

    /**
     * The JSON result.
     *
     * @param position null if the member did not respond, and on the remote port, which does not offer the tree
     */
    record Report(MemberLine member, TreeReport.@Nullable Node position) {}

    @Override
    public void run() {
        AdminClient client = node.localOrRemoteClient(console);
        List<MemberLine> members = client.members();
        Optional<TreeReport> tree = client.isRemote() ? Optional.empty() : Optional.of(client.tree());
        Optional<String> outage = tree.stream()
                .flatMap(report -> report.lost().stream())
                .filter(lost -> lost.name().equals(name))
                .map(lost -> name + " has been unreachable since " + lost.since())
                .findFirst();
        MemberLine member = tree.map(report -> MemberLine.withRelaysFrom(report, members)).orElse(members).stream()
                .filter(one -> one.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new CommandFailedException(outage.orElse("no member is named " + name
                        + "; 'banyan member list" + node.asArguments() + "' lists the members")));
        Optional<TreeReport.Node> position = tree.flatMap(report -> new TreeShape(report).node(name));
        Report report = new Report(member, position.orElse(null));
        console.printResult(json, report, () -> lines(report));
        if (tree.isEmpty()) {
            console.notice("whether " + name + " responds was not checked; run this command on a node's host for that");
        } else if (position.isEmpty()) {
            throw new CommandFailedException(
                    outage.orElse(name + " did not respond; it may be down or detached from the tree"));
        }
        if (position.isPresent() && !position.get().attached()) {
            throw new CommandFailedException(name + " is not attached to the tree; run 'banyan doctor' on its machine");
        }
    }

    private static List<String> lines(Report report) {
        MemberLine member = report.member();
        Fields fields = new Fields()
                .add("name", member.name())
                .add("role", MemberListCommand.roleOf(member))
                .add("version", member.version())
                .add("site", member.site())
                .add("address", member.address())
                .add("reachability", MemberListCommand.reachability(member))
                .add("uptime", Format.duration(Duration.ofSeconds(member.runsSeconds())))
                .add("round trip", MemberListCommand.roundTrip(member))
                .add("labels", member.labelsKnown() ? MemberListCommand.labels(member) : "unknown");
        TreeReport.Node position = report.position();
        if (position != null) {
            fields.add("position", describe(position))
                    .add(
                            "children",
                            position.children().size() + " of " + position.fanOut()
                                    + (position.children().isEmpty() ? "" : ": " + Format.names(position.children())));
        }
        return fields.lines();
    }

    private static String describe(TreeReport.Node position) {
        if (position.parent() == null) {
            return position.attached() ? "root" : "no parent";
        }
        return "parent " + position.parent() + " (round trip " + Format.millis(position.rttMillis()) + ")"
                + (position.depth() < 0 ? "" : ", depth " + position.depth());
    }
}
