package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static dev.banyan.overlay.node.StolenNode.THIEF;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Ack;
import dev.banyan.overlay.AckRequirement;
import dev.banyan.overlay.Await;
import dev.banyan.overlay.BlockingPublisher;
import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.Headers;
import dev.banyan.overlay.ListenOptions;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.Receipt;
import dev.banyan.overlay.SubscribeOptions;
import dev.banyan.overlay.Subscription;
import dev.banyan.overlay.Topic;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.engine.live.LiveCodec;
import dev.banyan.overlay.engine.live.MessageFormat;
import dev.banyan.overlay.group.records.Endorsements;
import dev.banyan.overlay.group.records.core.RecordTable;
import dev.banyan.overlay.group.status.NodeStatus;
import dev.banyan.overlay.net.security.MessageSignatures;
import dev.banyan.overlay.net.security.TestAuthority;
import dev.banyan.overlay.node.member.GroupMember;
import dev.banyan.overlay.topic.signing.SignatureHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Restricted topics on real nodes, all of whose traffic passes through a stolen one. Only {@code build} may publish. */
@Tag("long")
class SignedTopicNodesTest {
    /** The alias and the offset that precede the bytes of a stream. */
    private static final int DATA_HEADER_BYTES = 12;

    private static final String INTERRUPTED = "gap 1-0";

    @TempDir
    Path directory;

    private static OverlaySettings restricted(OverlaySettings settings) {
        return settings.with("banyan.topic.from", Map.of("config.>", List.of("bui*")));
    }

    private StolenNode rig(StolenNode.Place place, String... verifying) throws Exception {
        return new StolenNode(directory, place, List.of("build", "web"), (name, settings) -> {
            OverlaySettings own =
                    name.startsWith("store") ? settings.with("banyan.topic.durable", List.of("config.>")) : settings;
            return List.of(verifying).contains(name) ? restricted(own) : own;
        });
    }

    private static Topic<String> config(Group group) {
        return group.topic("config.db", TopicCodec.text());
    }

    private static List<String> listen(Group group, ListenOptions options) {
        List<String> heard = new CopyOnWriteArrayList<>();
        config(group)
                .listen(options, delivery -> {
                    if (delivery instanceof Delivery.Message<String> message) {
                        heard.add(message.value()
                                + (message.headers().isEmpty()
                                        ? ""
                                        : message.headers().names()));
                    } else if (delivery instanceof Delivery.Gap<String> gap) {
                        heard.add("gap " + gap.from() + "-" + gap.to());
                    }
                })
                .waitUntilReady(SOON);
        return heard;
    }

    private static List<String> replay(Group group) {
        return listen(group, ListenOptions.of(SubscribeOptions.earliest()));
    }

    private static BlockingPublisher<String> acknowledged(Group group) {
        return config(group).blockingPublisher(PublisherOptions.defaults().withAck(Ack.ALL));
    }

    private static void store(Group group, int copies, String... values) {
        try (BlockingPublisher<String> publisher =
                config(group).blockingPublisher(PublisherOptions.defaults(), AckRequirement.stored(copies))) {
            List.of(values).forEach(publisher::publishAndWait);
        }
    }

    /** Replaces the message in a data frame by one of the same length, without headers. */
    private static StolenNode.Sent unsigned(StolenNode.Sent frame, String text) {
        ByteBuffer bytes = ByteBuffer.wrap(frame.payload().clone());
        int body = bytes.remaining() - DATA_HEADER_BYTES - MessageFormat.HEADER_BYTES;
        bytes.putInt(DATA_HEADER_BYTES, body)
                .put(
                        DATA_HEADER_BYTES + MessageFormat.HEADER_BYTES,
                        text.repeat(body).substring(0, body).getBytes(StandardCharsets.US_ASCII));
        return frame.with(bytes.array());
    }

    /** Replaces the message in a data frame by a shorter, earlier one, and padding. */
    private static StolenNode.Sent replaying(StolenNode.Sent frame, byte[] earlier) {
        ByteBuffer bytes = ByteBuffer.wrap(frame.payload().clone());
        bytes.put(DATA_HEADER_BYTES, earlier, DATA_HEADER_BYTES, earlier.length - DATA_HEADER_BYTES)
                .putInt(earlier.length, bytes.capacity() - earlier.length - MessageFormat.HEADER_BYTES);
        return frame.with(bytes.array());
    }

