package dev.banyan.server.mirror.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ChallengeTest {
    @Test
    void findsEveryChallengeInAnyFieldAndAnyCase() {
        assertThat(
                        Challenge.parse(
                                List.of(
                                        "Negotiate abc==, Basic realm=\"a \\\"Bearer\\\" b\"",
                                        "BEARER Realm = \"https://auth.test/t?x=1\", service=registry.test:5000,scope=\"repository:a:pull,push\"")))
                .extracting(Challenge::scheme, Challenge::parameters)
                .endsWith(
                        tuple("basic", Map.of("realm", "a \"Bearer\" b")),
                        tuple(
                                "bearer",
                                Map.of(
                                        "realm", "https://auth.test/t?x=1",
                                        "service", "registry.test:5000",
                                        "scope", "repository:a:pull,push")));
    }
}
