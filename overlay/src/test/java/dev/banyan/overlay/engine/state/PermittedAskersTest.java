package dev.banyan.overlay.engine.state;

import static dev.banyan.overlay.Patience.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Await;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.QueryResult;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.engine.state.core.StateMessage.Asked;
import dev.banyan.overlay.engine.state.core.Value;
import dev.banyan.overlay.net.security.MessageSignatures;
import dev.banyan.overlay.net.security.MessageSignatures.Kind;
import dev.banyan.overlay.net.security.NodeNames;
import dev.banyan.overlay.net.security.TestAuthority;
import dev.banyan.overlay.node.StolenNode;
import dev.banyan.overlay.node.member.MemberQueries;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** "b" and "c" respond only to "ops-1", whose queries pass through a stolen node. */
class PermittedAskersTest {
    private static final String OPS = "ops-1";
    private static final String TOPIC = "restart";
    private static final Value EVIL = new Value("evil".getBytes(UTF_8));

    private final List<String> runs = new CopyOnWriteArrayList<>();

    @TempDir
    private Path directory;

    private StolenNode rig;
    private Tampering thief;

    private void start(StolenNode.Place place) throws Exception {
        rig = new StolenNode(directory, place, List.of(OPS, "b", "c"), (name, settings) -> settings);
        thief = new Tampering(rig);
        respond("b", TOPIC);
        respond("c", TOPIC);
        await().until(() ->
                rig.at(OPS).members().size() == 4 && rig.at("c").members().size() == 4);
    }

    private void respond(String node, String topic) {
        questions(node, topic).answerLater(List.of("ops-*"), query -> {
            runs.add(node + " " + topic + " " + query);
            return CompletableFuture.completedFuture("done");
        });
    }

    @AfterEach
    void stop() {
        if (rig != null) {
            rig.close();
        }
    }

    @Test
    void onlyAListedNodeThatIsNotRevokedMayAsk() throws Exception {
        start(StolenNode.Place.RELAY);
        respond(OPS, TOPIC);

        QueryResult<String> permitted = ask(OPS);
        assertThat(permitted.answers().byMember()).containsOnlyKeys("b", "c", OPS);
        assertThat(permitted.answers().without()).containsExactly(StolenNode.THIEF);
        assertThat(runs).hasSize(3);

        assertThat(ask("c", "b", "c").failures().values())
                .hasSize(2)
                .allMatch(reason -> reason.contains("c is not a permitted asker"));
        rig.revoke(OPS, "b");
        assertThat(ask(OPS, "b").failures().get("b")).contains("revoked");
        MemberQueries.of(rig.at(OPS)).leaveUnsigned(TOPIC);
        assertThat(ask(OPS, "c").failures().get("c")).contains("only signed queries");
        assertThat(runs).hasSize(3);
        assertThat(rejections("b")).isEqualTo(2);
    }

