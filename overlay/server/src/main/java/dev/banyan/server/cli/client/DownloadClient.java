package dev.banyan.server.cli.client;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.server.admin.json.FetchHeaders;
import dev.banyan.server.admin.json.SendReport;
import dev.banyan.server.admin.json.UploadReport;
import dev.banyan.server.admin.request.DownloadBodies.FetchRequest;
import dev.banyan.server.admin.request.DownloadBodies.PreloadRequest;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The admin API calls that download content from its origin, such as an HTTP server. See {@link AdminClient} for threads and errors. */
public record DownloadClient(AdminClient connection) {

    /**
     * Downloads content through the node. Returns the response whatever its status; the caller closes the body.
     *
     * @param position the offset of the first byte
     * @param headers the request headers of {@link FetchHeaders}
     */
    public StreamedResponse fetch(URI uri, FetchOptions options, long position, Map<String, String> headers)
            throws IOException {
        FetchRequest request = FetchRequest.of(uri, options, position);
        return connection.local().postStreaming("/v1/fetch", request, Duration.ZERO, headers);
    }

    /**
     * Starts copying content into the caches of other members.
     *
     * @param to names and labels of the recipients; empty for all members
     * @param count if positive, that many arbitrary members are the recipients instead
     * @param onWait called once if the node's response is delayed
     */
    public SendReport preload(URI uri, FetchOptions options, List<String> to, int count, Runnable onWait) {
        PreloadRequest request = PreloadRequest.of(uri, options, to, count);
        try {
            StreamedResponse response =
                    connection.local().postStreaming("/v1/preload", request, AdminClient.RESPONSE_TIMEOUT, Map.of());
            try (InputStream body = response.body()) {
                int first = body.read();
                if (first == '\n') { // the node sends newlines while it delays the JSON response
                    onWait.run();
                }
                String json = (char) first + new String(body.readAllBytes(), StandardCharsets.UTF_8);
                UploadReport report = connection.read(new Response(response.status(), json), UploadReport.class);
                if (report.sent() == null) {
                    throw connection.rejection(response.status(), json);
                }
                return report.sent();
            }
        } catch (IOException e) {
            throw connection.unreachable(e);
        }
    }
}
