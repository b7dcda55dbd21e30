package dev.banyan.overlay.topic.store;

import static dev.banyan.overlay.node.StolenNode.THIEF;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.AckRequirement;
import dev.banyan.overlay.Await;
import dev.banyan.overlay.BlockingPublisher;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.PublisherId;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.Topic;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.overlay.net.security.MessageSignatures;
import dev.banyan.overlay.node.StolenNode;
import dev.banyan.overlay.node.StolenNode.Place;
import dev.banyan.overlay.node.StolenNode.Sent;
import dev.banyan.overlay.node.member.GroupMember;
import dev.banyan.overlay.topic.store.StoreCalls.Envelope;
import dev.banyan.overlay.topic.store.StoreMessage.SignedResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The thief is between the publisher {@code pub} and the store. Each of its attempts succeeds without the settings, and fails with them. */
@Tag("long")
class StolenNodeStoresTest {
    private static final Duration SOON = Duration.ofSeconds(30);
    private static final String REAL = "orders.real";
    private static final int TO_MEMBER = 1;

    /** A routed packet with a whole request or response. */
    private record Packet(Sent frame, int headerBytes, Segment segment) {
        static Optional<Packet> of(Sent frame, int kind) {
            ByteBuffer in = ByteBuffer.wrap(frame.payload());
            if (frame.type() != StolenNode.PACKET || in.remaining() < Segment.HEADER_BYTES) {
                return Optional.empty();
            }
            boolean named = (in.get() & 0xf) == TO_MEMBER;
            in.get(new byte[in.get() * Integer.BYTES]);
            in.get(new byte[in.get() * Integer.BYTES]);
            if (named) {
                in.getLong();
                in.get(new byte[in.getShort()]);
                in.get(new byte[in.getShort()]);
            }
            return Optional.ofNullable(Segment.decode(Arrays.copyOfRange(in.array(), in.position(), in.limit())))
                    .filter(segment -> segment.isKind(kind) && segment.offset() == 0 && segment.hasFlag(Segment.LAST))
                    .map(segment -> new Packet(frame, in.position(), segment));
        }

        Envelope envelope() {
            try {
                return TopicCodec.cbor(Envelope.class).decode(segment.data().duplicate());
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        }

        StoreMessage plain() {
            StoreMessage message = envelope().message();
            return message instanceof StoreMessage.Challenge challenge
                    ? Envelope.decodeNested(challenge.request())
                    : message instanceof SignedResponse signed ? Envelope.decodeNested(signed.response()) : message;
        }

        Sent with(long call, StoreMessage message) {
            byte[] body = new Envelope(call, envelope().replyTo(), message).encode();
            byte[] rest = new Segment(segment.kind(), call, 0, ByteBuffer.wrap(body)).encode();
            return frame.with(ByteBuffer.allocate(headerBytes + rest.length)
                    .put(frame.payload(), 0, headerBytes)
                    .put(rest)
                    .array());
        }

        Sent with(StoreMessage message) {
            return with(segment.call(), message);
        }
    }

    private final List<CompletableFuture<Integer>> falseConfirmations = new ArrayList<>();
    private StolenNode rig;
    private boolean restricted;
    private PublisherId publisher;
    private long lastCall;

    @ParameterizedTest
    @CsvSource({"RELAY, true", "ROOT, true", "RELAY, false", "ROOT, false"})
    void aThiefConfirmsAndPurgesOnlyUnrestrictedTopics(Place place, boolean withSettings, @TempDir Path directory)
            throws Exception {
        restricted = withSettings;
        try (StolenNode started = new StolenNode(directory, place, List.of("pub", "store"), this::settings)) {
            rig = started;
            await().until(() -> Await.result(durable("pub").isStored(REAL), SOON)
                    && Await.result(durable(THIEF).isStored(REAL), SOON));
            publisher = store(REAL, 1);
            poseAsAStore();
            forgeConfirmations();
            forgePurges();
            if (restricted) {
                assertThat(falseConfirmations).noneMatch(CompletableFuture::isDone);
                revoke();
            }
        }
    }

    private OverlaySettings settings(String name, OverlaySettings base) {
        if (name.equals(THIEF)) {
            return base.with("banyan.topic.durable", List.of("orders.posed"));
        }
        OverlaySettings own = base.with("banyan.topic.durable", name.equals("store") ? List.of("orders.>") : List.of());
        String rules = "banyan.topic { stores { \"orders.>\" = [store] }, purge-from { \"orders.>\" = [pub] } }";
        return restricted ? OverlaySettings.of(ConfigFactory.parseString(rules).withFallback(own.config())) : own;
    }

