package dev.banyan.server.cli.inspect;

import dev.banyan.overlay.group.status.DurableReport;
import dev.banyan.server.admin.json.PurgeReport;
import dev.banyan.server.admin.json.TopicReport;
import dev.banyan.server.admin.request.TopicBodies.PurgeRequest;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.options.AdminCommand;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.cli.text.Table;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan topic}: lists, inspects and purges topics. A store is a node that stores durable topics. */
@Command(
        name = "topic",
        description = {
            "List and inspect topics, and purge their stored messages.",
            "A topic exists while it is in use or stored, so it is neither created nor removed. 'banyan subscriber' manages the durable subscribers."
        },
        footer = {"banyan topic list", "banyan topic status orders.eu", "banyan topic purge orders.eu"})
public final class TopicCommand extends AdminCommand {

    /** The JSON result of {@code list}. */
    record Overview(List<TopicReport> topics, DurableReport durable) {}

    @Command(
            name = "list",
            description = {
                "List topics, stored copies and durable subscribers.",
                "Shows the topics in use in the group, the nodes that store topics (banyan.topic.durable), and what each of them has. The lag of a durable subscriber is the number of messages that it has not processed; + marks a lag that may be higher."
            },
            footer = {"banyan topic list"})
    void list(@Option(names = "--json", description = "Print the result as a JSON object.") boolean json) {
        AdminClient client = node.client();
        Overview overview = new Overview(client.knownTopics(), client.durableTopics());
        if (json) {
            console.printJson(overview);
        } else {
            new TopicTables(console).printAll(overview.topics(), overview.durable());
        }
    }

    @Command(
            name = "status",
            description = {
                "Show one topic's use, stored copies and durable subscribers.",
                "Shows the parts of 'banyan topic list' that concern the topic. The lag of a subscriber to a pattern covers all of its topics.",
                "The exit code is 1 if the topic is not in use, and has neither a stored copy nor a durable subscriber of its own."
            },
            footer = {"banyan topic status orders.eu", "banyan topic status orders.eu --json"})
    void status(
            @Parameters(paramLabel = "TOPIC", description = "The name of the topic; not a pattern.") String topic,
            @Option(names = "--json", description = "Print the result as a JSON object.") boolean json) {
        AdminClient client = node.client();
        TopicStatus status = TopicStatus.of(topic, client.knownTopics(), client.durableTopics());
        TopicTables tables = new TopicTables(console);
        if (!status.exists()) {
            tables.noteIncomplete(status.durable());
            List<String> unavailable = status.durable().stores().stream()
                    .filter(store -> !store.online() || !store.failure().isEmpty())
                    .map(DurableReport.StoringNode::node)
                    .toList();
            if (!unavailable.isEmpty()) {
                throw new CommandFailedException(
                        "the topic '" + topic + "' is not in use, and may be stored on " + Format.names(unavailable)
                                + ", which is offline or failing; see 'banyan topic list" + node.asArguments() + "'");
            }
            throw new CommandFailedException("no topic named '" + topic + "' is in use or stored; 'banyan topic list"
                    + node.asArguments() + "' lists the topics");
        }
        if (json) {
            console.printJson(status);
        } else {
            tables.printStatus(status);
        }
    }

    @Command(
            name = "purge",
            description = {
                "Delete a topic's stored messages on all stores.",
                "Later messages are not affected. A durable subscriber gets a gap in place of the deleted messages that it had not read. The command fails if no store knows the topic, or if a store is pending, for example because it is offline. That store completes the purge when it can; 'banyan topic purges' shows its progress."
            },
            footer = {"banyan topic purge orders.eu", "banyan topic purge 'orders.>' --pattern"})
    void purge(
            @Parameters(paramLabel = "TOPIC", description = "The topic, or with --pattern a pattern of topics.")
                    String topic,
            @Option(names = "--pattern", description = "Purge all topics that match TOPIC.") boolean pattern,
            @Option(names = "--json", description = "Print the result as a JSON object.") boolean json) {
        PurgeReport report =
                node.client().post("/v1/durable/purges", new PurgeRequest(topic, pattern), PurgeReport.class);
        if (json) {
            console.printJson(report);
        } else if (report.matched() && !report.purged().isEmpty()) {
            console.print("purged " + topic + " on " + Format.names(report.purged()));
        }
        if (!report.matched()) {
            throw new CommandFailedException("nothing was deleted, because no store knows a topic "
                    + (pattern ? "that matches '" : "'") + topic + "'; 'banyan topic list' lists the stored topics");
        }
        if (!report.complete()) {
            throw new CommandFailedException("the purge is recorded, but pending on " + pendingStores(report)
                    + "; follow it with 'banyan topic purges'");
        }
    }

    private static String pendingStores(PurgeReport report) {
        return report.pending().entrySet().stream()
                .map(store -> store.getKey() + " (" + store.getValue() + ")")
                .collect(Collectors.joining(", "));
    }

    @Command(
            name = "purges",
            description = {
                "List the latest purges and their pending stores.",
                "Shows the latest purge of each topic and pattern, newest first."
            },
            footer = {"banyan topic purges"})
    void purges(@Option(names = "--json", description = "Print the result as a JSON array.") boolean json) {
        List<PurgeReport> purges = node.client().purges();
        if (json) {
            console.printJson(purges);
        } else if (purges.isEmpty()) {
            console.print("no purges");
        } else {
            console.print(new Table<>(purges)
                    .name("topic", PurgeReport::topic)
                    .text("requested", 1, PurgeReport::requestedAt)
                    .text("author", 2, PurgeReport::author)
                    .text("purged", 3, purge -> String.join(" ", purge.purged()))
                    .name("pending", purge -> purge.complete() ? "-" : pendingStores(purge)));
        }
    }
}
