package dev.banyan.server.cli.messaging;

import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.DeliveryLimit;
import dev.banyan.overlay.group.status.DurableReport;
import dev.banyan.server.admin.StartPositions;
import dev.banyan.server.admin.json.TopicLine;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Json;
import dev.banyan.server.cli.JvmSignals;
import dev.banyan.server.cli.Signals;
import dev.banyan.server.cli.UsageException;
import dev.banyan.server.cli.Waiting;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.client.LineStream;
import dev.banyan.server.cli.client.TopicClient;
import dev.banyan.server.cli.options.AdminCommand;
import dev.banyan.server.cli.text.Format;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan subscribe}: prints the messages of a topic. */
@Command(
        name = "subscribe",
        description = {
            "Print the messages published to a topic.",
            "Prints one line per message, until interrupted. The messages of each publisher arrive in"
                    + " order and without duplicates; a message that is not valid"
                    + " UTF-8 is printed in base64. The command fails if messages are missing, or if the node stops and"
                    + " neither --durable nor --reconnect is given.",
            "With --json, the first line is {\"type\":\"ready\"}, and the subscription covers everything"
                    + " published after it. With --json --count 1, that line goes to stderr, so that stdout"
                    + " contains only the message."
        },
        footer = {
            "banyan subscribe alerts",
            "banyan subscribe logs --from earliest --slow block",
            "banyan subscribe config --count 1 --json",
            "banyan subscribe jobs --durable worker --exec ./run-job",
            "banyan subscribe 'orders.>' --pattern --durable billing"
        })
public final class SubscribeCommand extends AdminCommand implements Runnable {
    private static final String NODE_LEAVING = "the subscription ended because the node is leaving its group";
    private static final long UNLIMITED_COUNT = Long.MAX_VALUE;

    /** A busy durable subscription acknowledges after this many events. */
    private static final int ACK_EVERY_EVENTS = 512;

    private static final Duration EXPLAIN_DELAY_AFTER = Duration.ofSeconds(3);

    /** How long to wait for a stalled reader of stdout before saving the position, while no event arrives. */
    private static final Duration SHORT_STALL_TIMEOUT = Duration.ofMillis(3);

    /** Replaces {@link #SHORT_STALL_TIMEOUT} at the end of the subscription, and throughout with --max-deliveries. */
    private static final Duration LONG_STALL_TIMEOUT = Duration.ofSeconds(10);

    /** The wait before a reconnection doubles from RETRY_MIN to RETRY_MAX. */
    private static final Duration RETRY_MIN = Duration.ofMillis(250);

    private static final Duration RETRY_MAX = Duration.ofSeconds(4);

    /** The policies for a slow subscriber. */
    enum Slow {
        /** The subscriber may miss messages. */
        demote,
        /** Publishers wait for the subscriber. */
        block,
        /** The subscription ends. */
        disconnect
    }

    @Parameters(paramLabel = "TOPIC", description = "The topic, or with --pattern a pattern of topics.")
    private String topic = "";

    @Option(
            names = "--pattern",
            description =
                    "Subscribe to all topics that match TOPIC: '*' matches one token between dots, and a final '>' one or more. --json shows the topic of each message.")
    private boolean pattern;

    @Option(
            names = "--durable",
            paramLabel = "NAME",
            description =
                    "Continue where the last subscription of this name stopped on this node; --from applies only to the first. The command also resumes after a restart of the node. A message counts as processed once it is written to stdout or, with a pipe, read from it, and may be repeated after a failure.")
    private @Nullable String durable;

    @Option(
            names = "--reconnect",
            description =
                    "Wait for the node if it is down or restarts, and resume the subscription. Without --durable, messages may be missed meanwhile, which is reported but is no failure.")
    private boolean reconnect;

    @Option(
            names = "--from",
            paramLabel = "START",
            defaultValue = "latest",
            description =
                    "Where to start. 'latest': new messages only; 'earliest': all retained messages; a"
                            + " number N: message N of each publisher; 'last': the newest stored message of each topic; an age such as 10m, or a time such as 2024-01-31T12:00:00Z (default: ${DEFAULT-VALUE}).")
    private String from = "latest";

    @Option(
            names = "--slow",
            paramLabel = "POLICY",
            description = "What happens if the output is read too slowly. 'demote': messages are skipped, as with"
                    + " --allow-gaps; 'block': all publishers and subscribers wait; 'disconnect': the subscription ends."
                    + " By default, the command fails at the first message that it has missed.")
    private @Nullable Slow slow;

    @Option(names = "--allow-gaps", description = "Report missing messages and continue, instead of failing.")
    private boolean allowGaps;

    @Option(names = "--count", paramLabel = "N", description = "Exit after N messages.")
    private long count = UNLIMITED_COUNT;

