package dev.banyan.overlay.node;

import static dev.banyan.overlay.node.StolenNode.THIEF;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.MemberValue;
import dev.banyan.overlay.StateTable;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.engine.state.EntrySeals;
import dev.banyan.overlay.engine.state.StateSchema;
import dev.banyan.overlay.engine.state.core.Entry;
import dev.banyan.overlay.engine.state.core.Presence;
import dev.banyan.overlay.engine.state.core.Seal;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.engine.state.core.Value;
import dev.banyan.overlay.net.security.MessageSignatures.Kind;
import dev.banyan.overlay.net.security.TestAuthority;
import dev.banyan.overlay.node.StolenNode.Place;
import dev.banyan.overlay.node.StolenNode.Sent;
import dev.banyan.tree.actor.CborCodec;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A member with a valid certificate tampers with the state that it relays from "owner" to "reader". */
class SignedStateTest {
    private static final CborCodec<StateMessage> CODEC = StateSchema.codec(64 << 10);
    private static final String LABELS = "banyan.labels";

    @TempDir
    Path directory;

    private StolenNode rig;
    private int marks;

    @AfterEach
    void stop() {
        rig.close();
    }

    private void start(Place place) throws Exception {
        rig = new StolenNode(
                directory,
                place,
                List.of("owner", "reader"),
                (name, settings) -> settings.with("banyan.labels", Map.of("role", name)));
        put("t", "first");
        await().until(() -> read("t").equals("first") && role().equals("owner"));
    }

    private StateTable<String> table(String node, String table) {
        return rig.at(node).state(table, TopicCodec.text());
    }

    private void put(String table, String value) {
        table("owner", table).put(value).toCompletableFuture().join();
    }

    private String read(String table) {
        return table("reader", table).get("owner").map(MemberValue::value).orElse("none");
    }

    private String role() {
        return rig.at("reader").members().stream()
                .filter(member -> member.name().equals("owner"))
                .map(member -> member.labels().getOrDefault("role", "none"))
                .findFirst()
                .orElse("none");
    }

    private long rejections() {
        return rig.signatures("reader").rejections(Kind.STATE);
    }

    private Entry entry(String table, long livesAhead, String value) {
        return new Entry(
                "owner",
                table,
                rig.node("owner").id().incarnation() + livesAhead,
                1,
                0,
                Optional.ofNullable(value).map(text -> new Value(text.getBytes(StandardCharsets.UTF_8))));
    }

    private Entry signedBy(String node, String group, Entry entry) {
        Seal seal = new EntrySeals(group, rig.signatures(node)).sign(List.of(entry));
        return new Entry(
                entry.owner(), entry.table(), entry.life(), entry.number(), 0, entry.value(), Optional.of(seal));
    }

    private void inject(String to, List<Presence> presences, Entry... entries) {
        List<Entry> all = new ArrayList<>(List.of(entries));
        // The thief's later frames omit the owner's certificate, so the link must have carried it last.
        all.add(signedBy("owner", StolenNode.GROUP, entry("unused", -1, null)));
        rig.inject(new Sent(to, StolenNode.STATE, CODEC.encode(new StateMessage.Changes(presences, all, false))));
    }

    /** Returns when the reader has processed all that the thief has sent. */
    private void sync() {
        String mark = "mark-" + ++marks;
        table(THIEF, mark).put("");
        await().until(() -> table("reader", mark).get(THIEF).isPresent());
    }

    /** Without signatures, the thief changes a value, removes another, and changes the labels. */
    private List<String> afterUnsignedForgeries() {
        put("other", "kept");
        await().until(() -> read("other").equals("kept"));
        inject("reader", List.of(), entry("t", 9, "forged"), entry("other", 9, null), entry(LABELS, 9, "role=forged"));
        sync();
        return List.of(read("t"), read("other"), role());
    }

    @ParameterizedTest
    @EnumSource
    void nothingThatTheThiefForgesAltersReplaysOrStripsIsAccepted(Place place) throws Exception {
        start(place);
        assertThat(rejections()).isZero();
        assertThat(afterUnsignedForgeries()).containsExactly("first", "kept", "owner");
        assertThat(rejections()).isEqualTo(3);

        rig.rewrite(frame -> List.of(frame.replace("second", "forged")));
        put("t", "second");
        await().until(() -> rejections() == 4);
        rig.behave();
        assertThat(read("t")).isEqualTo("first");

        put("t", "third");
        await().until(() -> read("t").equals("third"));
        rig.recorded(frame -> frame.to().equals("reader") && (frame.contains("first") || frame.contains("second")))
                .forEach(rig::inject);
        inject(
                "reader",
                List.of(),
                signedBy(THIEF, StolenNode.GROUP, entry("t", 9, "forged")),
                signedBy("owner", "another-group", entry(LABELS, 9, "role=forged")),
                signedBy(THIEF, StolenNode.GROUP, entry("banyan.members", 9, null)));
        sync();
        assertThat(List.of(read("t"), role())).containsExactly("third", "owner");
        assertThat(rejections()).isEqualTo(7);

        long life = rig.node("owner").id().incarnation();
        for (String to : List.of("reader", "owner")) {
            inject(to, List.of(new Presence("owner", Long.MAX_VALUE, 0, true, 0, Long.MAX_VALUE, true)));
        }
        inject("reader", List.of(new Presence("owner", 1000, 0, true, 0, life + 1000, true)));
        await().until(() -> rejections() == 8);
        sync();
        await("the owner has written its values again")
                .until(() -> read("t").equals("third") && role().equals("owner"));
    }

    @Test
    @Tag("long")
    void anOwnerSignsItsValuesAgainWithACertificateOfTheNextCa() throws Exception {
        start(Place.ROOT);
        TestAuthority next = new TestAuthority(directory, "next");
        Path both = Files.writeString(
                directory.resolve("both.pem"),
                Files.readString(rig.authority().trusted()) + Files.readString(next.trusted()));
        List<String> names = List.of("owner", THIEF, "reader");
        for (String name : names) {
            use(name, rig.authority().issue(name), both);
        }
        long version = table("reader", "t").get("owner").orElseThrow().version();
        Map<String, Object> renewed = next.issue("owner");
        use("owner", renewed, both);
        await().until(() -> table("reader", "t").get("owner").orElseThrow().version() > version);
        assertThat(rejections()).isZero();
        assertThat(read("t")).isEqualTo("first");
    }

    private void use(String node, Map<String, Object> files, Path trusted) {
        Map<String, Object> security = new TreeMap<>(files);
        security.put("trusted", trusted.toString());
        rig.node(node).certificateWatch().orElseThrow().load(TestAuthority.section(security));
    }

    @Test
    void aRevokedNodesValuesAreRefusedThroughAMemberThatStillAcceptsThem() throws Exception {
        start(Place.ROOT);
        rig.revoke("owner", "reader");
        await().until(() -> read("t").equals("none"));

        put("t", "second");
        await().until(() -> table(THIEF, "t").get("owner").orElseThrow().value().equals("second"));
        sync();
        assertThat(read("t")).isEqualTo("none");
        assertThat(rejections()).isPositive();
    }
}
