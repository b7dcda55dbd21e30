package dev.banyan.server.cli.node;

import dev.banyan.server.admin.request.EmptyRequest;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.DurationConverter;
import dev.banyan.server.cli.Waiting;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.options.AdminCommand;
import dev.banyan.server.cli.text.Format;
import dev.banyan.tree.config.Durations;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code banyan leave}: shuts down a node gracefully. */
@Command(
        name = "leave",
        description = {
            "Shut down a node gracefully.",
            "The node's children first move to other parents. The node then leaves the cluster and its"
                    + " process exits. The command returns when the admin API no longer responds."
        },
        footer = {"banyan leave --timeout 2m"})
public final class LeaveCommand extends AdminCommand implements Runnable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            defaultValue = "60s",
            converter = DurationConverter.class,
            description = "How long to wait, such as 90s or 2m (default: ${DEFAULT-VALUE}).")
    private Duration timeout = Duration.ZERO;

    @Override
    public void run() {
        AdminClient client = node.client();
        long startNanos = System.nanoTime();
        client.post("/v1/leave", new EmptyRequest()); // returns once the node has started leaving
        while (client.isReachable()) {
            if (System.nanoTime() - startNanos >= timeout.toNanos()) {
                throw new CommandFailedException("the node at " + client.address() + " is still running after "
                        + Durations.format(timeout) + " (--timeout); it may still be leaving, so check its log");
            }
            Waiting.pause(POLL_INTERVAL);
        }
        console.print("the node at " + client.address() + " left in "
                + Format.seconds((System.nanoTime() - startNanos) / 1e9));
    }
}
