package dev.banyan.overlay.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.Repository;
import dev.banyan.overlay.group.membership.GroupContacts;
import dev.banyan.overlay.group.membership.Membership;
import dev.banyan.overlay.group.membership.core.ClusterSize;
import dev.banyan.overlay.group.membership.core.CoreGreeting;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.overlay.node.config.PekkoConfig;
import dev.banyan.tree.actor.Damage;
import dev.banyan.tree.actor.TreeMail;
import dev.banyan.tree.actor.UnknownMail;
import dev.banyan.tree.attach.AttachMessage;
import dev.banyan.tree.config.Section;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Rank;
import dev.banyan.tree.protocol.Site;
import dev.banyan.tree.protocol.WireVersions;
import java.io.IOException;
import java.io.NotSerializableException;
import java.nio.file.Files;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scala.util.Try;

/** What comes to a node over the control channel, as its ActorSystem reads it. */
@Tag("long")
class ControlMessagesTest {
    private static final NodeId PEER = new NodeId("peer", 1, "127.0.0.1:4000");
    private static final NodeId SELF = new NodeId("self", 1, "127.0.0.1:4001");

    private static final UnknownMail.Counter UNKNOWN = new UnknownMail.Counter();

    private static ActorSystem system;

    @BeforeAll
    static void start() {
        Config config = Nodes.settings("self").config();
        Config pekko = ConfigFactory.parseString("pekko.actor.provider = local")
                .withFallback(PekkoConfig.ofCluster(
                        NodeSettings.from(Section.at(config, "banyan")), 0, "127.0.0.1:1", config));
        system = ActorSystem.create("messages", ActorSystemSetup.create(BootstrapSetup.create(pekko), UNKNOWN));
    }

    @AfterAll
    static void end() {
        TestKit.shutdownActorSystem(system);
    }

    private static byte[] written(Object mail) {
        return serialization().serialize(mail).get();
    }

    private static Object read(byte[] bytes) throws NotSerializableException {
        Serializer serializer = serialization().serializerFor(TreeMail.class);
        return serialization()
                .deserialize(bytes, serializer.identifier(), "tree")
                .get();
    }

    private static Serialization serialization() {
        return SerializationExtension.get(system);
    }

    @Test
    void whatIsWrittenIsRead() throws Exception {
        TreeMail mail = new TreeMail(PEER, SELF, new AttachMessage.ProbeRequest(7));
        assertThat(read(written(mail))).isEqualTo(mail);
    }

    @Test
    void aMessageThatLacksItsSenderIsRefused() throws IOException {
        CBORMapper mapper = new CBORMapper();
        JsonNode tree = mapper.readTree(written(new TreeMail(PEER, SELF, new AttachMessage.ProbeRequest(7))));
        ((ArrayNode) tree).setNull(0);
        byte[] bytes = mapper.writeValueAsBytes(tree);
        assertThatThrownBy(() -> read(bytes)).hasMessageContaining("from");
    }

    private static Object read(String name, JsonNode tree) throws Exception {
        return serialization()
                .deserialize(
                        new CBORMapper().writeValueAsBytes(tree),
                        serialization().serializerFor(TreeMail.class).identifier(),
                        name)
                .get();
    }

    @Test
    void mailHasItsNameOnTheWireAndNotThatOfItsClass() throws Exception {
        TreeMail mail = new TreeMail(PEER, SELF, new AttachMessage.ProbeRequest(7));
        assertThat(Serializers.manifestFor(serialization().serializerFor(TreeMail.class), mail))
                .isEqualTo("tree");
    }

    @Test
    void mailOfAnUnknownKindIsCountedAndRefusesNothingElse() throws Exception {
        JsonNode tree = new CBORMapper().readTree(written(new TreeMail(PEER, SELF, new AttachMessage.ProbeRequest(7))));
        assertThat(read("later", tree)).isEqualTo(new UnknownMail("later"));
        ((ArrayNode) tree.get(2)).set(0, "A.Later");
        assertThat(read("tree", tree)).isEqualTo(new UnknownMail("tree A.Later"));
        assertThat(UNKNOWN.total()).isEqualTo(2);
    }

    @Test
    void fieldsOfALaterVersionAreSkipped() throws Exception {
        TreeMail mail = new TreeMail(PEER, SELF, new AttachMessage.ProbeRequest(7));
        ArrayNode tree = (ArrayNode) new CBORMapper().readTree(written(mail));
        tree.add("later");
        ((ArrayNode) tree.get(0)).add(1).add(2);
        assertThat(read("tree", tree)).isEqualTo(mail);
    }

