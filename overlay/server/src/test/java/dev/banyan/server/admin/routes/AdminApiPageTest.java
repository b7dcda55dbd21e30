package dev.banyan.server.admin.routes;

import static dev.banyan.server.admin.routes.ApiRoute.LocalRule.ADMIN_TOKEN;
import static dev.banyan.server.admin.routes.ApiRoute.LocalRule.NO_TOKEN;
import static dev.banyan.server.admin.routes.ApiRoute.LocalRule.PROBE;
import static org.apache.pekko.http.javadsl.model.HttpMethods.GET;
import static org.apache.pekko.http.javadsl.model.HttpMethods.POST;
import static org.apache.pekko.http.javadsl.model.HttpMethods.PUT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.Recording;
import dev.banyan.overlay.Repository;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.server.admin.AdminSettings;
import dev.banyan.server.admin.AdminToken;
import dev.banyan.server.admin.TopicToken;
import dev.banyan.server.admin.routes.ApiRoute.LocalRule;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The table of requests in the admin API reference agrees with the {@link RouteTable} and with the responses of the server. */
@Tag("long")
class AdminApiPageTest {
    private static final Pattern ROW =
            Pattern.compile("(?m)^\\| `(GET|POST|PUT) (/[^`]*)` \\| (none|read|topic|admin) \\|");
    private static final String READ_TOKEN = "0123456789abcdef";
    private static final String TOPIC_TOKEN = "fedcba9876543210";
    private static final List<TopicFilter> ALL = List.of(new TopicFilter(">"));
    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    private static AdminNode node;

    /** @param access the least token that the request needs */
    record Row(String method, String path, String access) {}

    @BeforeAll
    static void start() throws Exception {
        node = new AdminNode(new AdminSettings(
                "127.0.0.1",
                0,
                AdminNode.REQUEST_LIMIT,
                AdminNode.TIMEOUT,
                AdminNode.STREAM_LIMIT,
                Optional.of(AdminToken.of(READ_TOKEN)),
                10,
                List.of(new TopicToken("shop", AdminToken.of(TOPIC_TOKEN), ALL, ALL, false, List.of()))));
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
    }

    static List<Row> rows() throws IOException {
        return ROW.matcher(Files.readString(Repository.ROOT.resolve("overlay/docs/reference/admin-api.md")))
                .results()
                .map(row -> new Row(row.group(1), row.group(2), row.group(3)))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("rows")
    void aDocumentedRequestHasARouteAndNeedsTheDocumentedToken(Row row) throws Exception {
        assertThat(status(row, node.token.secret())).isNotIn(401, 403, 404, 405);
        assertThat(status(row, "wrong") == 401).isEqualTo(!row.access().equals("none"));
        assertThat(status(row, READ_TOKEN) == 403).isEqualTo(row.access().matches("admin|topic"));
        assertThat(status(row, TOPIC_TOKEN) != 403)
                .isEqualTo(row.access().equals("topic") || row.path().matches("/health|/live"));
    }

    @Test
    void errorMessagesListTheDocumentedRequests() throws IOException {
        assertThat(paths("GET", "none"))
                .containsExactlyInAnyOrderElementsOf(RouteTable.documentedPaths(GET, PROBE, NO_TOKEN));
        assertThat(paths("GET", "read"))
                .containsExactlyInAnyOrderElementsOf(RouteTable.documentedPaths(GET, LocalRule.READ_TOKEN));
        assertThat(paths("GET", "admin|topic"))
                .containsExactlyInAnyOrderElementsOf(
                        RouteTable.documentedPaths(GET, ADMIN_TOKEN, LocalRule.TOPIC_TOKEN));
        assertThat(paths("POST", ".*"))
                .containsExactlyInAnyOrderElementsOf(RouteTable.documentedPaths(POST, LocalRule.values()));
        assertThat(paths("PUT", ".*"))
                .containsExactlyInAnyOrderElementsOf(RouteTable.documentedPaths(PUT, LocalRule.values()));
    }

    @Test
    void everyReleasedRequestRemains() throws IOException {
        List<String> requests = rows().stream()
                .map(row -> row.method() + " " + row.path())
                .sorted()
                .toList();
        Recording.of("requests").verify(requests);
    }

    private static Stream<String> paths(String method, String accessPattern) throws IOException {
        return rows().stream()
                .filter(row -> row.method().equals(method) && row.access().matches(accessPattern))
                .map(Row::path);
    }

    private static int status(Row row, String token) throws Exception {
        String path = row.path()
                .replace("SOURCE/INCARNATION/NUMBER", FakeBackend.ID)
                .replaceAll("NAME|TABLE|TOPIC", "node-4");
        HttpRequest request = node.request(path)
                .header("Authorization", "Bearer " + token)
                .method(row.method(), HttpRequest.BodyPublishers.noBody())
                .build();
        // Some responses never end.
        HttpResponse<InputStream> response = CLIENT.send(request, HttpResponse.BodyHandlers.ofInputStream());
        response.body().close();
        return response.statusCode();
    }
}