    @Option(names = "--json", description = "Print one JSON object per line, including gaps and ended publishers.")
    private boolean json;

    @Option(
            names = "--exec",
            paramLabel = "COMMAND",
            description =
                    "Run this shell command for each message instead of printing it, with the message on stdin, and BANYAN_MESSAGE_TOPIC, _PUBLISHER and _NUMBER set. Exit code 0 marks the message as processed. Any other ends the subscription, unless --max-deliveries is set. 126 and 127 (cannot run) always end it, and count as no delivery. SIGINT and SIGTERM wait for a running command.")
    private @Nullable String exec;

    @Option(
            names = "--max-deliveries",
            paramLabel = "N",
            description =
                    "With --durable, move a message to the --dead-letter topic after N unsuccessful deliveries, 2 to 1000. Messages are then delivered one at a time.")
    private @Nullable Integer maxDeliveries;

    @Option(
            names = "--dead-letter",
            paramLabel = "TOPIC",
            description = "The durable topic that receives the messages beyond --max-deliveries.")
    private @Nullable String deadLetter;

    private @Nullable MessageProgram program;

    /** The number of messages still to print or to pass to --exec. */
    private long remaining;

    private final PrintedEvents printed = new PrintedEvents(() -> exec == null ? console.unreadBytes() : 0);
    private final SubscriptionStop stopSignal;
    private final Resumption resumption = new Resumption();

    /** Whether reconnecting is pointless: the command is done, or has failed with an error that would recur. */
    private boolean isFinished;

    private boolean wasConnected;
    /** Whether any connection has received the "ready" event; {@link #isConnectionReady} covers only the current connection. */
    private boolean wasReady;

    /** The cause of a gap that fails the command. */
    private @Nullable String fatalGapCause;

    private long eventCount;
    private long lastEventNanos;
    private boolean isConnectionReady;

    /** Whether the node may still be replaying stored messages. */
    private boolean isReplaying;

    private boolean delayExplained;

    public SubscribeCommand() {
        this(new JvmSignals());
    }

    public SubscribeCommand(Signals signals) {
        this.stopSignal = new SubscriptionStop(text -> console.notice(text), signals); // the console is not set yet
    }

    @Override
    public void run() {
        String start = from.toLowerCase(Locale.ROOT);
        if (StartPositions.parse(start, Instant.now()).isEmpty()) {
            throw new UsageException("--from must be " + StartPositions.FORMS + ", was '" + from + "'");
        }
        if (count < 1) {
            throw new UsageException("--count must be 1 or more, was " + count);
        }
        validateProcessingOptions();
        program = exec == null ? null : new MessageProgram(exec);
        if (durable != null || exec != null) {
            stopSignal.installHandler();
        }
        remaining = count;
        isReplaying = durable != null || !start.equals("latest");
        lastEventNanos = System.nanoTime();
        Map<String, String> parameters = parameters(start);
        while (true) {
            try {
                keepSubscribed(parameters);
                return;
            } catch (MessageProgram.Failure e) {
                if (maxDeliveries == null) {
                    throw new CommandFailedException(
                            e.getMessage()
                                    + (durable == null
                                            ? ""
                                            : "; it will be delivered again, and --max-deliveries limits that"),
                            e);
                }
                // The node redelivers the message on the next connection, or moves it to the dead-letter topic.
                console.notice(String.valueOf(e.getMessage()));
            }
        }
    }

