package dev.banyan.server.identity.issuer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.group.enrol.Declaration;
import dev.banyan.overlay.net.security.Revocation;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JoinRulesTest {
    private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");
    private static final long EARLIER = NOW.minusSeconds(3600).toEpochMilli();

    private Optional<EnrolledNode> enrolled = Optional.empty();
    private List<Revocation> revocations = List.of();
    private Optional<String> reservedBy = Optional.empty();
    private boolean isMember;

    private static TokenEntry token(boolean core, boolean replace, String... names) {
        return new TokenEntry(
                "t", "", NOW.toEpochMilli(), 0, new TokenEntry.Terms(5, core, List.of(names), replace, List.of()));
    }

    private void enrol(boolean edge, boolean byName) {
        enrolled = Optional.of(new EnrolledNode(
                "web-1",
                "old key",
                edge,
                EARLIER,
                "t",
                byName,
                new Declaration("", List.of()),
                new EnrolledNode.First("old key", EARLIER)));
    }

    private JoinRules.Decision decide(TokenEntry token, int used, String key) {
        return JoinRules.decide(
                token,
                used,
                new JoinRules.NameState("Web-1", enrolled, revocations, isMember, false, reservedBy),
                key,
                NOW);
    }

    private String refusal(TokenEntry token) {
        return ((JoinRules.Refuse) decide(token, 0, "new key")).response().text();
    }

    @Test
    void aRetryWithTheSameKeyCostsNoUse() {
        enrol(true, false);

        assertThat(decide(token(false, false), 5, "old key")).isEqualTo(new JoinRules.Grant(false, false));
    }

    @Test
    void patternsRestrictNamesWithoutRegardToCase() {
        assertThat(decide(token(false, false, "WEB-*"), 0, "new key")).isEqualTo(new JoinRules.Grant(true, false));
        assertThat(refusal(token(false, false, "db-*", "web.1"))).contains("allows only the names");
    }

    @Test
    void onlyAReplacingTokenTakesTheNameOfAnEnrolledNodeOrMember() {
        isMember = true;
        assertThat(refusal(token(false, false, "web-1"))).contains("belongs to another machine");
        isMember = false;
        enrol(true, false);
        assertThat(refusal(token(false, false))).contains("belongs to another machine");
        assertThat(decide(token(false, true), 0, "new key")).isEqualTo(new JoinRules.Grant(true, true));
    }

    @Test
    void anEdgeTokenForAnyNameDoesNotReplaceACoreNode() {
        enrol(false, false);

        assertThat(refusal(token(false, true))).contains("core node");
        assertThat(decide(token(true, true), 0, "new key")).isEqualTo(new JoinRules.Grant(true, true));
    }

    @Test
    void theNameOfASenderNeedsATokenOfItsOwn() {
        reservedBy = Optional.of("db-1");
        assertThat(refusal(token(true, true, "web-*"))).contains("has permissions on db-1");
        assertThat(decide(token(false, false, "web-1"), 0, "new key")).isEqualTo(new JoinRules.Grant(true, false));
        reservedBy = Optional.empty();
        enrol(true, true);
        assertThat(refusal(token(true, true))).contains("a token of its own");
    }

    @Test
    void aRevokedNameReturnsOnlyWithALaterTokenMadeForIt() {
        enrol(true, false);
        Instant revoked = NOW.minusSeconds(60);
        revocations = List.of(new Revocation("web-1", revoked, revoked, List.of(), List.of(), false));
        TokenEntry stolen =
                new TokenEntry("t", "", EARLIER, 0, new TokenEntry.Terms(0, false, List.of("web-1"), true, List.of()));

        assertThat(refusal(token(false, true))).contains("has been revoked");
        assertThat(refusal(stolen)).contains("has been revoked");
        assertThat(decide(stolen, 1, "old key")).isInstanceOf(JoinRules.Refuse.class);
        assertThat(decide(token(false, false, "web-1"), 0, "new key")).isEqualTo(new JoinRules.Grant(true, false));
    }

    @Test
    void aStolenTokenDoesNotReplaceTheSuccessorOfARevokedMachine() {
        Instant revoked = NOW.minusSeconds(7200);
        revocations = List.of(new Revocation("web-1", revoked, revoked, List.of(), List.of(), false));
        enrol(true, true);

        assertThat(refusal(new TokenEntry(
                        "t", "", 1, 0, new TokenEntry.Terms(0, false, List.of("web-1"), true, List.of()))))
                .contains("has been revoked");
        assertThat(decide(token(false, true, "web-1"), 0, "new key")).isEqualTo(new JoinRules.Grant(true, true));
    }
}
