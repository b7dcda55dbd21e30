package dev.banyan.server.cli.inspect;

import dev.banyan.overlay.status.DurableReport;
import dev.banyan.server.admin.json.TopicReport;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.options.NodeOptions;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.cli.text.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code banyan topics}: lists topics, their stored copies and the durable subscribers. */
@Command(
        name = "topics",
        description = {
            "List topics, stored copies and durable subscribers.",
            "Shows the topics in use that this node knows, the nodes that store topics (banyan.topic.durable), and what each of them has. The lag of a durable subscriber is the number of messages that it has not processed; + marks a lag that may be higher."
        },
        footer = {"banyan topics", "banyan topics --delete billing"},
        subcommands = {TopicPurgeCommand.class, TopicPurgesCommand.class})
public final class TopicsCommand implements Runnable {
    private final Console console;

    @Option(
            names = "--delete",
            paramLabel = "NAME",
            description = "Delete the position of a durable subscriber on this node. Its messages stay stored.")
    private @Nullable String delete;

    @Option(names = "--json", description = "Print the result as a JSON object.")
    private boolean json;

    @Mixin
    private final NodeOptions node = new NodeOptions();

    record Overview(List<TopicReport> topics, DurableReport durable) {}

    TopicsCommand(Console console) {
        this.console = console;
    }

    /** Returns a client for the node that this command or its subcommand selects. */
    AdminClient clientForSubcommand() {
        if (delete != null) {
            throw new CommandFailedException("--delete cannot be combined with a subcommand", ExitCode.USAGE);
        }
        return node.client();
    }

    boolean printsJson() {
        return json;
    }

    @Override
    public void run() {
        AdminClient client = node.client();
        if (delete != null) {
            client.deleteDurableName(delete);
            if (json) {
                console.printJson(Map.of("deleted", delete));
            } else {
                console.print("deleted the durable name " + delete);
            }
        } else if (json) {
            console.printJson(new Overview(client.knownTopics(), client.durableTopics()));
        } else {
            print(client.knownTopics(), client.durableTopics());
        }
    }

    private void print(List<TopicReport> topics, DurableReport durable) {
        List<String> lines = new ArrayList<>();
        append(
                lines,
                new Table().name("topic").figure("publishers", 1).figure("subscribers", 1),
                topics,
                topic -> List.of(
                        topic.topic(), String.valueOf(topic.publishers()), String.valueOf(topic.subscribers())));
        append(
                lines,
                new Table().name("store").name("patterns").name("state"),
                durable.stores(),
                store -> List.of(store.node(), String.join(" ", store.patterns()), state(store)));
        append(
                lines,
                new Table()
                        .name("stored topic")
                        .name("store")
                        .figure("messages", 1)
                        .figure("size", 2),
                durable.topics(),
                copy -> List.of(
                        copy.topic(), copy.node(), String.valueOf(copy.messages()), Format.bytes(copy.bytes())));
        append(
                lines,
                new Table()
                        .name("durable name")
                        .name("node")
                        .name("topic")
                        .text("state", 2)
                        .figure("lag", 1),
                durable.subscribers(),
                subscriber -> List.of(
                        subscriber.name(),
                        subscriber.node(),
                        subscriber.topic(),
                        subscriber.active() ? "active" : "away",
                        subscriber.lag() + (subscriber.lagComplete() ? "" : "+")));
        lines.forEach(console::print);
        if (lines.isEmpty()) {
            console.note("no topic is in use or stored");
        }
        if (!durable.incomplete().isEmpty()) {
            console.note("entries may be missing for " + Format.names(durable.incomplete()));
        }
    }

    private static String state(DurableReport.StoringNode store) {
        if (!store.online()) {
            return "offline";
        }
        return store.failure().isEmpty() ? "online" : "failing: " + store.failure();
    }

    private <T> void append(List<String> lines, Table table, List<T> rows, Function<T, List<String>> cells) {
        if (!rows.isEmpty()) {
            rows.forEach(row -> table.row(cells.apply(row)));
            if (!lines.isEmpty()) {
                lines.add("");
            }
            lines.addAll(table.lines(console.resultColumns()));
        }
    }
}
