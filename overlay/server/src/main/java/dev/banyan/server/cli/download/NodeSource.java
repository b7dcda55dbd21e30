package dev.banyan.server.cli.download;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.fetch.NotSharedException;
import dev.banyan.server.admin.json.FetchHeaders;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.Json;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.client.StreamedResponse;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;

/** Reads content through a running node, which shares the download with its group. */
final class NodeSource implements ContentSource {
    private record ErrorBody(String error) {}

    private final Console console;
    private final AdminClient client;
    private final URI uri;
    private final FetchOptions options;
    private final Netrc netrc;
    private final String requestId = UUID.randomUUID().toString();
    private boolean bypassReported;

    NodeSource(Console console, AdminClient client, URI uri, FetchOptions options, Netrc netrc) {
        this.console = console;
        this.client = client;
        this.uri = uri;
        this.options = netrc.addLogin(uri, options);
        this.netrc = netrc;
    }

    boolean isReachable() {
        return client.isReachable();
    }

    /** @throws NotSharedException if the command must download it from the origin itself */
    @Override
    public Opened open(long position) throws IOException {
        StreamedResponse response = client.downloads().fetch(uri, options, position, requestId);
        if (response.status() != HttpURLConnection.HTTP_OK) {
            throw failure(response, position);
        }
        Optional<String> bypass = header(response, FetchHeaders.BYPASS);
        if (bypass.isPresent() && !bypassReported) {
            bypassReported = true;
            console.note("banyan: this download is not shared with other members: " + bypass.get());
        }
        return new Opened(
                response.body(),
                Long.parseLong(header(response, FetchHeaders.BYTES).orElse("-1")),
                header(response, FetchHeaders.FROM).orElse("UNDECIDED"),
                header(response, FetchHeaders.VERSION).orElse(""));
    }

    private IOException failure(StreamedResponse response, long position) throws IOException {
        String body = new String(response.body().readAllBytes(), StandardCharsets.UTF_8);
        String origin = header(response, FetchHeaders.ORIGIN).orElse("");
        Optional<String> loginHost = header(response, FetchHeaders.LOGIN_HOST)
                .filter(host -> netrc.login(host).isPresent());
        if (loginHost.isPresent()) {
            return new NotSharedException("the URL redirects to " + loginHost.get()
                    + ", whose login is in a netrc file that the node does not read");
        }
        if (response.status() == HttpURLConnection.HTTP_LENGTH_REQUIRED) {
            return new NotSharedException(Json.read(body, ErrorBody.class).error());
        }
        // The content has become shorter than what was received.
        boolean isBeyondEnd = position > 0 && response.status() == HttpURLConnection.HTTP_BAD_REQUEST;
        if (isBeyondEnd || origin.equals(FetchHeaders.CHANGED)) {
            return new Changed();
        }
        if (response.status() == HttpURLConnection.HTTP_BAD_GATEWAY && !origin.equals(FetchHeaders.TIMEOUT)) {
            return new Outage(
                    Json.read(body, ErrorBody.class).error(),
                    origin.matches("\\d+"),
                    header(response, "Retry-After").map(seconds -> Duration.ofSeconds(Long.parseLong(seconds))));
        }
        throw client.downloads().rejection(response.status(), body);
    }

    private static Optional<String> header(StreamedResponse response, String name) {
        return Optional.ofNullable(response.headers().apply(name));
    }
}
