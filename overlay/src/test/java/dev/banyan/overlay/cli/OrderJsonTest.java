package dev.banyan.overlay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OrderJsonTest {
    @Test
    void writesWhatTheMapperWrites() {
        Map<String, Object> order = new LinkedHashMap<>();
        order.put("path", "a \"b\"\n\\ \u00e4 \ud83c\udf33");
        order.put("headers", Map.of("X-\"", "1"));
        order.put("to", List.of("a", "role=web"));
        order.put("exclude", List.of());
        order.put("members", 5);
        order.put("position", Long.MAX_VALUE);
        order.put("onlyFromGroup", true);
        assertThat(OrderJson.line(order)).isEqualTo(Json.line(order));
    }
}