    private DurableTopics durable(String node) {
        return ((GroupMember) rig.at(node)).durableTopics();
    }

    private Topic<String> topic(String node, String name) {
        return rig.at(node).topic(name, TopicCodec.text());
    }

    private PublisherId store(String topic, int copies) {
        try (BlockingPublisher<String> open =
                topic("pub", topic).blockingPublisher(PublisherOptions.defaults(), AckRequirement.stored(copies))) {
            open.publishAndWait("text");
            return open.id();
        }
    }

    private long rejections(String node) {
        return rig.signatures(node).rejections(MessageSignatures.Kind.STORE);
    }

    private List<Packet> recorded(int kind, Class<? extends StoreMessage> type) {
        return rig.recorded(frame -> true).stream()
                .flatMap(frame -> Packet.of(frame, kind).stream())
                .filter(packet -> type.isInstance(packet.plain()))
                .toList();
    }

    private void poseAsAStore() {
        if (restricted) {
            assertThatThrownBy(() -> store("orders.posed", 2))
                    .hasMessageContaining("stored only by store (banyan.topic.durable and banyan.topic.stores)");
        } else {
            store("orders.posed", 2);
        }
    }

    private void forgeConfirmations() {
        StoreMessage lie = new StoreMessage.Confirmed(NumberRanges.NONE.plus(1, 9), 0, "", 1);
        StoreMessage earlier = recorded(Segment.RESPONSE, StoreMessage.Confirmed.class)
                .get(0)
                .envelope()
                .message();
        ResponseSignatures thief = responses("store", THIEF);

        confirmFalsely("orders.asks", (request, response) -> response.envelope().message());
        confirmFalsely("orders.bare", (request, response) -> response.plain());
        confirmFalsely("orders.past", (request, response) -> earlier);
        confirmFalsely("orders.fake", (request, response) -> thief.sign(request, lie));
        confirmFalsely(
                "orders.edit",
                (request, response) -> response.envelope().message() instanceof SignedResponse real
                        ? new SignedResponse(Envelope.encodeNested(lie), real.store(), real.clock(), real.proof())
                        : lie);

        if (restricted) {
            rig.rewrite(frame -> Packet.of(frame, Segment.RESPONSE)
                    .map(response -> List.of(
                            response.with(new StoreMessage.Confirmed(NumberRanges.NONE, 9, "forged", 1)), frame))
                    .orElse(List.of(frame)));
            store("orders.survives", 1);
        }
        rig.behave();
    }

    /** The thief turns the request for a message that was never stored into one for a stored message, and replaces the response. */
    private void confirmFalsely(String lost, BiFunction<StoreMessage, Packet, StoreMessage> forge) {
        Map<Long, StoreMessage> requests = new ConcurrentHashMap<>();
        confirmFalsely(lost, frame -> {
            Packet.of(frame, Segment.REQUEST)
                    .filter(request -> frame.contains(lost))
                    .ifPresent(request -> requests.put(
                            request.segment().call(), request.envelope().message()));
            return List.of(Packet.of(frame, Segment.RESPONSE)
                    .filter(response -> requests.containsKey(response.segment().call()))
                    .map(response -> response.with(
                            forge.apply(requests.get(response.segment().call()), response)))
                    .orElse(frame.replace(lost, REAL)));
        });
    }

    private void confirmFalsely(String lost, Function<Sent, List<Sent>> thief) {
        long before = rejections("pub");
        CompletableFuture<Integer> copies = new CompletableFuture<>();
        falseConfirmations.add(copies);
        rig.rewrite(thief);
        durable("pub")
                .newAckTracker(new StreamKey(lost, publisher).toStreamId(), 1, Duration.ofMinutes(10), Runnable::run)
                .await(1, 1, copies);

        await(lost).until(() -> copies.isDone() || rejections("pub") > before);
        assertThat(copies.getNow(0)).as(lost).isEqualTo(restricted ? 0 : 1);
    }

