package dev.banyan.server.cli.inspect;

import dev.banyan.overlay.group.status.DurableReport;
import dev.banyan.server.admin.request.EmptyRequest;
import dev.banyan.server.cli.client.UrlText;
import dev.banyan.server.cli.options.AdminCommand;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan subscriber}: lists and removes durable subscribers. */
@Command(
        name = "subscriber",
        description = {
            "List and remove durable subscribers.",
            "'banyan subscribe --durable NAME' creates a durable subscriber, whose position its node stores."
        },
        footer = {"banyan subscriber list", "banyan subscriber remove billing"})
public final class SubscriberCommand extends AdminCommand {

    @Command(
            name = "list",
            description = {
                "List the durable subscribers.",
                "The lag of a durable subscriber is the number of messages that it has not processed; + marks a lag that may be higher."
            },
            footer = {"banyan subscriber list"})
    void list(@Option(names = "--json", description = "Print the result as a JSON array.") boolean json) {
        DurableReport durable = node.client().durableTopics();
        TopicTables tables = new TopicTables(console);
        if (json) {
            console.printJson(durable.subscribers());
        } else if (durable.subscribers().isEmpty()) {
            console.note("no durable subscribers");
        } else {
            tables.printSubscribers(durable);
        }
        tables.noteIncomplete(durable);
    }

    @Command(
            name = "remove",
            description = {
                "Remove a durable subscriber.",
                "Deletes its position on this node. Its messages stay stored."
            },
            footer = {"banyan subscriber remove billing"})
    void remove(
            @Parameters(paramLabel = "NAME", description = "The durable name.") String name,
            @Option(names = "--json", description = "Print the result as a JSON object.") boolean json) {
        node.client().post("/v1/durable/" + UrlText.segment(name) + "/delete", new EmptyRequest(), Map.class);
        console.printResult(json, Map.of("deleted", name), () -> List.of("deleted the durable name " + name));
    }
}