    private static long rejections(StolenNode rig) {
        return rig.signatures("web").rejections(MessageSignatures.Kind.TOPIC);
    }

    @ParameterizedTest
    @CsvSource({"ROOT, true", "RELAY, true", "ROOT, false", "RELAY, false"})
    void onlyASubscriberWithoutVerificationAcceptsWhatTheThiefForges(StolenNode.Place place, boolean verifies)
            throws Exception {
        // The publisher's own setting makes it sign in both cases.
        try (StolenNode rig = rig(place, verifies ? "web" : "build")) {
            List<String> heard = listen(rig.at("web"), ListenOptions.latest());
            BlockingPublisher<String> publisher = acknowledged(rig.at("build"));
            publisher.publishAndWait("first");
            byte[] first = rig.recorded(
                            frame -> frame.contains("first") && frame.to().equals("web"))
                    .get(0)
                    .payload();
            Map<String, UnaryOperator<StolenNode.Sent>> attacks = new LinkedHashMap<>();
            attacks.put("genuine", frame -> frame.replace("genuine", "altered"));
            attacks.put("strip", frame -> unsigned(frame, "forged"));
            attacks.put("replay" + " ".repeat(100), frame -> replaying(frame, first));

            attacks.forEach((value, attack) -> {
                int before = heard.size();
                long rejections = rejections(rig);
                AtomicBoolean due = new AtomicBoolean(true);
                rig.rewrite(frame -> List.of(
                        frame.contains(value) && frame.to().equals("web") && due.getAndSet(false)
                                ? attack.apply(frame)
                                : frame));
                publisher.publish(value);
                await().until(() -> heard.size() > before);
                assertThat(rejections(rig) > rejections).isEqualTo(verifies);
            });

            if (verifies) {
                assertThat(heard).map(String::strip).containsExactly("first", "genuine", "strip", "replay");
            } else {
                assertThat(heard).map(text -> text.substring(0, 5)).startsWith("first", "alter", "forge", "first");
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void aForgeryThatArrivesFirstDoesNotDisplaceTheRealMessage(StolenNode.Place place) throws Exception {
        try (StolenNode rig = rig(place, "web")) {
            List<String> heard = listen(rig.at("web"), ListenOptions.latest());
            BlockingPublisher<String> publisher = acknowledged(rig.at("build"));
            publisher.publishAndWait("first");
            StolenNode.Sent first = rig.recorded(
                            frame -> frame.contains("first") && frame.to().equals("web"))
                    .get(0);
            StolenNode.Sent forged = unsigned(first, "forged");
            ByteBuffer.wrap(forged.payload()).putLong(Integer.BYTES, first.payload().length - DATA_HEADER_BYTES);

            rig.inject(forged);
            await().until(() -> rejections(rig) == 1);
            publisher.publishAndWait("second");
            await().until(() -> heard.contains("second"));
            rig.rewrite(frame -> List.of(frame.replace("withheld", "WITHHELD")));
            publisher.publishAndWait("withheld");
            publisher.publishAndWait("last");

            await().until(() -> heard.contains("last"));
            assertThat(heard).containsExactly("first", "second", "gap 3-3", "last");
        }
    }

    @Test
    void anAcknowledgementDoesNotCountAMemberThatRefusesThePublisher() throws Exception {
        try (StolenNode rig = rig(StolenNode.Place.RELAY, "web")) {
            List<String> refusing = listen(rig.at("web"), ListenOptions.latest());
            List<String> accepting = listen(rig.at("build"), ListenOptions.latest());

            Receipt receipt = config(rig.at(THIEF))
                    .blockingPublisher(PublisherOptions.defaults(), AckRequirement.members(1))
                    .publishAndWait("forged");

            assertThat(receipt.members()).isEqualTo(1);
            assertThat(receipt.departed()).containsExactly(new Receipt.Departed("web", Receipt.Cause.DEMOTED));
            await().until(() -> accepting.equals(List.of("forged")));
            await().until(() -> rejections(rig) == 1);
            assertThat(refusing).isEmpty();
            assertThatThrownBy(() -> acknowledged(rig.at("web")).publishAndWait("own"))
                    .isInstanceOf(OverlayException.class)
                    .hasMessageContaining("banyan.topic.from on this node does not list web");
        }
    }

    @Test
    void thePublisherOfOneMessageLearnsThatItIsRefused() throws Exception {
        try (StolenNode rig = rig(StolenNode.Place.RELAY, "web", "store")) {
            listen(rig.at("web"), ListenOptions.latest());
            Publisher<String> publisher =
                    config(rig.at(THIEF)).publisher(PublisherOptions.defaults().withAck(Ack.ALL));

            var receipt = publisher.publish("forged");
            publisher.closeAsync();

            assertThatThrownBy(() -> Await.result(receipt, SOON)).hasMessageContaining("0 members, but not by web");
            rig.add("store");
            await().until(() ->
                    Await.result(((GroupMember) rig.at(THIEF)).durableTopics().isStored("config.db"), SOON));
            assertThatThrownBy(() -> store(rig.at(THIEF), 1, "forged"))
                    .hasMessageContaining("store cannot write: its banyan.topic.from does not list " + THIEF);
        }
    }

    @Test
    void namesMistypedNodesAndForgottenSettings() throws Exception {
        try (StolenNode rig = new StolenNode(
                directory,
                StolenNode.Place.ROOT,
                List.of("store", "web"),
                (name, settings) -> name.equals("web")
                        ? restricted(settings).with("banyan.topic.stores", Map.of("config.>", List.of("stroe", "WEB")))
                        : settings.with(
                                "banyan.topic.durable", name.equals("store") ? List.of("config.>") : List.of()))) {
            await().untilAsserted(() -> assertThat(signatureStatus(rig, "store").restrictedElsewhere())
                    .containsExactly("config.>"));
            await().until(() -> !signatureStatus(rig, "web").durableTopics().isEmpty());

            assertThat(signatureStatus(rig, "web").restrictedElsewhere()).isEmpty();
            assertThat(signatureStatus(rig, "web").absentNodes()).containsExactly("stroe");
            assertThatThrownBy(() -> listen(rig.at("web"), ListenOptions.last()))
                    .hasMessageContaining("banyan.topic.stores on this node does not list store");
        }
    }

    private static NodeStatus.Signatures signatureStatus(StolenNode rig, String name) {
        return Await.result(rig.node(name).status((GroupMember) rig.at(name)), SOON)
                .signatures();
    }

    @Test
    void aPublisherLearnsWhatToSignAndSignsNothingElse() throws Exception {
        try (StolenNode rig = rig(StolenNode.Place.ROOT, "late")) {
            List<String> before = listen(rig.at("web"), ListenOptions.latest());
            BlockingPublisher<String> open = acknowledged(rig.at("build"));
            open.publishAndWait("unsigned");
            rig.add("late");
            List<String> heard = listen(rig.at("late"), ListenOptions.latest());
            Subscription news = rig.at("late").topic("news", TopicCodec.text()).onMessage(message -> {});
            news.waitUntilReady(SOON);

            open.publishAndWait("signed", Headers.of(Map.of("key", new byte[1])));
            rig.add("build-2");
            acknowledged(rig.at("build-2")).publishAndWait("new node");
            rig.at("build")
                    .topic("news", TopicCodec.text())
                    .blockingPublisher(PublisherOptions.defaults().withAck(Ack.ALL))
                    .publishAndWait("plain");

            await().untilAsserted(() -> assertThat(heard).containsExactly("signed[key]", "new node"));
            await().untilAsserted(() -> assertThat(before).containsExactly("unsigned", "signed[key]", "new node"));
            assertThat(rig.recorded(frame -> frame.contains("plain") && frame.type() == LiveCodec.LIVE_DATA))
                    .isNotEmpty()
                    .noneMatch(frame -> frame.contains(SignatureHeader.NAME));
        }
    }

    @Test
    void aLeavingNodeSignsAllThatItHasAccepted() throws Exception {
        try (StolenNode rig = rig(StolenNode.Place.ROOT, "web")) {
            List<String> heard = listen(rig.at("web"), ListenOptions.latest());
            List<String> values = IntStream.range(0, 20_000)
                    .mapToObj(i -> i + "x".repeat(i % 5000 == 0 ? 2 << 20 : i % 300))
                    .toList();

            values.forEach(config(rig.at("build")).blockingPublisher()::publish);
            rig.node("build").close();

            await().until(() -> heard.size() >= values.size());
            assertThat(heard.equals(values)).isTrue();
        }
    }

    @Test
    void storesAndDurableSubscribersObtainTheRealMessageInPlaceOfAnAlteredOne() throws Exception {
        try (StolenNode rig = rig(StolenNode.Place.ROOT, "web", "store-1", "store-2")) {
            rig.add("store-1");
            rig.add("store-2");
            await().until(() ->
                    Await.result(((GroupMember) rig.at("web")).durableTopics().isStored("config.db"), SOON));
            List<String> heard = listen(rig.at("web"), ListenOptions.latest().withDurableName("app"));
            listen(rig.at("store-1"), ListenOptions.latest());
            rig.rewrite(frame -> List.of(
                    frame.type() == LiveCodec.LIVE_DATA && !frame.to().equals("store-1")
                            ? frame.replace("genuine", "altered")
                            : frame));

            config(rig.at(THIEF)).blockingPublisher().publish("forged");
            store(rig.at("build"), 2, "genuine");

            await().untilAsserted(() -> assertThat(heard).containsExactly("genuine"));
            rig.rewrite(frame -> List.of(frame.replace("genuine", "altered")));
            List<String> copied = replay(rig.at("store-2"));
            await().until(() -> copied.contains("genuine"));
            assertThat(copied).isSubsetOf("genuine", INTERRUPTED);
        }
    }

    @Test
    void aRevokedPublisherIsRefusedThroughAnotherMember() throws Exception {
        try (StolenNode rig = rig(StolenNode.Place.ROOT, "web")) {
            List<String> heard = listen(rig.at("web"), ListenOptions.latest());
            BlockingPublisher<String> publisher = acknowledged(rig.at("build"));
            publisher.publishAndWait("before");
            await().until(() -> heard.contains("before"));

            rig.revoke("build", "web");
            publisher.publishAndWait("after");

            await().until(() -> rejections(rig) == 1);
            assertThat(heard).containsExactly("before");
        }
    }

    @Test
    void storedMessagesOutlastTheirPublisherAndItsCa() throws Exception {
        TestAuthority former = new TestAuthority(directory, "former");
        TestAuthority current = new TestAuthority(directory, "current");
        try (Nodes nodes = new Nodes(directory)) {
            Map<String, Object> both = current.issueForOneWhoTrusts(former, "store");
            nodes.start(
                    "store",
                    settings -> restricted(Nodes.secured(settings, both))
                            .with(
                                    "banyan.state-directory",
                                    directory.resolve("store").toString())
                            .with("banyan.topic.durable", List.of("config.>")));
            Map<String, Object> old = former.issueForOneWhoTrusts(current, "build");
            nodes.start("build", settings -> Nodes.secured(settings, old));
            Nodes.Party party = nodes.party("g");
            store(party.at("build"), 1, "kept");
            var records = nodes.node("store").trust().records();
            await().until(() ->
                    records.query(table -> table.recordsBy("build").size()).get() == 1);
            nodes.node("build").close();

            Files.writeString(Path.of((String) both.get("trusted")), Files.readString(current.trusted()));
            nodes.node("store").certificateWatch().orElseThrow().reload();
            Endorsements.signMissing(records.query(RecordTable::all).get(), current.signer())
                    .forEach(endorsement -> assertThat(Await.result(records.submit(endorsement), SOON))
                            .isTrue());
            Map<String, Object> fresh = current.issue("web");
            nodes.start("web", settings -> restricted(Nodes.secured(settings, fresh)));
            party.add("web");
            await().until(() -> nodes.node("web")
                            .trust()
                            .records()
                            .query(table -> table.recordsBy("build").size())
                            .get()
                    == 1);

            List<String> heard = listen(party.at("web"), ListenOptions.last());

            await().untilAsserted(() -> assertThat(heard).containsExactly("kept"));
        }
    }
}
