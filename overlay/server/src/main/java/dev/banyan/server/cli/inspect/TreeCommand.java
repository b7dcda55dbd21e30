package dev.banyan.server.cli.inspect;

import dev.banyan.server.admin.json.TreeReport;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.UsageException;
import dev.banyan.server.cli.options.AdminCommand;
import dev.banyan.server.cli.text.Listing;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan tree}: draws the tree of a running node's group. */
@Command(
        name = "tree",
        description = {
            "Draw the group's distribution tree.",
            "Queries every member for its current position. Each line shows a member's round-trip time"
                    + " to its parent, the bytes that the parent has sent to it since the parent started, and its"
                    + " number of children. In a group with edge nodes, the core nodes are marked. A site is shown where the tree enters it.",
            "A large group is summarized on stderr, and a terminal shows only as many levels as fit into 50 lines."
        },
        footer = {"banyan tree", "banyan tree --depth 2", "# The path to web-7, and its subtree", "banyan tree web-7"})
public final class TreeCommand extends AdminCommand implements Runnable {

    @Parameters(paramLabel = "MEMBER", arity = "0..1", description = "Show only the subtree of this member.")
    private @Nullable String member;

    @Option(names = "--depth", paramLabel = "N", description = "Show only N levels below the root, or below MEMBER.")
    private @Nullable Integer depth;

    @Option(names = "--all", description = "Do not shorten the tree on a terminal.")
    private boolean all;

    @Option(names = "--json", description = "Print the result as a JSON object.")
    private boolean json;

    @Override
    public void run() {
        if (depth != null && depth < 0) {
            throw new UsageException("--depth must be 0 or more, was " + depth);
        }
        TreeReport report = node.client().tree();
        if (member != null && new TreeShape(report).node(member).isEmpty()) {
            throw new CommandFailedException(
                    report.silent().contains(member)
                            ? member + " did not respond; it may be down or detached from the tree"
                            : "no member is named " + member
                                    + "; 'banyan member list' lists the members, and 'banyan tree' also the unreachable ones");
        }
        if (json) {
            console.printJson(member == null && depth == null ? report : filtered(report));
            return;
        }
        TreeText text = new TreeText(
                report,
                new TreeText.View(
                        Optional.ofNullable(member),
                        depth == null ? OptionalInt.empty() : OptionalInt.of(depth),
                        new Listing(console.outIsTerminal() && !all)));
        text.summary().forEach(console::note);
        text.lines(console.canDrawBoxes(), console.resultColumns()).forEach(console::print);
    }

    private TreeReport filtered(TreeReport report) {
        TreeShape shape = new TreeShape(report);
        Set<String> selected = shape.subtree(
                member == null ? shape.roots() : List.of(member), depth == null ? Integer.MAX_VALUE : depth);
        List<TreeReport.Node> nodes = report.nodes().stream()
                .filter(each -> selected.contains(each.name()))
                .toList();
        return new TreeReport(report.group(), report.root(), nodes, report.silent(), report.lost());
    }
}
