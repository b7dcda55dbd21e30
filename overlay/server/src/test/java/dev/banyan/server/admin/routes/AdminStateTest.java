package dev.banyan.server.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.state.core.Entry;
import dev.banyan.overlay.engine.state.core.Value;
import java.net.http.HttpResponse;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class AdminStateTest {
    private static AdminNode node;

    @BeforeAll
    static void start() throws Exception {
        node = new AdminNode();
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
    }

    @Test
    void whatIsWrittenIsReadUntilItIsRemoved() throws Exception {
        assertThat(node.post("/v1/state/my%2Fload", "{\"value\": \"a\u00e9\"}").body())
                .isEqualTo("{}");
        assertThat(node.get("/v1/state").body()).contains("my/load");
        assertThat(node.get("/v1/state/my%2Fload").body())
                .contains(
                        "\"member\":\"a\",\"value\":\"a\u00e9\",",
                        "\"written\":\"2023-11-14T22:13:20.123Z\",\"alive\":true");
        assertThat(node.post("/v1/state/my%2Fload/remove", "").statusCode()).isEqualTo(200);
        assertThat(node.get("/v1/state/my%2Fload").body()).isEqualTo("{\"values\":[]}");
    }

    @Test
    void aValueThatIsNoTextIsInBase64() throws Exception {
        Entry entry = new Entry("b", "raw", 1, 1, 0, Optional.of(new Value(new byte[] {(byte) 0xff})));
        node.backend.tables.changed(entry, false);
        assertThat(node.get("/v1/state/raw").body()).contains("\"base64\":\"/w==\"", "\"alive\":false");
    }

    @Test
    void whatIsWrongIsNamed() throws Exception {
        HttpResponse<String> longer = node.post("/v1/state/load", "{\"value\": \"" + "x".repeat(101) + "\"}");
        assertThat(longer.statusCode()).isEqualTo(409);
        assertThat(longer.body()).contains("101 bytes", "banyan.state.value-limit");
        assertThat(node.post("/v1/state/load", "{\"vale\": \"1\"}").body()).contains("unknown field", "vale");
        assertThat(node.get("/v1/state/banyan.labels").body()).contains("starts with the reserved prefix banyan.");
    }

    @Test
    void membersHaveTheirLabelsAndRoundTrips() throws Exception {
        assertThat(node.get("/v1/members").body())
                .contains(
                        "\"name\":\"a\",\"address\":\"10.0.0.7:7350\"",
                        "\"labels\":{\"role\":\"web\"}",
                        "\"role\":\"edge\"",
                        "\"rttMillis\":12.0,\"rttEstimated\":true");
    }
}
