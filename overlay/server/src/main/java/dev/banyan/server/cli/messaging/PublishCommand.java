package dev.banyan.server.cli.messaging;

import dev.banyan.server.admin.json.PublishReport;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.DurationConverter;
import dev.banyan.server.cli.Stdin;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.client.WebSocketUpload;
import dev.banyan.server.cli.options.AdminCommand;
import dev.banyan.server.cli.options.TargetOptions;
import dev.banyan.server.cli.text.Format;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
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
            "banyan publish config --file app.json --ack all --where role=web",
            "banyan publish orders.eu 'order 17' --ack stored --copies 2"
        })
public final class PublishCommand extends AdminCommand implements Runnable {
    private final InputStream stdin;

    /** The values of {@code --ack}. */
    enum Acknowledgement {
        /** A message is acknowledged once it is sent. */
        sent,
        /** A message is acknowledged once every subscribing or selected member has received it. */
        all,
        /** A message is acknowledged once it is on disk. */
        stored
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

    @Option(names = "--allow-empty", description = "Publish an empty MESSAGE or file instead of refusing it.")
    private boolean allowEmpty;

    @Option(
            names = "--ack",
            paramLabel = "LEVEL",
            description = "When a message is acknowledged. 'sent': once it is sent; 'all': once every"
                    + " subscribing or selected member has received it, and there is at least one; 'stored': once it is on disk (banyan.topic.durable). The last two print a line per message."
                    + " Default: 'stored' on a durable topic, otherwise 'sent'.")
    private @Nullable Acknowledgement ack;

    @Option(
            names = "--copies",
            paramLabel = "N",
            description = "With --ack stored, the number of nodes that must store each message (default: 1).")
    private @Nullable Integer copies;

    @Option(
            names = "--min-members",
            paramLabel = "N",
            description =
                    "Wait until N members subscribe, and fail unless N receive each message. Without --ack all, other members may lack it.")
    private @Nullable Integer minMembers;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description =
                    "How long to wait for --min-members, and for each acknowledgement; at most 1h (default: the node's banyan.topic.receipt-timeout, 30s).")
    private @Nullable Duration timeout;

    @Mixin
    private final TargetOptions targets = new TargetOptions();

    @Option(names = "--json", description = "With --ack all or stored, print one JSON object per message.")
    private boolean json;

    PublishCommand() {
        this(System.in);
    }

    /** Creates a command that reads the given stream instead of this process's stdin. */
    public PublishCommand(InputStream stdin) {
        this.stdin = new Stdin(stdin);
    }

    @Override
    public void run() {
        Path path = file;
        if (path != null && message != null) {
            throw CommandFailedException.usage("give either MESSAGE or --file, not both");
        }
        if (path != null && !Files.isReadable(path)) {
            throw new CommandFailedException("cannot read " + path + " (--file): not found or not readable");
        }
        if ("".equals(message)) {
            requireEmptyAllowed();
        }
        Map<String, String> parameters = parameters();
        AdminClient client = node.client();
        // Called only to check --to and --where, and to print the members that match now. The node is sent the selector
        // instead of the returned list, so that later label changes apply.
        targets.members(console, client);
        PublishReport report = client.topics()
                .publish(topic, path == null ? argumentOrStdin() : fileContent(path), parameters, this::printAck);
        long published = Objects.requireNonNull(report.published());
        console.notice("published " + published + (published == 1 ? " message" : " messages") + " on " + topic);
    }

    private Map<String, String> parameters() {
        Map<String, String> parameters = new HashMap<>();
        if (ack != null) {
            parameters.put("ack", ack.name());
        }
        if (!targets.to().isEmpty()) {
            parameters.put("to", String.join(",", targets.to()));
        }
        targets.where().ifPresent(selector -> parameters.put("where", selector.toString()));
        if (copies != null) {
            require(ack == Acknowledgement.stored, "--copies requires --ack stored");
            require(copies > 0, "--copies must be 1 or more, was " + copies);
            parameters.put("copies", copies.toString());
        }
        if (minMembers != null) {
            require(minMembers > 0, "--min-members must be 1 or more, was " + minMembers);
            require(ack != Acknowledgement.stored, "--min-members cannot be combined with --ack stored");
            parameters.put("minMembers", minMembers.toString());
        }
        if (timeout != null) {
            require(
                    !timeout.isZero() && timeout.compareTo(Duration.ofHours(1)) <= 0,
                    "--timeout must be between 1ms and 1h");
            parameters.put("timeout", timeout.toMillis() + "ms");
        }
        return parameters;
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw CommandFailedException.usage(problem);
        }
    }

    private WebSocketUpload.MessageSource argumentOrStdin() {
        String text = message;
        return text == null || text.equals("-")
                ? LineMessages.of(stdin)
                : sink -> sink.accept(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Reads the whole file first, because it may be a pipe, whose size is unknown. */
    private WebSocketUpload.MessageSource fileContent(Path path) {
        try (InputStream in = Files.newInputStream(path)) {
            byte[] content = in.readNBytes(WebSocketUpload.MESSAGE_BYTES_MAX + 1);
            if (content.length > WebSocketUpload.MESSAGE_BYTES_MAX) {
                throw new CommandFailedException(path + " exceeds the maximum size of a message; use 'banyan send'");
            }
            if (content.length == 0) {
                requireEmptyAllowed();
            }
            return sink -> sink.accept(content);
        } catch (IOException e) {
            throw new CommandFailedException("cannot read " + path + " (--file): " + e.getMessage(), e);
        }
    }

    private void requireEmptyAllowed() {
        if (!allowEmpty) {
            throw new CommandFailedException(
                    "the message is empty, as after an unset variable or a failed command; to publish it anyway, pass --allow-empty");
        }
    }

    private void printAck(PublishReport.OfMessage acknowledgement) {
        console.printResult(json, acknowledgement, () -> List.of(describe(acknowledgement)));
    }

    private static String describe(PublishReport.OfMessage acknowledgement) {
        Integer storedCopies = acknowledgement.copies();
        if (storedCopies != null) {
            return acknowledgement.number() + ": stored on " + Format.count(storedCopies, "node", "nodes");
        }
        return acknowledgement.number() + ": acknowledged by "
                + Format.count(acknowledgement.members(), "member", "members")
                + acknowledgement.departed().stream()
                        .map(departure -> ", not by " + departure.member() + " (" + causeText(departure.cause()) + ")")
                        .collect(Collectors.joining())
                + (acknowledgement.rootChanged() ? "; the root may have changed during delivery" : "");
    }

    private static String causeText(String cause) {
        return switch (cause) {
            case "LEFT" -> "left the group";
            case "STRUCK" -> "stopped responding";
            case "DEMOTED" -> "too slow, or does not permit this publisher";
            default -> cause;
        };
    }
}
