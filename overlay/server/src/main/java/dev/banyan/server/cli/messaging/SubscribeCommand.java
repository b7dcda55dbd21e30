package dev.banyan.server.cli.messaging;

import dev.banyan.server.admin.json.TopicLine;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.Json;
import dev.banyan.server.cli.options.NodeOptions;
import java.io.IOException;
import java.util.Locale;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code banyan subscribe}: prints the messages of a topic. */
@Command(
        name = "subscribe",
        description = {
            "Print the messages published to a topic.",
            "Prints one line per message, until interrupted. The messages of each publisher arrive in"
                    + " order and without duplicates; gaps are reported on stderr. A message that is not valid"
                    + " UTF-8 is printed in base64.",
            "With --json, the first line is {\"type\":\"ready\"}, and the subscription covers everything"
                    + " published after it. With --json --count 1, that line goes to stderr, so that stdout"
                    + " contains only the message."
        },
        footer = {
            "banyan subscribe alerts",
            "banyan subscribe logs --from earliest --slow block",
            "banyan subscribe config --count 1 --json"
        })
public final class SubscribeCommand implements Runnable {
    private static final long ENDLESS = Long.MAX_VALUE;

    private final Console console;

    /** The policies for a slow subscriber. */
    enum Slow {
        /** The subscriber may miss messages. */
        demote,
        /** Publishers wait for the subscriber. */
        block,
        /** The subscription ends. */
        disconnect
    }

    @Parameters(paramLabel = "TOPIC", description = "The topic.")
    private String topic = "";

    @Option(
            names = "--from",
            paramLabel = "START",
            defaultValue = "latest",
            description = "Where to start. 'latest': new messages only; 'earliest': all retained messages; a"
                    + " number N: message N of each publisher (default: ${DEFAULT-VALUE}).")
    private String from = "latest";

    @Option(
            names = "--slow",
            paramLabel = "POLICY",
            defaultValue = "demote",
            description = "What happens if the output is read too slowly. 'demote': messages may be skipped;"
                    + " 'block': all publishers and subscribers wait; 'disconnect': the subscription ends"
                    + " (default: ${DEFAULT-VALUE}).")
    private Slow slow = Slow.demote;

    @Option(
            names = "--count",
            paramLabel = "N",
            description = "Exit after N messages. Fails if the node leaves its group first.")
    private long count = ENDLESS;

    @Option(names = "--json", description = "Print one JSON object per line, including gaps and ended publishers.")
    private boolean json;

    /** The number of messages still to print. */
    private long left;

    @Mixin
    private final NodeOptions node = new NodeOptions();

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before any method runs
    private CommandSpec spec;

    public SubscribeCommand(Console console) {
        this.console = console;
    }

    @Override
    public void run() {
        String start = from.toLowerCase(Locale.ROOT);
        if (!start.matches("latest|earliest|[1-9][0-9]{0,17}")) {
            throw new ParameterException(
                    spec.commandLine(), "--from must be latest, earliest or a positive number, was '" + from + "'");
        }
        if (count < 1) {
            throw new ParameterException(spec.commandLine(), "--count must be 1 or more, was " + count);
        }
        left = count;
        boolean ended = node.client()
                .topics()
                .subscribe(topic, start, slow.name())
                .forEach(line -> {
                    left -= show(line);
                    return left > 0 && !console.outFailed();
                });
        if (!ended) {
            return;
        }
        String why = "the subscription ended because the node is leaving its group";
        if (count != ENDLESS) {
            throw new CommandFailedException(
                    why + "; received " + (count - left) + " of " + count + " messages (--count)");
        }
        console.note("banyan: " + why);
    }

    /** Prints one event, and returns the number of messages in it. */
    private int show(String line) throws IOException {
        TopicLine event = Json.read(line, TopicLine.class);
        if (TopicLine.ERROR.equals(event.type())) {
            throw new CommandFailedException("the subscription to " + topic + " ended: " + event.error());
        }
        boolean message = TopicLine.MESSAGE.equals(event.type());
        if (json && !message && count == 1) {
            console.note(line);
        } else if (json) {
            console.print(line);
        } else if (message) {
            console.print(event.value() != null ? event.value() : Objects.requireNonNullElse(event.base64(), ""));
        } else if (TopicLine.READY.equals(event.type())) {
            console.note("banyan: subscribed to " + topic);
        } else if (TopicLine.GAP.equals(event.type())) {
            console.note("banyan: messages " + event.from() + " to " + event.to() + " of " + event.publisher()
                    + " are missing (" + event.cause() + ")");
        } else if (TopicLine.ENDED.equals(event.type())) {
            console.note("banyan: publisher " + event.publisher() + " ended (" + event.cause() + ")");
        }
        return message ? 1 : 0;
    }
}
