package dev.banyan.server.mirror.http;

import dev.banyan.overlay.files.fetch.origin.OriginResponse;
import dev.banyan.overlay.files.fetch.origin.core.ResponseHead;
import dev.banyan.server.http.HttpExchange;
import dev.banyan.server.mirror.common.MirroredHeaders;
import dev.banyan.server.mirror.common.Status;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Handles the Hugging Face Hub's redirect to its CDN. The redirect has all the metadata that the hub's client reads
 * from the response to a HEAD request, so the mirror can answer such a request without contacting the CDN.
 */
final class HubRedirect {
    private HubRedirect() {}

    /** Whether the redirect alone can answer this request. Only the hub's client qualifies; others need the CDN's validators. */
    static boolean sufficesFor(HttpExchange exchange) {
        return exchange.isHead() && isHubClient(exchange);
    }

    static boolean isHubClient(HttpExchange exchange) {
        String agent = exchange.header("User-Agent").orElse("");
        return agent.contains("hf_hub/") || agent.contains("huggingface_hub/");
    }

    static boolean isRedirectToFile(OriginResponse answer) {
        return hasFileMetadata(answer.responses().getLast());
    }

    static boolean hasFileMetadata(ResponseHead response) {
        return response.status() < Status.BAD_REQUEST
                && Stream.of("Location", "X-Repo-Commit", "X-Linked-Etag")
                        .allMatch(name -> response.header(name).isPresent())
                && response.header("X-Linked-Size").orElse("").matches("\\d{1,18}");
    }

    /** Sends status 200 with the file's size, and without the redirect's own ETag and Content-* headers. */
    static void send(OriginResponse redirect, MirroredResponse response) throws IOException {
        ResponseHead head = MirroredHeaders.ofResponse(redirect);
        Map<String, List<String>> fields = new TreeMap<>(head.headers());
        fields.keySet().removeIf(name -> name.startsWith("Content-") || name.equals("ETag"));
        response.send(
                new ResponseHead(head.url(), Status.OK, fields, Map.of()),
                Long.parseLong(redirect.header("X-Linked-Size").orElseThrow()),
                InputStream.nullInputStream());
    }
}
