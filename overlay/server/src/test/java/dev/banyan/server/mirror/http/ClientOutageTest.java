package dev.banyan.server.mirror.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.files.fetch.origin.WebServer;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ClientOutageTest extends HttpMirrorFixture {
    @Test
    @Tag("extended")
    @Timeout(90)
    void servesTheIndexOfAPausedOriginBeforePipGivesUp() throws Exception {
        serve("/simple/a/", "index");
        send("GET", "/simple/a/");
        origin.answer("/repo/simple/a/", exchange -> WebServer.await(new CountDownLatch(1)));
        assertThat(send("GET", "/simple/a/", "Cache-Control", "max-age=0").body())
                .isEqualTo("index");
    }

    @Test
    void servesTheListingOfAHubForTheSameFlags() throws Exception {
        String path = "/api/models/a/b/tree/main";
        serve(path, "[]");
        send("GET", path + "?recursive=true&expand=false");
        serve(path, "[{}]");
        send("GET", path);
        fail(path, 503);
        assertThat(send("GET", path + "?recursive=true&expand=false").body()).isEqualTo("[]");
    }
}
