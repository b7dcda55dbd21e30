package dev.banyan.server.cli.inspect;

import dev.banyan.overlay.group.status.DurableReport;
import dev.banyan.server.admin.json.TopicReport;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.cli.text.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Requests and prints what the commands for topics and durable subscribers show. */
final class TopicActions {
    private final Console console;
    private final AdminClient client;
    private final boolean json;

    record Overview(List<TopicReport> topics, DurableReport durable) {}

    TopicActions(Console console, AdminClient client, boolean json) {
        this.console = console;
        this.client = client;
        this.json = json;
    }

    void listTopics() {
        if (json) {
            console.printJson(new Overview(client.knownTopics(), client.durableTopics()));
        } else {
            print(client.knownTopics(), client.durableTopics());
        }
    }

    void listSubscribers() {
        DurableReport durable = client.durableTopics();
        if (json) {
            console.printJson(durable.subscribers());
        } else if (durable.subscribers().isEmpty()) {
            console.note("no durable subscribers");
        } else {
            List<String> lines = new ArrayList<>();
            appendSubscribers(lines, durable);
            lines.forEach(console::print);
        }
        noteIncomplete(durable);
    }

    void removeSubscriber(String name) {
        client.deleteDurableName(name);
        if (json) {
            console.printJson(Map.of("deleted", name));
        } else {
            console.print("deleted the durable name " + name);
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
        appendSubscribers(lines, durable);
        lines.forEach(console::print);
        if (lines.isEmpty()) {
            console.note("no topic is in use or stored");
        }
        noteIncomplete(durable);
    }

    private void appendSubscribers(List<String> lines, DurableReport durable) {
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
    }

    private void noteIncomplete(DurableReport durable) {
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