    private void forgePurges() {
        store("orders.old", 1);
        assertThat(Await.result(topic("pub", "orders.old").purge(), SOON).purged())
                .containsExactly("store");
        Packet request = recorded(Segment.REQUEST, StoreMessage.ApplyPurges.class).stream()
                .filter(packet -> packet.frame().to().equals("store"))
                .findFirst()
                .orElseThrow();
        Purge real = ((StoreMessage.ApplyPurges) request.plain()).purges().get(0);

        assertPurged(request, "orders.old", false, now -> real);
        assertPurged(
                request,
                "orders.old",
                !restricted,
                now -> new Purge(real.key(), now.stamp(), "pub", real.millis(), real.proof()));
        assertPurged(
                request,
                "orders.other",
                !restricted,
                now -> new Purge(now.key(), now.stamp(), "pub", real.millis(), real.proof()));
        assertPurged(request, "orders.stripped", !restricted, now -> now);
        StoreHost thief = host("pub", THIEF);
        assertPurged(request, "orders.forged", !restricted, now -> PurgeGate.create(thief, now.key(), now.stamp()));

        if (restricted) {
            for (String key : List.of(REAL, new TopicFilter(">").key())) {
                assertThatThrownBy(() -> Await.result(durable(THIEF).purge(key), SOON))
                        .hasMessageContaining("node thief is not listed in banyan.topic.purge-from");
            }
        } else {
            assertThat(Await.result(topic(THIEF, "orders.old").purge(), SOON).purged())
                    .containsExactly("store");
        }
    }

    /** Stores a message, and sends what the thief makes of an unsigned purge that covers it. */
    private void assertPurged(Packet template, String topic, boolean expected, UnaryOperator<Purge> forge) {
        StreamKey stream = new StreamKey(topic, store(topic, 1));
        long stamp = ((StoreMessage.Clock) inject(template, new StoreMessage.RaiseClock(0))).micros();

        inject(
                template,
                new StoreMessage.ApplyPurges(
                        List.of(forge.apply(new Purge(topic, stamp, "pub", System.currentTimeMillis(), "")))));

        StoreMessage.Content content =
                (StoreMessage.Content) inject(template, new StoreMessage.Read(stream, 1, 1, StoreMessage.ANY_TIME));
        assertThat(content.chunks().isEmpty()).as(topic + " is purged").isEqualTo(expected);
    }

    private StoreMessage inject(Packet template, StoreMessage request) {
        long call = ++lastCall;
        rig.inject(template.with(call, request));
        return await().until(
                        () -> recorded(Segment.RESPONSE, StoreMessage.class).stream()
                                .filter(response -> response.segment().call() == call)
                                .map(Packet::plain)
                                .findAny()
                                .orElse(null),
                        Objects::nonNull);
    }

    /** Neither is a neighbour of the other, so both stay in the tree. */
    private void revoke() {
        rig.revoke("pub", "store");
        assertThatThrownBy(() -> Await.result(topic("pub", REAL).purge(), SOON)).hasMessageContaining("revoked");

        StoreMessage.Challenge challenge = ResponseSignatures.challenge(new StoreMessage.RaiseClock(0));
        StoreMessage response = responses("store", "store").sign(challenge, new StoreMessage.Clock(1));
        KnownStore store = new KnownStore("store", 1, "", List.of(), 0, 0, KnownStore.PROTOCOL, 0);
        ResponseSignatures verifier = responses("pub", "pub");
        assertThat(verifier.rejection(store, challenge, response)).isEmpty();

        rig.revoke("store", "pub");

        // The revocation has two effects, and either can come first: responses in flight are rejected, and the store's
        // announcement is dropped.
        assertThat(verifier.rejection(store, challenge, response))
                .hasValueSatisfying(reason -> assertThat(reason).contains("revoked"));
        await().until(() -> failedConfirmation().contains("store is offline"));
    }

    /** Requests the confirmation of a stored message, which must fail, and returns the error. */
    private String failedConfirmation() {
        CompletableFuture<Integer> copies = new CompletableFuture<>();
        durable("pub")
                .newAckTracker(new StreamKey(REAL, publisher).toStreamId(), 1, Duration.ofSeconds(1), Runnable::run)
                .await(1, 1, copies);
        return assertThatThrownBy(() -> Await.result(copies, SOON))
                .hasMessageContaining("stored on 0 of the 1")
                .actual()
                .toString();
    }

    /** Returns a host that claims a name, and has the key and the revocations of the node {@code owner}. */
    private StoreHost host(String name, String owner) {
        return new StoreHost(
                name,
                Optional.empty(),
                null,
                null,
                null,
                null,
                null,
                System::currentTimeMillis,
                StolenNode.GROUP,
                null,
                rig.signatures(owner));
    }

    private ResponseSignatures responses(String name, String owner) {
        return new ResponseSignatures(host(name, owner), Optional::empty, null);
    }
}
