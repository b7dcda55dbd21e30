package dev.banyan.server.mirror.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.files.fetch.origin.PartialForm;
import dev.banyan.server.mirror.common.MirroredHeaders;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("long")
class HttpMirrorDownloadsTest extends HttpMirrorFixture {
    private void assertIsShared(String path) throws Exception {
        for (int i = 0; i < 2; i++) {
            HttpResponse<String> response = send("GET", path);
            assertThat(response.body()).isEqualTo(LARGE);
            assertThat(response.headers().firstValue(MirroredHeaders.SOURCE)).isPresent();
        }
    }

    @ParameterizedTest
    @EnumSource
    void sharesAFileWhateverFormItsPartsHave(PartialForm form) throws Exception {
        origin.answer("/repo/" + form, exchange -> form.send(exchange, bytes(LARGE)));

        assertIsShared("/" + form);
    }

    @Test
    void sharesAFileOfUnknownLength() throws Exception {
        origin.answer("/repo/unsized", exchange -> {
            exchange.getResponseHeaders().set("ETag", TAG);
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(bytes(LARGE));
        });

        assertIsShared("/unsized");

        assertThat(origin.requests()).containsOnlyOnce("GET /repo/unsized");
    }
}