    /** All that nodes say to each other over the control channel, but for what Pekko says. */
    private static List<Object> mail() {
        ActorRef<Object> asker = Adapter.toTyped(system.deadLetters());
        ClusterSize size = new ClusterSize(3, "10.0.0.7:7350");
        Optional<Membership.Greeting> greeting = Optional.of(new Membership.Greeting(
                new WireVersions(4, 5), size, Optional.of(new CoreGreeting(1, "10.0.0.8:7351", true))));
        return List.of(
                new TreeMail(
                        PEER,
                        SELF,
                        new AttachMessage.RootProbe(new Member(
                                PEER,
                                new Rank(1, 2, PEER),
                                3,
                                "127.0.0.1:4002",
                                Optional.of(Site.NONE),
                                Optional.empty()))),
                new Membership.Hailed(asker.narrow(), "10.0.0.8:7350", size, greeting),
                new Membership.HailAnswered("10.0.0.8:7350", size, greeting, Optional.of(1_700_000_000_000L)),
                new Membership.GroupsAsked(asker.narrow()),
                new Membership.GroupsTold(List.of("main", "logs")),
                new GroupContacts.MembersAsked(asker.narrow()),
                new GroupContacts.MembersTold(List.of(PEER, SELF)));
    }

    /** Each line has the serializer's identifier, the manifest and the bytes. A message that has gained an optional field since also has its current bytes. */
    @Test
    void mailIsWrittenAndReadAsPekkosJacksonSerializerWroteIt() throws IOException {
        List<String> lines =
                Files.readAllLines(Repository.ROOT.resolve("overlay/src/test/resources/control-messages.txt"));
        assertThat(lines).isNotEmpty().allSatisfy(line -> {
            String[] fields = line.split(" ", -1);
            byte[] bytes = HexFormat.of().parseHex(fields[2]);
            Object read = serialization()
                    .deserialize(bytes, Integer.parseInt(fields[0]), fields[1])
                    .get();
            Serializer serializer = serialization().findSerializerFor(read);

            assertThat(mail()).contains(read);
            assertThat(serializer.identifier()).hasToString(fields[0]);
            assertThat(Serializers.manifestFor(serializer, read)).isEqualTo(fields[1]);
            assertThat(HexFormat.of().formatHex(written(read))).isEqualTo(fields[fields.length - 1]);
        });
    }

    /** Artery drops what cannot be read; an error that is no exception would end the ActorSystem. */
    @Test
    void damagedMailIsReadOrRefused() {
        List<Object> mail = mail();
        int[] refused = new int[mail.size()];
        Damage.to(mail.stream().map(ControlMessagesTest::written).toList(), (kind, bytes) -> {
            Serializer serializer = serialization().findSerializerFor(mail.get(kind));
            Try<Object> read = serialization()
                    .deserialize(bytes, serializer.identifier(), Serializers.manifestFor(serializer, mail.get(kind)));
            if (read.isFailure()) {
                refused[kind]++;
                assertThat(read.failed().get()).isInstanceOf(IOException.class);
            } else {
                requireWritable(read.get());
            }
        });
        assertThat(refused).doesNotContain(0);
    }

    /** Whoever reads a greeting writes to the address in it. */
    private static void requireWritable(Object mail) {
        if (mail instanceof Membership.Hailed hailed) {
            assertThat(AddressFromURIString.parse("pekko://banyan@" + hailed.address())
                            .port()
                            .isDefined())
                    .isTrue();
        } else if (mail instanceof Membership.HailAnswered answered) {
            assertThat(AddressFromURIString.parse("pekko://banyan@" + answered.address())
                            .port()
                            .isDefined())
                    .isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "host",
                ":7350",
                "host:0",
                "host:65536",
                "a b:7350",
                "host:7350/user",
                "x@host:7350",
                "a\nb:7350"
            })
    void aGreetingFromWhatIsNoAddressIsRefused(String address) {
        ClusterSize size = new ClusterSize(0, "10.0.0.7:7350");
        assertThatThrownBy(() -> new Membership.HailAnswered(address, size, Optional.empty(), Optional.empty()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("must be host:port, was '" + address.replace('\n', '?') + "'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.7:7350", "node-1.example.org:1", "Lima:65535", "[::1]:7350"})
    void aGreetingFromAnAddressIsTaken(String address) {
        ClusterSize size = new ClusterSize(0, address);
        assertThat(new Membership.HailAnswered(address, size, Optional.empty(), Optional.empty()).address())
                .isEqualTo(address);
    }

    /** As nodes of protocol 3 write it; those of later versions add fields. */
    @Test
    void theFirstWordsOfAnOlderNodeAreRead() throws Exception {
        ObjectNode hail = new CBORMapper().createObjectNode();
        hail.put("address", "10.0.0.7:7350")
                .putObject("cluster")
                .put("members", 3)
                .put("lowestAddress", "10.0.0.7:7350");
        byte[] bytes = new CBORMapper().writeValueAsBytes(hail);
        Object read = serialization()
                .deserialize(bytes, 33, "dev.banyan.overlay.membership.Membership$HailAnswered")
                .get();
        assertThat(read)
                .isEqualTo(new Membership.HailAnswered(
                        "10.0.0.7:7350", new ClusterSize(3, "10.0.0.7:7350"), Optional.empty(), Optional.empty()));
        assertThat(serialization().findSerializerFor(read).identifier()).isEqualTo(33);
    }
}