    @Test
    void aSilentMemberDoesNotHoldUpTheOthers() throws Exception {
        start(StolenNode.Place.ROOT);
        thief.responses(TOPIC, "c", (query, real) -> List.of());

        var _ = questions(OPS, TOPIC).query("app", Duration.ofHours(1), List.of());

        await().until(() -> runs.equals(List.of("b restart app")));
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void aRelayCannotForgeAlterRedirectOrReplayAQuery(StolenNode.Place place) throws Exception {
        start(place);
        respond("b", "wipe");

        assertRefused(
                "b",
                query -> new Asked(query.id(), query.topic(), query.question(), query.atMostMillis(), query.to()),
                TOPIC);
        assertRefused("b", query -> like(query, AskerProof.TOPIC, forged(query), query.to()), AskerProof.TOPIC);
        assertNotRun(query -> query.topic().equals(TOPIC) ? like(query, TOPIC, EVIL, query.to()) : query);
        assertNotRun(query -> query.topic().equals(TOPIC) ? like(query, "wipe", query.question(), query.to()) : query);

        thief.queries(query -> like(query, query.topic(), query.question(), List.of()));
        long before = rejections("c");
        assertThat(ask(OPS, "b").answers().byMember()).containsExactly(entry("b", "done"));
        await().until(() -> rejections("c") > before);
        assertThat(runs).containsExactly("b restart app");

        rig.behave();
        rig.node("b").close();
        rig.add("b");
        respond("b", TOPIC);
        List<Asked> proofs = thief.relayed("b", AskerProof.TOPIC);
        List<Asked> queries = thief.relayed("b", TOPIC);
        thief.inject("b", queries.get(queries.size() - 1));
        thief.inject("b", proofs.get(proofs.size() - 1));
        await().until(() -> rejections("b") > 0);
        assertThat(runs).hasSize(1);
    }

    @Test
    @Tag("long")
    void withoutAListTheSameRelayChoosesWhatRuns() throws Exception {
        start(StolenNode.Place.ROOT);
        questions("b", "open").answer(query -> String.valueOf(runs.add(query)));

        thief.inject("b", new Asked(1, "open", EVIL, SOON.toMillis(), List.of()));

        await().until(() -> runs.contains("evil"));
    }

    @Test
    void aChallengeIsValidOnceForOneMemberOneQueryAndALimitedTime() throws Exception {
        TestAuthority authority = new TestAuthority(directory, "ca");
        QuerySignatures ops = signatures(authority, OPS);
        AtomicLong nanos = new AtomicLong();
        PermittedAskers askers = new PermittedAskers(signatures(authority, "b"), nanos::get);
        NodeNames list = new NodeNames(List.of(OPS));
        Asked query = Asked.signed(1, TOPIC, new Value(new byte[0]), 1000, List.of());
        Value challenge = askers.challenge(query, list).content();

        Asked valid = proof(ops, query, "b", challenge);
        for (Asked invalid : List.of(
                proof(ops, query, StolenNode.THIEF, challenge),
                proof(ops, like(query, TOPIC, EVIL, List.of()), "b", challenge),
                proof(ops, like(query, "wipe", query.question(), List.of()), "b", challenge),
                proof(signatures(new TestAuthority(directory, "other"), OPS), query, "b", challenge),
                Asked.signed(3, valid.topic(), valid.question(), 1000, List.of()),
                like(valid, valid.topic(), EVIL, List.of()))) {
            assertThatThrownBy(() -> askers.verifyAndRelease(invalid)).hasMessageContaining("refused");
        }
        assertThat(askers.verifyAndRelease(valid).query()).isEqualTo(query);
        assertThatThrownBy(() -> askers.verifyAndRelease(valid)).hasMessageContaining("has been used");

        Asked late = proof(ops, query, "b", askers.challenge(query, list).content());
        assertThatThrownBy(() -> askers.verifyAndRelease(valid)).hasMessageContaining("has been used");
        nanos.set(PermittedAskers.CHALLENGE_LIFETIME.toNanos() + 1);
        assertThatThrownBy(() -> askers.verifyAndRelease(late)).hasMessageContaining("has expired");
    }

    @Test
    void aListMustBeValidAndNeedsCertificates() {
        Questions<String, String> plain = new QueryService(
                        100, null, new QuerySignatures(MessageSignatures.none(), "", ""))
                .questions(TOPIC, TopicCodec.text(), TopicCodec.text());

        assertThatThrownBy(() -> plain.answer(List.of(OPS), query -> query))
                .isInstanceOf(OverlayException.class)
                .hasMessageContaining("needs certificates");
        assertThatThrownBy(() -> plain.answer(List.of(), query -> query)).hasMessageContaining("is empty");
        assertThatThrownBy(() -> plain.answer(List.of("role=ops"), query -> query))
                .hasMessageContaining("role=ops");
    }

    private static QuerySignatures signatures(TestAuthority authority, String node) throws Exception {
        return new QuerySignatures(
                new MessageSignatures("c", Optional.of(authority.tls(node, "jdk")), Optional.empty()), "g", node);
    }

    private static Asked proof(QuerySignatures asker, Asked query, String member, Value challenge) {
        Value proof = AskerProof.sign(asker, query, 2, List.of(AskerProof.token(member, challenge)))
                .encode();
        return Asked.signed(2, AskerProof.TOPIC, proof, 1000, List.of());
    }

    /** The same proof, with the thief's signature. */
    private Value forged(Asked carrier) {
        AskerProof real = AskerProof.decode(carrier.question());
        Asked query = thief.relayed("b", TOPIC).stream()
                .filter(one -> one.id() == real.queryId())
                .findFirst()
                .orElseThrow();
        return AskerProof.sign(thief.as(OPS), query, carrier.id(), real.tokens())
                .encode();
    }

    private static Asked like(Asked query, String topic, Value content, List<String> to) {
        return new Asked(query.id(), query.wave(), topic, content, query.atMostMillis(), to);
    }

    private void assertRefused(String node, UnaryOperator<Asked> change, String topic) {
        thief.queries(query -> query.topic().equals(topic) ? change.apply(query) : query);
        askUntil(() -> rejections(node));
    }

    /** The asker rejects the challenge, which is for another query. */
    private void assertNotRun(UnaryOperator<Asked> change) {
        thief.queries(change);
        askUntil(() -> rig.signatures(OPS).rejections(Kind.RESPONSE));
    }

    private void askUntil(LongSupplier rejections) {
        long before = rejections.getAsLong();
        await().until(() -> {
            Await.result(questions(OPS, TOPIC).query("app", Duration.ofMillis(300), List.of("b")), SOON);
            return rejections.getAsLong() > before;
        });
        assertThat(runs).isEmpty();
    }

    private QueryResult<String> ask(String asker, String... to) {
        return Await.result(questions(asker, TOPIC).query("app", SOON, List.of(to)), SOON);
    }

    private Questions<String, String> questions(String node, String topic) {
        return rig.at(node).questions(topic, TopicCodec.text(), TopicCodec.text());
    }

    private long rejections(String node) {
        return rig.signatures(node).rejections(Kind.QUERY);
    }
}
