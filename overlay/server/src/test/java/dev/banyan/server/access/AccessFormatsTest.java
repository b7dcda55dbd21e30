package dev.banyan.server.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens recorded files and tokens of format 1. Their secrets belong to no node. */
class AccessFormatsTest {
    private AccessDirectory directory;
    private Authenticator authenticator;

    private static String recorded(String name) throws IOException {
        try (InputStream in = AccessFormatsTest.class.getResourceAsStream("/access-1/" + name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @BeforeEach
    void restore(@TempDir Path state) throws IOException {
        for (String name : List.of("access/grants/ci.json", "access/grants/o.json", "access/audit/actions.jsonl")) {
            Files.createDirectories(state.resolve(name).getParent());
            Files.writeString(state.resolve(name), recorded(name));
        }
        Files.writeString(state.resolve("access/session.key"), "0".repeat(64));
        directory = AccessDirectory.in(state);
        InstantSource clock = InstantSource.fixed(Instant.parse("2027-01-04T06:00:00Z"));
        IssuerKeys noIssuers = new IssuerKeys(
                () -> {
                    throw new AssertionError("no issuer is asked");
                },
                Runnable::run,
                clock);
        authenticator = new Authenticator(directory, noIssuers, clock);
    }

    @Test
    void aTokenOpensItsGrantAlsoWhenQuotedAndWrapped() throws IOException {
        String text = recorded("token").strip();
        AccessToken token = AccessToken.parse("'" + text.substring(0, 60) + "\r\n" + text.substring(60) + "'");

        assertThat(token.encode()).isEqualTo(text);
        assertThat(AccessToken.parse("“" + text + "”")).isEqualTo(token);
        assertThat(token.addresses()).containsExactly("127.0.0.1:23443");
        assertThat(authenticator.authenticate(text).grant().permissions())
                .isEqualTo(
                        new Permissions(List.of("shop*"), List.of("*"), "role=web", List.of(Verb.DEPLOY, Verb.PUSH)));
    }

    @Test
    void aTruncatedTokenIsReportedWithoutItsText() throws IOException {
        String truncated = recorded("token").substring(0, 100);

        assertThatThrownBy(() -> AccessToken.parse(truncated))
                .hasMessage("the access token is truncated or altered; copy all of it again")
                .hasNoCause();
    }

    @Test
    void aSessionOpensItsOidcGrant() throws IOException {
        Caller caller = authenticator.authenticate(recorded("session").strip());

        assertThat(caller.subject()).isEqualTo("o:main");
        assertThat(caller.grant().oidc())
                .isEqualTo(new OidcTrust(
                        "https://token.actions.githubusercontent.com",
                        "banyan",
                        Map.of("repository", List.of("acme/shop"))));
    }

    @Test
    void theAuditLogIsReadable() throws IOException {
        assertThat(new AuditLog(directory).entries())
                .extracting(AuditEntry::action)
                .containsExactly("deploy", "console login");
    }

    @Test
    void onlyAGrantWithARetentionNeedsTheSecondFormat() throws IOException {
        Path file = directory.path().resolve("grants/ci.json");
        directory.put(directory.grant("ci").orElseThrow());
        assertThat(file).hasContent(recorded("access/grants/ci.json"));

        String second = recorded("access/grants/ci.json")
                .replace("\"format\":1", "\"format\":2")
                .replace("]},", "],\"retention\":{\"keep\":5,\"pin\":[\"v*\"]}},");
        Files.writeString(file, second);
        Grant grant = directory.grant("ci").orElseThrow();
        assertThat(grant.permissions().retention()).isEqualTo(new ImageRetention(5, List.of("v*")));
        directory.put(grant);
        assertThat(file).hasContent(second);
    }

    @Test
    void aGrantWithRestrictionsOfALaterFormatAllowsNothing() throws IOException {
        String token = recorded("token");
        Files.writeString(
                directory.path().resolve("grants/ci.json"),
                recorded("access/grants/ci.json").replace("\"format\":1", "\"format\":3"));

        assertThatThrownBy(() -> authenticator.authenticate(token)).hasMessageContaining("later release");
    }
}
