package dev.banyan.server.cli.node;

import dev.banyan.server.admin.json.LimitsReport;
import dev.banyan.server.admin.request.NodeBodies.LimitsRequest;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.inspect.LimitsText;
import dev.banyan.server.cli.options.AdminCommand;
import dev.banyan.server.cli.options.LimitConverter;
import dev.banyan.server.cli.text.Wrapping;
import dev.banyan.tree.config.BitRate;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code banyan limits}: shows or sets a node's bandwidth limits. */
@Command(
        name = "limits",
        description = {
            "Show or set the node's bandwidth limits.",
            "The limits apply to all file transfers of the node together. A change takes effect"
                    + " immediately, also for running transfers, and lasts until the node restarts.",
            "RATE is in bits per second, such as 64kbit, 40mbit or 1.5gbit; 'none' removes a limit. To"
                    + " limit one transfer on all nodes, use 'banyan transfer limit'."
        },
        footer = {"banyan limits", "banyan limits --up 400mbit --down none"})
public final class LimitsCommand extends AdminCommand implements Runnable {

    @Option(
            names = "--up",
            paramLabel = "RATE",
            converter = LimitConverter.class,
            description = "The upload limit (banyan.link.up-limit).")
    private @Nullable BitRate up;

    @Option(
            names = "--down",
            paramLabel = "RATE",
            converter = LimitConverter.class,
            description = "The download limit (banyan.link.down-limit).")
    private @Nullable BitRate down;

    @Option(
            names = "--source",
            paramLabel = "RATE",
            converter = LimitConverter.class,
            description = "The upload limit for transfers whose source is this node; --up also applies"
                    + " (banyan.bulk.source-limit).")
    private @Nullable BitRate source;

    @Option(
            names = "--cross-site",
            paramLabel = "RATE",
            converter = LimitConverter.class,
            description =
                    "The limit into and out of this site; set it on all its nodes (banyan.bulk.cross-site-limit).")
    private @Nullable BitRate crossSite;

    @Option(names = "--json", description = "Print the result as a JSON object.")
    private boolean json;

    @Override
    public void run() {
        LimitsRequest changes = new LimitsRequest(text(up), text(down), text(source), text(crossSite));
        AdminClient client = node.client();
        LimitsReport limits = changes.isEmpty()
                ? client.get("/v1/limits", LimitsReport.class)
                : client.post("/v1/limits", changes, LimitsReport.class);
        console.printResult(json, limits, () -> Wrapping.lines(LimitsText.of(limits), console.resultColumns(), 2));
    }

    private static Optional<String> text(@Nullable BitRate rate) {
        return rate == null ? Optional.empty() : Optional.of(rate.toString());
    }
}
