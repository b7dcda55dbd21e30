package dev.banyan.bench.live.repair;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.banyan.bench.options.Parsed;
import java.util.List;
import org.junit.jupiter.api.Test;

class RepairComparisonTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    private static RepairReport stalling(double millis) {
        return RepairReport.of(
                Parsed.options(RepairOptions.class, "--runs 1 --nodes 4 --fan-out 1 --size 16 --rate 100 --edges"),
                List.of(new RepairReport.Run("node-1", 1, 100, 0, 0, 0, 5, 0, 0, 0, 1, 2, millis)));
    }

    @Test
    void withoutEdgeNodesItsJsonIsThatOfTheReport() throws Exception {
        RepairReport core = stalling(80);

        assertThat(JSON.writeValueAsString(RepairComparison.of(core, null))).isEqualTo(JSON.writeValueAsString(core));
    }

    @Test
    void dividesTheStallOfEdgeNodesByThatOfCoreNodes() {
        JsonNode json = JSON.valueToTree(RepairComparison.of(stalling(80), stalling(60)));

        assertThat(json.at("/longestStallMillis/median").asDouble()).isEqualTo(80);
        assertThat(json.at("/edge/longestStallMillis/median").asDouble()).isEqualTo(60);
        assertThat(json.path("edgeToCore").asDouble()).isEqualTo(0.75);
        assertThat(RepairComparison.of(stalling(0), stalling(60)).edgeToCore()).isNull();
    }
}
