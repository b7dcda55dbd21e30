package dev.banyan.overlay.engine.state;

import static dev.banyan.overlay.Patience.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Await;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.QueryResult;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.engine.state.core.StateMessage.Answer;
import dev.banyan.overlay.engine.state.core.StateMessage.Asked;
import dev.banyan.overlay.engine.state.core.Value;
import dev.banyan.overlay.net.security.MessageSignatures.Kind;
import dev.banyan.overlay.node.StolenNode;
import dev.banyan.overlay.node.member.MemberQueries;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** "a" asks "b" through a stolen node. */
class SignedResponsesTest {
    private static final String TOPIC = "echo";
    private static final byte[] LIE = "lie".getBytes(UTF_8);

    @TempDir
    private Path directory;

    private StolenNode rig;
    private Tampering thief;

    private void start(StolenNode.Place place) throws Exception {
        rig = new StolenNode(directory, place, List.of("a", "b"), (name, settings) -> settings);
        thief = new Tampering(rig);
        questions("b").answer(query -> {
            if (query.equals("fail")) {
                throw new OverlayException("it has failed");
            }
            return query;
        });
        await().until(() -> rig.at("a").members().size() == 3);
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void aTamperedResponseIsCountedAndDoesNotDisplaceTheRealOne(StolenNode.Place place) throws Exception {
        start(place);
        Map<String, BiFunction<Asked, Answer, Answer>> attacks = signedAttacks();
        attacks.put("stripped", (query, real) -> Tampering.unsigned("b", LIE));
        attacks.put("no responder", (query, real) -> new Answer("b", Optional.empty(), Optional.empty()));
        attacks.put("failure", (query, real) -> new Answer("b", Optional.empty(), Optional.of("lie")));

        attacks.forEach(this::assertRejected);
    }

    @Test
    void failuresAndMissingRespondersAreSignedToo() throws Exception {
        start(StolenNode.Place.ROOT);

        QueryResult<String> result = ask("fail");

        assertThat(result.failures()).containsExactly(entry("b", "it has failed"));
        assertThat(result.answers().without()).containsExactly("a", "b", StolenNode.THIEF);
        assertThat(rejections()).isZero();
    }

    @Test
    void aMemberWhoseResponseWasReplacedIsAskedAgain() throws Exception {
        start(StolenNode.Place.ROOT);
        AtomicBoolean replaced = new AtomicBoolean();
        thief.responses(
                TOPIC, "b", (query, real) -> List.of(replaced.getAndSet(true) ? real : Tampering.altered(real, LIE)));

        assertThat(ask("truth", "b").answers().byMember()).containsExactly(entry("b", "truth"));
        assertThat(rejections()).isOne();
    }

    @Test
    void aRelayRespondsOnlyWhenAskedOnlyOnceAndNeverForTheAsker() throws Exception {
        start(StolenNode.Place.RELAY);
        thief.responses(
                TOPIC,
                "b",
                (query, real) -> List.of(
                        thief.forged(query, "thief", LIE),
                        thief.forged(query, "THIEF", LIE),
                        thief.forged(query, "a", LIE),
                        real));

        assertThat(ask("truth", "b").answers().byMember()).containsOnlyKeys("b");
        assertThat(ask("truth").answers().byMember()).doesNotContainKeys("a", "THIEF");
    }

    @Test
    @Tag("long")
    void theResponseToAnAlteredQueryOrOfARevokedMemberIsSilence() throws Exception {
        start(StolenNode.Place.RELAY);
        thief.queries(query ->
                new Asked(query.id(), query.wave(), query.topic(), new Value(LIE), query.atMostMillis(), query.to()));
        assertSilence();

        rig.behave();
        rig.revoke("b", "a");
        assertSilence();
    }

    @Test
    void anAskerOfAnEarlierReleaseReceivesThePlainValue() throws Exception {
        start(StolenNode.Place.RELAY);
        MemberQueries.of(rig.at("a")).leaveUnsigned(TOPIC);

        assertThat(ask("truth", "b").answers().byMember()).containsExactly(entry("b", "truth"));
    }

    private Map<String, BiFunction<Asked, Answer, Answer>> signedAttacks() {
        AtomicReference<Answer> earlier = new AtomicReference<>();
        thief.responses(TOPIC, "b", (query, real) -> {
            earlier.set(real);
            return List.of(real);
        });
        ask("truth", "b");
        Map<String, BiFunction<Asked, Answer, Answer>> attacks = new LinkedHashMap<>();
        attacks.put("forged", (query, real) -> thief.forged(query, "b", LIE));
        attacks.put("altered", (query, real) -> Tampering.altered(real, LIE));
        attacks.put("turned into none", (query, real) -> Tampering.altered(real, Outcome.NONE));
        attacks.put("turned into a failure", (query, real) -> Tampering.altered(real, Outcome.failure("truth")));
        attacks.put("replayed", (query, real) -> earlier.get());
        attacks.put(
                "truncated",
                (query, real) -> Tampering.unsigned(
                        "b", Arrays.copyOf(real.value().orElseThrow().bytes(), 100)));
        return attacks;
    }

    private void assertRejected(String name, BiFunction<Asked, Answer, Answer> attack) {
        long before = rejections();
        thief.responses(TOPIC, "b", (query, real) -> List.of(attack.apply(query, real), real));

        assertThat(ask("truth", "b").answers().byMember()).as(name).containsExactly(entry("b", "truth"));
        assertThat(rejections()).as(name).isEqualTo(before + 1);
    }

    private void assertSilence() {
        long before = rejections();
        await().until(() -> {
            QueryResult<String> result =
                    Await.result(questions("a").query("truth", Duration.ofMillis(200), List.of("b")), SOON);
            assertThat(result.answers().silent()).containsExactly("b");
            return rejections() > before;
        });
    }

    private QueryResult<String> ask(String query, String... to) {
        return Await.result(questions("a").query(query, SOON, List.of(to)), SOON);
    }

    private Questions<String, String> questions(String node) {
        return rig.at(node).questions(TOPIC, TopicCodec.text(), TopicCodec.text());
    }

    private long rejections() {
        return rig.signatures("a").rejections(Kind.RESPONSE);
    }
}
