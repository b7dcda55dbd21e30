package dev.banyan.server.cli.identity;

import dev.banyan.server.admin.json.RevocationLine;
import dev.banyan.server.cli.options.AdminCommand;
import dev.banyan.server.cli.text.Table;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code banyan revocation}: lists the revocations that a node knows. */
@Command(
        name = "revocation",
        description = {"List the revoked nodes.", "'banyan revoke' creates a revocation. It cannot be removed."},
        footer = {"banyan revocation list"})
public final class RevocationCommand extends AdminCommand {

    @Command(
            name = "list",
            description = {"List the revocations that the node knows.", "Shows when and why each node was revoked."},
            footer = {"banyan revocation list"})
    void list(@Option(names = "--json", description = "Print the result as a JSON object.") boolean json) {
        List<RevocationLine> lines = node.client().revocations();
        if (json) {
            console.printJson(Map.of("revocations", lines));
        } else if (lines.isEmpty()) {
            console.note("no revocations");
        } else {
            console.print(new Table<>(lines)
                    .name("NAME", RevocationLine::name)
                    .text("REVOKED", 0, RevocationLine::at)
                    .text(
                            "REASON",
                            0,
                            line -> line.replaced() ? "replaced by another machine" : "revoked by an operator"));
        }
    }
}
