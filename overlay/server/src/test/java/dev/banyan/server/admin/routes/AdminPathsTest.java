package dev.banyan.server.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.banyan.server.admin.json.Health;
import dev.banyan.server.admin.json.LimitsReport;
import dev.banyan.server.admin.json.TopicReport;
import dev.banyan.server.admin.json.WhyReport;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class AdminPathsTest {
    private static AdminNode node;

    @BeforeAll
    static void start() throws Exception {
        node = new AdminNode();
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
    }

    @BeforeEach
    void forget() {
        node.backend.calls.clear();
        node.backend.health = new Health(true, List.of());
    }

    @Test
    void tellsItsHealthToAnybody() throws Exception {
        HttpResponse<String> answer = node.send(node.request("/health"));
        assertThat(answer.statusCode()).isEqualTo(200);
        assertThat(answer.body()).isEqualTo("{\"ok\":true,\"problems\":[]}");
    }

    @Test
    void answersWith503WhenItIsNotHealthy() throws Exception {
        node.backend.health = new Health(false, List.of("it has no parent"));
        HttpResponse<String> answer = node.send(node.request("/health"));
        assertThat(answer.statusCode()).isEqualTo(503);
        assertThat(answer.body()).isEqualTo("{\"ok\":false,\"problems\":[\"it has no parent\"]}");
    }

    @Test
    void isLiveWhileItIsNotHealthy() throws Exception {
        node.backend.health = new Health(false, List.of("it has no parent"));
        assertThat(node.send(node.request("/live")).statusCode()).isEqualTo(200);
    }

    @Test
    void tellsItsStatus() throws Exception {
        assertReport(node.get("/v1/status"), FakeBackend.STATUS);
        assertThat(node.backend.calls).containsExactly("status");
    }

    @Test
    void tellsMetricsToPrometheus() throws Exception {
        HttpResponse<String> answer = node.get("/metrics");
        assertThat(answer.statusCode()).isEqualTo(200);
        assertThat(answer.headers().firstValue("content-type"))
                .hasValueSatisfying(type -> assertThat(type).startsWith("text/plain; version=0.0.4"));
        assertThat(answer.body().lines())
                .contains(
                        "banyan_node_info{cluster=\"banyan\",group=\"main\",name=\"node-1\"} 1",
                        "banyan_uptime_seconds 12.5",
                        "banyan_cluster_members{status=\"Up\"} 1.0",
                        "banyan_group_members{role=\"edge\"} 3.0",
                        "banyan_tree_attached 1.0",
                        "banyan_tree_subtree_members 3.0",
                        "# TYPE banyan_link_sent_bytes_total counter",
                        "banyan_link_sent_bytes_total{kind=\"bulk\"} 20.0",
                        "banyan_limit_bits_per_second{of=\"up\"} 0.0",
                        "banyan_stream_memory_bytes 65536.0",
                        "banyan_demotions_total 3.0",
                        "banyan_slow_receivers_total{policy=\"DEMOTE\",receiver=\"node-3\",topic=\"prices\"} 3.0",
                        "banyan_transfers_running 1.0",
                        "banyan_transfers_kept 2.0",
                        "banyan_transfers_ended_total{outcome=\"complete\",role=\"source\"} 4.0",
                        "banyan_transfers_ended_total{outcome=\"failed\",role=\"receiver\"} 1.0",
                        "banyan_transfer_idle_seconds 1.5",
                        "banyan_disk_free_bytes{directory=\"/srv/received\",use=\"received\"} 70.0",
                        "banyan_certificate_end_timestamp_seconds{of=\"node\"} 1.8E9",
                        "# TYPE jvm_memory_used_bytes gauge",
                        "# TYPE process_start_time_seconds gauge")
                .anyMatch(line -> line.matches("banyan_build_info\\{version=\"[0-9]+\\.[0-9].*\"} 1"))
                .anyMatch(line -> line.matches("jvm_threads_current [0-9.]+"))
                .anyMatch(line -> line.startsWith("jvm_gc_collection_seconds_count{gc="));
        assertThat(node.send(node.request("/metrics")).statusCode())
                .as("without the token")
                .isEqualTo(401);
    }

    @Test
    void tellsTheTree() throws Exception {
        assertReport(node.get("/v1/tree"), FakeBackend.TREE);
        assertThat(node.backend.calls).containsExactly("tree");
    }

    @Test
    void tellsWhyAMemberHasItsPlace() throws Exception {
        assertReport(node.get("/v1/members/node-4/why"), new WhyReport("node-4", FakeBackend.ENTRY, new TreeMap<>()));
        HttpResponse<String> unknown = node.get("/v1/members/no%20one/why");
        assertThat(unknown.statusCode()).isEqualTo(404);
        assertThat(unknown.body()).contains("unknown member 'no one'", "banyan member list");
    }

    @Test
    void listsTopics() throws Exception {
        assertReport(node.get("/v1/topics"), Map.of("topics", List.of(new TopicReport("news", 1, 3, 12, 400, true))));
    }

    @Test
    void listsTransfers() throws Exception {
        assertReport(node.get("/v1/transfers"), Map.of("transfers", List.of(FakeBackend.TRANSFER)));
        assertThat(node.backend.calls).containsExactly("transfers");
    }

    @Test
    void tellsHowFarATransferIs() throws Exception {
        assertReport(node.get("/v1/transfers/" + FakeBackend.ID), FakeBackend.SENT);
        assertThat(node.backend.calls).containsExactly("sent " + FakeBackend.ID);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"wait=1 | 1", "respond-async, Wait = 2 | 2", "wait=86400 | 5", "wait=soon | 0", "nowait=3 | 0"})
    void waitsForTheEndOfATransferAsLongAsTheClientPrefers(String preferences, int seconds) throws Exception {
        assertReport(
                node.sendAsKnown(node.request("/v1/transfers/" + FakeBackend.ID).header("Prefer", preferences)),
                FakeBackend.SENT);
        assertThat(node.backend.calls)
                .filteredOn(call -> call.startsWith("wait"))
                .isEqualTo(seconds == 0 ? List.of() : List.of("wait " + seconds));
    }

    @Test
    void tellsWhatEachMemberMakesOfATransfer() throws Exception {
        assertReport(node.get("/v1/transfers/" + FakeBackend.ID + "/members"), FakeBackend.MEMBERS);
        HttpResponse<String> unknown = node.get("/v1/transfers/node-1/17/9/members");
        assertThat(unknown.statusCode()).isEqualTo(404);
        assertThat(unknown.body()).contains("unknown transfer node-1/17/9", "GET /v1/transfers");
        assertThat(node.backend.calls).containsExactly("members " + FakeBackend.ID, "members node-1/17/9");
    }

    @Test
    void tells100EntriesOfTheJournalUnlessAskedForMoreOrLess() throws Exception {
        assertReport(node.get("/v1/journal"), Map.of("entries", List.of(FakeBackend.ENTRY)));
        node.get("/v1/journal?limit=1");
        node.get("/v1/journal?limit=1000");
        assertThat(node.backend.calls).containsExactly("journal 100", "journal 1", "journal 1000");
    }

    @Test
    void sendsAFile() throws Exception {
        HttpResponse<String> answer = node.post("/v1/send", "{\"file\": \"/srv/some dir/\u00e4.tar\"}");
        assertThat(answer.statusCode()).isEqualTo(202);
        assertThat(AdminNode.json(answer.body())).isEqualTo(tree(FakeBackend.SENT));
        assertThat(node.backend.calls).containsExactly("send /srv/some dir/\u00e4.tar");
    }

    @Test
    void sendsAFileWithALimit() throws Exception {
        HttpResponse<String> answer = node.post("/v1/send", "{\"file\": \"/srv/a.tar\", \"limit\": \"1.5mbit\"}");
        assertThat(answer.statusCode()).isEqualTo(202);
        assertThat(node.backend.calls).containsExactly("send /srv/a.tar at 1500000");
    }

    @Test
    void limitsAndCancelsATransfer() throws Exception {
        String path = "/v1/transfers/" + FakeBackend.ID;
        assertReport(node.post(path + "/limit", "{\"limit\": \"40mbit\"}"), FakeBackend.SENT);
        assertReport(node.post(path + "/limit", "{\"limit\": \"0\"}"), FakeBackend.SENT);
        assertReport(node.post(path + "/cancel", ""), FakeBackend.SENT);
        assertThat(node.backend.calls)
                .containsExactly(
                        "limit " + FakeBackend.ID + " to 40000000",
                        "limit " + FakeBackend.ID + " to 0",
                        "cancel " + FakeBackend.ID);
    }

    @Test
    void changesThoseLimitsOfTheNodeThatAreNamed() throws Exception {
        assertReport(node.get("/v1/limits"), new LimitsReport(1, 2, 3, 0L));
        assertReport(node.post("/v1/limits", "{\"up\": \"40mbit\"}"), new LimitsReport(40_000_000, 2, 3, 0L));
        assertReport(
                node.post("/v1/limits", "{\"down\": \"0\", \"source\": \"1.5gbit\", \"crossSite\": \"5mbit\"}"),
                new LimitsReport(40_000_000, 0, 1_500_000_000, 5_000_000L));
        assertReport(node.get("/v1/limits"), new LimitsReport(40_000_000, 0, 1_500_000_000, 5_000_000L));
    }

    @Test
    void readsItsConfigurationAgain() throws Exception {
        assertReport(node.post("/v1/reload", ""), FakeBackend.RELOADED);
        assertThat(node.backend.calls).containsExactly("reload");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{}"})
    void leaves(String body) throws Exception {
        HttpResponse<String> answer = node.post("/v1/leave", body);
        assertThat(answer.statusCode()).isEqualTo(202);
        assertThat(answer.body()).isEqualTo("{}");
        assertThat(node.backend.calls).containsExactly("leave");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/health", "/metrics", "/v1/status", "/v1/transfers", "/v1/topics/news/messages"})
    void answersHeadAsItWouldGetWithoutTheBody(String path) throws Exception {
        HttpResponse<String> answer =
                node.sendAsKnown(node.request(path).method("HEAD", HttpRequest.BodyPublishers.noBody()));
        assertThat(answer.statusCode()).isEqualTo(200);
        assertThat(answer.body()).isEmpty();
    }

    @Test
    void answersOneRequestAfterTheOtherOnAConnection() throws Exception {
        String both = node.raw(
                "GET /v1/status HTTP/1.1",
                "Host: 127.0.0.1",
                node.bearer(),
                "",
                "GET /v1/tree HTTP/1.1",
                "Host: 127.0.0.1",
                node.bearer(),
                "Connection: close");
        assertThat(both.split("HTTP/1.1 200 OK", -1)).hasSize(3);
        assertThat(node.backend.calls).containsExactly("status", "tree");
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "127.0.0.1:9999", "localhost", "LOCALHOST:80", "[::1]:7371", "127.8.8.8"})
    void isAddressedByLoopbackAndItsOwnAddress(String host) throws Exception {
        assertThat(node.raw("GET /health HTTP/1.1", "Host: " + host, "Connection: close"))
                .startsWith("HTTP/1.1 200 ");
    }

    @Test
    void letsNobodyKeepOrReadItsAnswersAcrossSites() throws Exception {
        HttpResponse<String> answer =
                node.sendAsKnown(node.request("/v1/status").header("Origin", "http://127.0.0.1"));
        assertThat(answer.headers().firstValue("Cache-Control")).contains("no-store");
        assertThat(answer.headers().firstValue("Content-Type")).contains("application/json");
        assertThat(answer.headers().map().keySet()).noneMatch(name -> name.startsWith("access-control"));
        assertThat(answer.headers().firstValue("Server")).isEmpty();
        HttpResponse<String> preflight = node.send(node.request("/v1/send")
                .method("OPTIONS", HttpRequest.BodyPublishers.noBody())
                .header("Origin", "http://127.0.0.1")
                .header("Access-Control-Request-Method", "POST"));
        assertThat(preflight.statusCode()).isEqualTo(401);
        assertThat(preflight.headers().map().keySet()).noneMatch(name -> name.startsWith("access-control"));
    }

    private static void assertReport(HttpResponse<String> answer, Object report) {
        assertThat(answer.statusCode()).isEqualTo(200);
        assertThat(AdminNode.json(answer.body())).isEqualTo(tree(report));
    }

    private static JsonNode tree(Object report) {
        return AdminNode.json(new ObjectMapper().valueToTree(report).toString());
    }
}