    private void validateProcessingOptions() {
        if (exec != null && (json || exec.isBlank())) {
            throw new UsageException("--exec needs a command, and cannot be combined with --json");
        }
        if (maxDeliveries == null && deadLetter == null) {
            return;
        }
        if (maxDeliveries == null || deadLetter == null || durable == null) {
            throw new UsageException("a delivery limit requires all of --durable, --max-deliveries and --dead-letter");
        }
        try {
            var _ = new DeliveryLimit(maxDeliveries, deadLetter);
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Without --reconnect, a durable subscription reconnects only if it has been ready before, because a failure before
     * that is probably a usage mistake.
     */
    private boolean shouldReconnect() {
        return reconnect || (durable != null && wasReady);
    }

    private void keepSubscribed(Map<String, String> parameters) {
        Duration delay = RETRY_MIN;
        String reportedReason = "";
        for (Optional<String> reason = subscribeOnce(parameters);
                reason.isPresent();
                reason = subscribeOnce(parameters)) {
            if (!shouldReconnect()) {
                throw new CommandFailedException(reason.get()
                        + (count == UNLIMITED_COUNT
                                ? ""
                                : "; received " + (count - remaining) + " of " + count + " messages (--count)")
                        + (wasReady ? "; --durable NAME or --reconnect resumes after a restart" : ""));
            }
            if (isConnectionReady || !reason.get().equals(reportedReason)) {
                reportedReason = reason.get();
                console.notice(reportedReason + "; reconnecting");
            }
            delay = isConnectionReady ? RETRY_MIN : Collections.min(List.of(delay.multipliedBy(2), RETRY_MAX));
            isConnectionReady = false;
            Waiting.pause(delay);
        }
    }

    /** Connects once and reads the events. Returns why a reconnection is needed; empty if the command is done. */
    private Optional<String> subscribeOnce(Map<String, String> parameters) {
        LineStream stream = null;
        try {
            // The address and the token can change with a restart.
            TopicClient client = node.client().topics();
            stream = client.subscribe(topic, parameters, usesEventIds() ? resumption.beginConnection() : Map.of());
            if (wasConnected && usesEventIds() && !resumption.hasLastEventId()) {
                show(TopicLine.interrupted(), Json.line(TopicLine.interrupted()));
            }
            wasConnected = true;
            return consume(client, stream) ? Optional.of(NODE_LEAVING) : Optional.empty();
        } catch (CommandFailedException e) {
            if (isFinished
                    || stopSignal.isRequested()
                    || (stream == null && !(shouldReconnect() && e.getCause() instanceof IOException))) {
                throw e;
            }
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /** Whether a reconnection resumes from the last Server-Sent Events ID, because the node saves no position. */
    private boolean usesEventIds() {
        return reconnect && durable == null;
    }

    /** Handles the events of one connection. Returns true if the node, rather than this command, ended the subscription. */
    private boolean consume(TopicClient client, LineStream stream) {
        try (PositionSaver saver = new PositionSaver(
                console, printed, (ack, end) -> client.acknowledge(topic, Objects.requireNonNull(durable), ack, end))) {
            if (durable != null) {
                saver.start();
                stopSignal.setEndAction(() -> saver.endEarly(maxDeliveries != null));
            }
            Runnable onIdle = () -> {
                explainDelay();
                // With --max-deliveries, no message arrives until the previous one is acknowledged, so wait longer.
                printed.awaitReader(maxDeliveries == null ? SHORT_STALL_TIMEOUT : LONG_STALL_TIMEOUT);
                saver.save();
            };
            if (!usesEventIds()) {
                return stream.forEach(line -> handleEvent(saver, line), onIdle);
            }
            return stream.forEachIncludingEmpty(
                    line -> {
                        Optional<String> event = resumption.parseLine(line);
                        return event.isEmpty() || handleEvent(saver, event.get());
                    },
                    onIdle);
        } finally {
            // After a signal, the end of the stream must not be reported as a failure of the node.
            stopSignal.throwIfRequested();
        }
    }

    private Map<String, String> parameters(String start) {
        Map<String, String> parameters = new HashMap<>(Map.of("from", start));
        if (slow != null) {
            parameters.put("slow", slow.name());
        }
        if (pattern) {
            parameters.put("pattern", "true");
        } else if (durable == null && topic.matches("(.*\\.)?[*>](\\..*)?")) {
            console.notice("'" + topic + "' is taken as the name of one topic; add --pattern for wildcards");
        }
        if (durable != null) {
            parameters.put("durable", durable);
        }
        if (maxDeliveries != null && deadLetter != null) {
            parameters.put("max-deliveries", maxDeliveries.toString());
            parameters.put("dead-letter", deadLetter);
        }
        return parameters;
    }

    /** Prints an event or runs {@code --exec} for it, unless it is a duplicate. Returns whether to read on. */
    private boolean handleEvent(PositionSaver saver, String line) throws IOException {
        TopicLine event = Json.read(line, TopicLine.class);
        lastEventNanos = System.nanoTime();
        isConnectionReady |= TopicLine.READY.equals(event.type());
        wasReady |= isConnectionReady;
        isReplaying &= !TopicLine.REPLAYED.equals(event.type());
        stopSignal.throwIfRequested();
        if (fatalGapCause != null && TopicLine.MESSAGE.equals(event.type())) {
            finish(saver);
        }
        if (resumption.isDuplicate(event)) {
            markProcessed(event);
        } else if (program != null && TopicLine.MESSAGE.equals(event.type())) {
            runProgram(program, saver, event);
            remaining--;
        } else {
            remaining -= show(event, line);
            markProcessed(event);
        }
        if (TopicLine.GAP.equals(event.type()) && !toleratesGap(event)) {
            fatalGapCause = String.valueOf(event.cause());
        }
        if (console.outFailed() || remaining == 0 || mustStopAtGap()) {
            finish(saver);
            return false;
        }
        if (++eventCount % ACK_EVERY_EVENTS == 0) {
            saver.save();
        }
        return true;
    }

    /**
     * Whether a gap ends the command now. During a durable replay, the command first reads on to the next message, so
     * that the saved position passes all consecutive gaps. Otherwise each of them would fail another run.
     */
    private boolean mustStopAtGap() {
        return fatalGapCause != null && (durable == null || !isReplaying);
    }

    /** Saves the position and ends the subscription. Throws if there was a gap that is not tolerated. */
    private void finish(PositionSaver saver) {
        isFinished = true;
        if (!console.outFailed() && !printed.awaitReader(LONG_STALL_TIMEOUT)) {
            console.notice("warning: the last messages have not been read from stdout, and will be delivered again");
        }
        if (fatalGapCause == null) {
            saver.end();
            return;
        }
        saver.endEarly(maxDeliveries != null);
        throw new CommandFailedException("the subscription to " + topic
                + " is incomplete; use --allow-gaps to continue after a gap"
                + (fatalGapCause.equals(Delivery.Gap.Reason.SLOW.name())
                        ? ", or --slow block to make publishers wait"
                        : "")
                + (durable == null ? "" : "; the next run continues after this one"));
    }

    private boolean toleratesGap(TopicLine gap) {
        return allowGaps
                || Boolean.TRUE.equals(gap.sparesStored())
                || slow == Slow.demote
                || (usesEventIds() && TopicLine.INTERRUPTED.equals(gap.cause()));
    }

    private void runProgram(MessageProgram command, PositionSaver saver, TopicLine message) {
        command.backOffIfRedelivered(message);
        try {
            stopSignal.runUnlessSignalled(() -> {
                command.run(message, topic);
                markProcessed(message);
            });
        } catch (MessageProgram.NotStarted e) {
            isFinished = true;
            if (maxDeliveries != null) {
                saver.endWithoutFailedDelivery();
            }
            throw new CommandFailedException(e);
        }
    }

    private void markProcessed(TopicLine event) {
        if (reconnect || durable != null) {
            resumption.markProcessed(event);
        }
        if (!console.outFailed() && event.ack() != null) {
            printed.recordEvent(event.ack());
        }
    }

    /** Prints, at most once, why the subscription is not ready or why its replay has not ended. */
    private void explainDelay() {
        if (delayExplained
                || (isConnectionReady && !isReplaying)
                || System.nanoTime() - lastEventNanos < EXPLAIN_DELAY_AFTER.toNanos()) {
            return;
        }
        delayExplained = true;
        try {
            AdminClient admin = node.client();
            if (!admin.status().place().attached()) {
                console.notice("waiting for this node to join the tree; see 'banyan doctor'");
            } else if (isReplaying) {
                List<String> offline = admin.durableTopics().stores().stream()
                        .filter(store -> !store.online())
                        .map(DurableReport.StoringNode::node)
                        .toList();
                if (!offline.isEmpty()) {
                    console.notice("offline stores: " + Format.names(offline)
                            + "; the replay waits for those of this topic for up to banyan.topic.store-wait");
                }
            }
        } catch (CommandFailedException ignored) {
            // If the node has failed, the subscription will report that.
        }
    }

    private void print(String line) {
        console.printExact(line);
        if (!console.outFailed()) {
            printed.recordLine(line);
        }
    }

    /** Prints one event, or throws if it is an error. Returns 1 for a message, and 0 for any other event. */
    private int show(TopicLine event, String line) {
        if (TopicLine.ERROR.equals(event.type())) {
            isFinished = event.cause() != null;
            throw new CommandFailedException("the subscription to " + topic + " ended: " + event.error());
        }
        boolean isMessage = TopicLine.MESSAGE.equals(event.type());
        if (json && !isMessage && count == 1) {
            console.note(line);
        } else if (json) {
            print(console.printableJson(line));
        } else if (isMessage) {
            print(event.value() != null ? event.value() : Objects.requireNonNullElse(event.base64(), ""));
        } else if (TopicLine.READY.equals(event.type())) {
            console.notice("subscribed to " + topic);
        } else if (TopicLine.REPLAYED.equals(event.type())) {
            console.notice("end of the stored messages");
        } else if (Boolean.TRUE.equals(event.sparesStored())) {
            console.notice(
                    "no store recorded the topic for a time; messages without a stored acknowledgement may be missing");
        } else if (TopicLine.INTERRUPTED.equals(event.cause())) {
            console.notice("the subscription was interrupted; messages may be missing");
        } else if (TopicLine.GAP.equals(event.type())) {
            console.notice("messages " + event.from() + " to " + event.to() + " of " + event.publisher()
                    + " are missing (" + event.cause() + ")");
        } else if (TopicLine.ENDED.equals(event.type())) {
            console.notice("publisher " + event.publisher() + " ended (" + event.cause() + ")");
        }
        return isMessage ? 1 : 0;
    }
}
