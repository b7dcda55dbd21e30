package dev.banyan.server.cli;

import dev.banyan.server.admin.json.PublishReport;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan publish}: publishes on a topic of a running node's group. */
@Command(
        name = "publish",
        description = {
            "Publish messages to a topic.",
            "Publishes MESSAGE, a file, or each line of stdin. Input is read no faster than the slowest"
                    + " subscriber that applies backpressure. Each invocation is a new publisher, and numbers its"
                    + " messages from 1."
        },
        footer = {
            "banyan publish alerts 'disk full'",
            "tail -f app.log | banyan publish logs",
            "banyan publish config --file app.json --ack all --where role=web"
        })
public final class PublishCommand implements Runnable {
    private final Console console;
    private final InputStream stdin;

    /** When a message counts as done. */
    enum Acknowledgement {
        /** When it is on its way. */
        sent,
        /** When every subscribed member has it. */
        all
    }

    @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic.")
    private String topic = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "MESSAGE",
            description = "The message. If it is omitted or '-', each line of stdin is a message.")
    private @Nullable String message;

    @Option(names = "--file", paramLabel = "FILE", description = "Publish the content of this file as one message.")
    private @Nullable Path file;

    @Option(
            names = "--ack",
            paramLabel = "LEVEL",
            defaultValue = "sent",
            description = "When a message is acknowledged. 'sent': once it is sent; 'all': once every"
                    + " subscribed member has received it, which prints a line per message (default:"
                    + " ${DEFAULT-VALUE}).")
    private Acknowledgement ack = Acknowledgement.sent;

    @Mixin
    private final TargetOptions targets = new TargetOptions();

    @Option(names = "--json", description = "With --ack all, print one JSON object per message.")
    private boolean json;

    @Mixin
    private final NodeOptions node = new NodeOptions();

    PublishCommand(Console console) {
        this(console, System.in);
    }

    /** @param stdin in place of that of this process */
    PublishCommand(Console console, InputStream stdin) {
        this.console = console;
        this.stdin = new Stdin(stdin);
    }

    @Override
    public void run() {
        Path path = file;
        if (path != null && message != null) {
            throw new CommandFailedException("give either MESSAGE or --file, not both", ExitCode.USAGE);
        }
        if (path != null && !Files.isReadable(path)) {
            throw new CommandFailedException("cannot read " + path + " (--file): not found or not readable");
        }
        AdminClient client = node.client();
        // Prints the current matches. The node gets the options as typed, so that it follows later changes.
        targets.members(console, client);
        List<String> to = targets.to();
        long published = MessageSocket.send(
                client,
                TopicPath.of(topic, "publish"),
                "ack=" + ack.name() + (to.isEmpty() ? "" : "&to=" + TopicPath.encoded(String.join(",", to)))
                        + targets.where()
                                .map(where -> "&where=" + TopicPath.encoded(where.toString()))
                                .orElse(""),
                path == null ? typed() : whole(path),
                this::published,
                "publishing failed");
        console.note("banyan: published " + published + (published == 1 ? " message" : " messages") + " on " + topic);
    }

    private MessageSocket.Messages typed() {
        String text = message;
        return text == null || text.equals("-")
                ? Lines.of(stdin)
                : to -> to.accept(text.getBytes(StandardCharsets.UTF_8));
    }

    private static MessageSocket.Messages whole(Path path) {
        return to -> {
            if (Files.size(path) > MessageSocket.MESSAGE_BYTES_MAX) {
                throw new IOException(path + " exceeds the maximum size of a message; use 'banyan send'");
            }
            to.accept(Files.readAllBytes(path));
        };
    }

    /** The number of messages when it is known how many the node has published in all. */
    private @Nullable Long published(String json) throws IOException {
        PublishReport said = Json.read(json, PublishReport.class);
        if (said.receipts() != null) {
            show(said.receipts());
        }
        if (said.error() != null) {
            throw new IOException(said.error());
        }
        return said.published();
    }

    private void show(List<PublishReport.OfMessage> receipts) {
        receipts.forEach(receipt -> {
            if (json) {
                console.printJson(receipt);
            } else {
                console.print(text(receipt));
            }
        });
    }

    private static String text(PublishReport.OfMessage receipt) {
        StringBuilder text = new StringBuilder()
                .append(receipt.number())
                .append(": acknowledged by ")
                .append(Format.count(receipt.members(), "member", "members"));
        receipt.departed()
                .forEach(gone -> text.append(", not by ")
                        .append(gone.member())
                        .append(" (")
                        .append(gone.cause())
                        .append(')'));
        if (receipt.rootChanged()) {
            text.append("; the root changed during delivery");
        }
        return text.toString();
    }
}
