package dev.banyan.server.cli.inspect;

import dev.banyan.overlay.group.status.DurableReport;
import dev.banyan.server.admin.json.TopicReport;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.cli.text.Table;
import java.util.List;
import java.util.Optional;

/** Prints the tables of topics, stores and durable subscribers, separated by blank lines. Omits empty tables. */
final class TopicTables {
    private final Console console;
    private boolean hasPrinted;

    TopicTables(Console console) {
        this.console = console;
    }

    void printAll(List<TopicReport> topics, DurableReport durable) {
        printIfNotEmpty(new Table<>(topics)
                .name("topic", TopicReport::topic)
                .number("publishers", 1, TopicReport::publishers)
                .number("subscribers", 1, TopicReport::subscribers)
                .number("messages", 2, TopicReport::messages));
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
        notePartial(Optional.ofNullable(status.live()).stream().toList());
        printDurable(status.durable());
        noteIncomplete(status.durable());
    }

    private void notePartial(List<TopicReport> topics) {
        if (!topics.stream().allMatch(TopicReport::wholeGroup)) {
            console.note("the root has not reported its topics, so the figures may cover only a part of the group");
        }
    }

    private void printDurable(DurableReport durable) {
        printIfNotEmpty(new Table<>(durable.stores())
                .name("store", store -> store.node())
                .name("patterns", store -> String.join(" ", store.patterns()))
                .name("state", TopicTables::state));
        printIfNotEmpty(new Table<>(durable.topics())
                .name("stored topic", copy -> copy.topic())
                .name("store", copy -> copy.node())
                .number("messages", 1, copy -> copy.messages())
                .number("size", 2, copy -> Format.bytes(copy.bytes())));
        printSubscribers(durable);
    }

    void printSubscribers(DurableReport durable) {
        printIfNotEmpty(new Table<>(durable.subscribers())
                .name("durable name", subscriber -> subscriber.name())
                .name("node", subscriber -> subscriber.node())
                .name("topic", subscriber -> subscriber.topic())
                .text("state", 2, subscriber -> subscriber.active() ? "active" : "away")
                .number("lag", 1, subscriber -> subscriber.lag() + (subscriber.lagComplete() ? "" : "+")));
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

    private void printIfNotEmpty(Table<?> table) {
        if (!table.isEmpty()) {
            if (hasPrinted) {
                console.print("");
            }
            console.print(table);
            hasPrinted = true;
        }
    }
}
