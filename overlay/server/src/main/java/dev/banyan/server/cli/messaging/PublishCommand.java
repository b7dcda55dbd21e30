package dev.banyan.server.cli.messaging;

import dev.banyan.server.admin.json.PublishReport;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.Stdin;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.client.MessageSocket;
import dev.banyan.server.cli.options.NodeOptions;
import dev.banyan.server.cli.options.TargetOptions;
import dev.banyan.server.cli.text.Format;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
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

    /** The values of {@code --ack}. */
    enum Acknowledgement {
        /** Acknowledged once it is sent. */
        sent,
        /** Acknowledged once every subscribed member has received it. */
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

    /** Reads from the given stream instead of the stdin of this process. */
    public PublishCommand(Console console, InputStream stdin) {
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
        // Prints the current matches. The node gets the selector itself, so that it follows later label changes.
        targets.members(console, client);
        long published = client.topics()
                .publish(
                        topic,
                        path == null ? argumentOrStdin() : fileContent(path),
                        ack.name(),
                        targets.to(),
                        targets.where().map(Object::toString),
                        this::show);
        console.note("banyan: published " + published + (published == 1 ? " message" : " messages") + " on " + topic);
    }

    private MessageSocket.Messages argumentOrStdin() {
        String text = message;
        return text == null || text.equals("-")
                ? LineMessages.of(stdin)
                : to -> to.accept(text.getBytes(StandardCharsets.UTF_8));
    }

    private static MessageSocket.Messages fileContent(Path path) {
        return to -> {
            if (Files.size(path) > MessageSocket.MESSAGE_BYTES_MAX) {
                throw new IOException(path + " exceeds the maximum size of a message; use 'banyan send'");
            }
            to.accept(Files.readAllBytes(path));
        };
    }

    private void show(PublishReport.OfMessage acknowledgement) {
        if (json) {
            console.printJson(acknowledgement);
        } else {
            console.print(text(acknowledgement));
        }
    }

    private static String text(PublishReport.OfMessage acknowledgement) {
        StringBuilder text = new StringBuilder()
                .append(acknowledgement.number())
                .append(": acknowledged by ")
                .append(Format.count(acknowledgement.members(), "member", "members"));
        acknowledgement
                .departed()
                .forEach(gone -> text.append(", not by ")
                        .append(gone.member())
                        .append(" (")
                        .append(gone.cause())
                        .append(')'));
        if (acknowledgement.rootChanged()) {
            text.append("; the root may have changed during delivery");
        }
        return text.toString();
    }
}
