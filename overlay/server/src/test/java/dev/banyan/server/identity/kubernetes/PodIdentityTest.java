package dev.banyan.server.identity.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

class PodIdentityTest {
    private static final String POD = "\"namespace\": \"ns\", \"pod\": {\"name\": \"edge-a\"}";
    private static final String CURRENT =
            token("system:serviceaccount:ns:edge", POD + ", \"node\": {\"name\": \"m1\"}");

    private record Api(boolean accepts) implements KubernetesApi {
        @Override
        public ObjectNode get(String path) throws IOException {
            if (!accepts) {
                throw new UnauthorizedException("401");
            }
            ObjectNode object = JsonNodeFactory.instance.objectNode();
            if (path.equals("/api/v1/namespaces/ns/pods/edge-a")) {
                object.putObject("spec").put("nodeName", "m2");
            }
            return object;
        }

        @Override
        public void replace(String path, ObjectNode object) {
            throw new UnsupportedOperationException();
        }
    }

    private static String token(String subject, String bound) {
        String claims = "{\"sub\": \"%s\", \"kubernetes.io\": {%s}}".formatted(subject, bound);
        return "head." + Base64.getUrlEncoder().withoutPadding().encodeToString(claims.getBytes(StandardCharsets.UTF_8))
                + ".signature";
    }

    @Test
    void trustsTheClaimsOnlyIfTheApiServerAcceptsTheToken() throws IOException {
        assertThat(PodIdentity.of(CURRENT, new Api(true))).contains(new PodIdentity("ns:edge", "edge-a", "m1"));
        assertThat(PodIdentity.of(CURRENT, new Api(false))).isEmpty();
    }

    @Test
    void readsTheMachineFromThePodIfTheTokenOmitsIt() throws IOException {
        assertThat(PodIdentity.of(token("system:serviceaccount:ns:edge", POD), new Api(true)))
                .contains(new PodIdentity("ns:edge", "edge-a", "m2"));
    }

    @Test
    void rejectsOtherTokens() throws IOException {
        for (String token : List.of(
                "",
                "a.b.c",
                "{\"x\":\"" + CURRENT + "\"}",
                token("ana", POD),
                token("system:serviceaccount:ns:edge", ""))) {
            assertThat(PodIdentity.of(token, new Api(true))).as(token).isEmpty();
        }
    }
}
