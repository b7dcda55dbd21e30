package dev.banyan.dist.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.banyan.overlay.security.TestAuthority;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Queries in a chain of three nodes with certificates. The one in the middle, n2, runs 0.2.0, which neither signs nor verifies. */
@Tag("long")
@EnabledIfSystemProperty(
        named = "banyan.former",
        matches = ".+",
        disabledReason = "needs the builds of .ci/former-build")
class MixedSignedQueriesTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    static Path directory;

    private static ProcessFleet fleet;

    @BeforeAll
    static void startNodes() throws Exception {
        fleet = ProcessFleet.withEdges(directory, 3, "link.threads = 1, tree.fan-out = 1, deploy.from = [n1, n2]");
        fleet.node("n2").install(Release.V0_2_0.classPath());
        TestAuthority authority = new TestAuthority(directory, "ca");
        int count = 0;
        for (NodeProcess node : fleet.all()) {
            for (Map.Entry<String, Object> file : authority.issue(node.name).entrySet()) {
                node.configure("security.%s = \"%s\"".formatted(file.getKey(), file.getValue()));
            }
            node.start().awaitTreeOf(++count);
        }
        for (NodeProcess node : fleet.all()) {
            await().until(() ->
                    node.get("/v1/members").findValuesAsText("version").size() == 3);
        }
        assertThat(fleet.node("n1").get("/v1/tree").path("nodes"))
                .anyMatch(node -> node.path("name").asText().equals("n3")
                        && node.path("parent").asText().equals("n2"));
    }

    @AfterAll
    static void stopNodes() {
        fleet.close();
    }

    @Test
    void everyNodeReceivesThePlainResponseOfEveryOther() throws Exception {
        for (NodeProcess node : fleet.all()) {
            respond(node, "open");
        }
        for (NodeProcess node : fleet.all()) {
            assertThat(ask(node, "open").path("answers")).hasToString("{\"n1\":\"n1\",\"n2\":\"n2\",\"n3\":\"n3\"}");
        }
    }

    @Test
    void theSignaturesOfAskerAndResponderPassThroughTheOldRelay() throws Exception {
        respond(fleet.node("n3"), "restricted?from=n1,n2");

        assertThat(ask(fleet.node("n1"), "restricted").path("answers")).hasToString("{\"n3\":\"n3\"}");
        assertThat(ask(fleet.node("n2"), "restricted").at("/failures/n3").asText())
                .contains("upgrade the asking node");
        assertThat(ask(fleet.node("n3"), "restricted").at("/failures/n3").asText())
                .contains("n3 is not a permitted asker");
    }

    @Test
    void theOldNodeRefusesAListOfAskers() {
        assertThat(fleet.node("n2").get("/v1/questions/refused?from=n1").toString())
                .contains("parameter")
                .contains("from");
    }

    @Test
    void bothBuildsDriveARolloutOnTheOthersReports() throws IOException {
        for (NodeProcess driver : fleet.without(fleet.node("n3"))) {
            Path file = Files.writeString(directory.resolve("by-" + driver.name), driver.name);
            assertThat(driver.post(
                                    "/v1/deploy",
                                    "{\"file\": \"%s\", \"name\": \"%s\"}".formatted(file, file.getFileName()))
                            .statusCode())
                    .isEqualTo(202);

            JsonNode report = await().until(
                            () -> driver.get("/v1/deployments/" + file.getFileName()),
                            status -> status.path("finished").asBoolean());
            assertThat(report.path("succeeded").asBoolean())
                    .as(report.toString())
                    .isTrue();
            assertThat(fleet.node("n3").received("by-" + driver.name)).hasContent(driver.name);
        }
    }

    private static JsonNode ask(NodeProcess node, String topic) throws IOException {
        return JSON.readTree(node.post("/v1/questions/" + topic, "{\"question\": \"?\", \"withinMillis\": 30000}")
                .body());
    }

    /** Responds with the node's name until the node stops. */
    private static void respond(NodeProcess node, String topic) throws Exception {
        Stream<String> queries = node.lines("/v1/questions/" + topic);
        var unused = CompletableFuture.runAsync(
                () -> queries.filter(line -> !line.isBlank()).forEach(line -> {
                    try {
                        String id = JSON.readTree(line).path("id").asText();
                        node.post("/v1/answers", "{\"id\": \"%s\", \"answer\": \"%s\"}".formatted(id, node.name));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }),
                task -> new Thread(task, "responder").start());
    }
}
