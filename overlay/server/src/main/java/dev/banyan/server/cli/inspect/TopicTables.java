package dev.banyan.server.cli.inspect;

import dev.banyan.overlay.group.status.DurableReport;
import dev.banyan.server.admin.json.TopicReport;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.cli.text.Table;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Prints the tables of topics, stores and durable subscribers, separated by blank lines. Omits empty tables. */
final class TopicTables {
    private final Console console;
    private boolean hasPrinted;

    TopicTables(Console console) {
        this.console = console;
    }

    void printAll(List<TopicReport> topics, DurableReport durable) {
        printIfNotEmpty(
                new Table()
                        .name("topic")
                        .number("publishers", 1)
                        .number("subscribers", 1)
                        .number("messages", 2),
                topics,
                topic -> List.of(
                        topic.topic(),
                        String.valueOf(topic.publishers()),
                        String.valueOf(topic.subscribers()),
                        String.valueOf(topic.messages())));
        notePartial(topics);
        printDurable(durable);
        if (!hasPrinted) {
            console.note("no topic is in use or stored");
        }
        noteIncomplete(durable);
    }

    void printStatus(TopicStatus status) {
        status.lines().forEach(console::print);
        hasPrinted = true;
        notePartial(Stream.ofNullable(status.live()).toList());
        printDurable(status.durable());
        noteIncomplete(status.durable());
    }

    private void notePartial(List<TopicReport> topics) {
        if (!topics.stream().allMatch(TopicReport::wholeGroup)) {
            console.note("the root has not reported its topics, so the figures may cover only a part of the group");
        }
    }

    private void printDurable(DurableReport durable) {
        printIfNotEmpty(
                new Table().name("store").name("patterns").name("state"),
                durable.stores(),
                store -> List.of(store.node(), String.join(" ", store.patterns()), state(store)));
        printIfNotEmpty(
                new Table()
                        .name("stored topic")
                        .name("store")
                        .number("messages", 1)
                        .number("size", 2),
                durable.topics(),
                copy -> List.of(
                        copy.topic(), copy.node(), String.valueOf(copy.messages()), Format.bytes(copy.bytes())));
        printSubscribers(durable);
    }

    void printSubscribers(DurableReport durable) {
        printIfNotEmpty(
                new Table()
                        .name("durable name")
                        .name("node")
                        .name("topic")
                        .text("state", 2)
                        .number("lag", 1),
                durable.subscribers(),
                subscriber -> List.of(
                        subscriber.name(),
                        subscriber.node(),
                        subscriber.topic(),
                        subscriber.active() ? "active" : "away",
                        subscriber.lag() + (subscriber.lagComplete() ? "" : "+")));
    }

    void noteIncomplete(DurableReport durable) {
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

    private <T> void printIfNotEmpty(Table table, List<T> rows, Function<T, List<String>> cells) {
        if (!rows.isEmpty()) {
            rows.forEach(row -> table.row(cells.apply(row)));
            if (hasPrinted) {
                console.print("");
            }
            console.print(table);
            hasPrinted = true;
        }
    }
}
