package dev.banyan.server.admin.routes;

import dev.banyan.overlay.Ack;
import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.Receipt;
import dev.banyan.overlay.SlowPolicy;
import dev.banyan.overlay.SubscribeOptions;
import dev.banyan.overlay.Subscription;
import dev.banyan.server.admin.AdminBackend;
import dev.banyan.server.admin.AdminSettings;
import dev.banyan.server.admin.json.PublishReport;
import dev.banyan.server.admin.json.TopicLine;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ws.Message;
import org.apache.pekko.http.javadsl.model.ws.TextMessage;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * The routes for topics. A subscription is a streamed response and a publisher is a WebSocket; both apply
 * back-pressure.
 */
final class TopicRoutes extends AllDirectives {
    static final String FROM = "from";
    static final String SLOW = "slow";
    static final String ACK = "ack";
    static final String TO = "to";
    /** Maximum number of acknowledgements that are batched into one message. */
    private static final int RECEIPTS_MAX = 256;

    private final ActorSystem<?> system;
    private final AdminBackend backend;
    private final OpenStreams streams;
    private final Duration keepAlive;

    TopicRoutes(ActorSystem<?> system, AdminSettings settings, AdminBackend backend, OpenStreams streams) {
        this.system = system;
        this.backend = backend;
        this.streams = streams;
        this.keepAlive = HttpSettings.keepAlive(settings);
    }

    /** Subscribes and streams the deliveries. */
    Route messages(String topic, Map<String, List<String>> parameters) {
        SubscribeOptions options = new SubscribeOptions(
                start(value(parameters, FROM, "latest")),
                choice(SlowPolicy.class, SLOW, value(parameters, SLOW, "demote")));
        Source<Delivery<byte[]>, Subscription> deliveries = backend.subscribe(topic, options);
        return streams.ifBelowLimit(() -> {
            // An error would overtake messages where one stream becomes two and where two become one; a line does not.
            Pair<Subscription, Source<TopicLine, NotUsed>> running = deliveries
                    .watchTermination(streams::counted)
                    .map(TopicLine::of)
                    .recover(OpenStreams.failed(TopicLine::error))
                    .preMaterialize(system);
            CompletionStage<List<TopicLine>> ready = running.first()
                    .ready()
                    .handle((done, failure) -> failure == null ? List.of(TopicLine.ready()) : List.of());
            Source<TopicLine, NotUsed> lines =
                    running.second().merge(Source.completionStage(ready).mapConcat(line -> line));
            return complete(Responses.lines(lines, keepAlive));
        });
    }

    /** Publishes each binary message of a WebSocket until the end marker. */
    Route publish(String topic, Map<String, List<String>> parameters) {
        Ack ack = choice(Ack.class, ACK, value(parameters, ACK, "sent"));
        PublisherOptions options = PublisherOptions.defaults().withAck(ack);
        if (parameters.containsKey(TO)) {
            options = options.withReceivers(List.of(value(parameters, TO, "").split(",", -1)));
        }
        options = RequestBody.selector(parameters).map(options::withSelector).orElse(options);
        Flow<byte[], Receipt, NotUsed> publisher = backend.publish(topic, options);
        AtomicLong published = new AtomicLong();
        Flow<Message, Message, NotUsed> flow = streams.messages(this::checked)
                .map(ByteString::toArray)
                .via(publisher)
                .map(receipt -> {
                    published.set(receipt.number());
                    return receipt;
                })
                .via(ack == Ack.ALL ? reports() : Flow.<Receipt>create().mapConcat(receipt -> List.of()))
                .concatLazy(Source.lazySource(() -> Source.single(PublishReport.published(published.get()))))
                .recover(OpenStreams.failed(PublishReport::error))
                .<Message>map(report -> TextMessage.create(new String(Responses.bytes(report), StandardCharsets.UTF_8)))
                .watchTermination(streams::counted);
        return streams.ifBelowLimit(() -> handleWebSocketMessages(flow));
    }

    private static Flow<Receipt, PublishReport, NotUsed> reports() {
        return Flow.<Receipt>create()
                .<List<Receipt>>batch(RECEIPTS_MAX, first -> new ArrayList<>(List.of(first)), (receipts, next) -> {
                    receipts.add(next);
                    return receipts;
                })
                .map(PublishReport::receipts);
    }

    private ByteString checked(ByteString bytes) {
        int max = backend.messageBytesMax();
        if (bytes.size() > max) {
            throw new BadRequestException(
                    "a message exceeds " + max + " bytes, a quarter of banyan.live.window; split it,"
                            + " raise that setting on all members, or send it as a file");
        }
        return bytes;
    }

    private static SubscribeOptions.Start start(String text) {
        if (text.equals("latest")) {
            return new SubscribeOptions.Start.Latest();
        }
        if (text.equals("earliest")) {
            return new SubscribeOptions.Start.Earliest();
        }
        if (!text.matches("[1-9][0-9]{0,17}")) {
            throw new BadRequestException("the parameter '" + FROM
                    + "' must be latest, earliest or a positive message number, was "
                    + BadRequestException.quoted(text));
        }
        return new SubscribeOptions.Start.Number(Long.parseLong(text));
    }

    private static <E extends Enum<E>> E choice(Class<E> type, String name, String text) {
        List<String> known = Arrays.stream(type.getEnumConstants())
                .map(constant -> constant.name().toLowerCase(Locale.ROOT))
                .toList();
        if (!known.contains(text)) {
            throw new BadRequestException("the parameter '" + name + "' must be one of " + known + ", was "
                    + BadRequestException.quoted(text));
        }
        return Enum.valueOf(type, text.toUpperCase(Locale.ROOT));
    }

    private static String value(Map<String, List<String>> parameters, String name, String otherwise) {
        return parameters.getOrDefault(name, List.of(otherwise)).get(0);
    }
}
